/** The CSV files of `seatrial plan --layouts`. Together they have every figure of its screen. */

import { nameText } from "../../base/words.ts";
import { isMissed, missesIn, recoverySeconds, valuesOf } from "../../capacity/designs/misses.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import { type DesignAlternative, worstValue } from "../../capacity/designs/trade-offs.ts";
import type { DesignTrial } from "../../capacity/designs/trial.ts";
import { countsText } from "../../capacity/search/space.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import { slowestService } from "../added-latency.ts";
import type { CsvCell } from "../data/csv.ts";
import { planCsv } from "../data/plan-csv.ts";
import { storeTexts } from "./changes.ts";
import { recoveryIn, writeLatencyOf } from "./figures.ts";
import { stricterOf } from "./improvement.ts";
import { designName, etcdText, missText, monthly, objectiveText } from "./words.ts";

/** The columns of `designs.csv`, and the keys of a design in `plan.json`. */
export function designRow(rated: RatedDesign, plan: DesignPlan) {
  const { design, result, nodes, trials, untried, misses } = rated;
  const listed = (counts: Counts = {}): string =>
    countsText(Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)));
  const worstOf = (has: (trial: Pick<DesignTrial, "failure">) => boolean): number | null => {
    // The slowest recovery could be from a failure that was left out.
    if (untried.some((failure) => has({ failure }))) return null;
    const seconds = recoveryIn(rated, { title: "", has }, plan);
    return seconds === undefined || seconds === Infinity ? null : seconds;
  };
  const home = trials.filter(({ losesHome, outcome }) => losesHome && outcome?.carriedLoad !== undefined);
  const isBest = rated === plan.best;
  return {
    design: plan.designs.findIndex((other) => other.design === design) + 1,
    layout: design.layout,
    etcd: etcdText(design, plan),
    stores: storeTexts(design, plan).join("; "),
    addsNodes: design.addsNodes,
    result: isBest ? "chosen" : result === "open" ? "dearer" : result === "passes" ? "met" : "failed",
    decidedBy:
      trials.length > 0 && result !== "open" ? "simulation" : result === "open" ? "price" : "arithmetic",
    pricePerMonth: nodes === undefined ? null : monthly(rated),
    leastPricePerMonth: result === "open" ? monthly(rated) : null,
    currency: plan.basis.currency,
    nodes: listed(nodes?.standing),
    addedNodes: listed(nodes?.added),
    runs: trials.reduce((sum, { runs }) => sum + runs, 0),
    centreLostSeconds: worstOf(({ failure }) => failure.classes.includes("anyCentre")),
    homeLostSeconds: worstOf(({ failure }) => failure.site === plan.basis.homeSite),
    homeLostCapacity: home.length === 0 ? null : Math.min(...home.map(({ carried }) => carried)),
    writeLatencyMs: writeLatencyOf(rated) ?? null,
    why: [...new Set(misses.map((miss) => missText(miss, plan)))].slice(0, REASONS_MAX).join("; "),
    requestLatencyMs: slowestService(trials)?.ms ?? null,
    slowestService: slowestService(trials)?.of ?? null,
  };
}

const REASONS_MAX = 4;

export function designsCsv(plan: DesignPlan): string {
  const rows = plan.designs.map((rated) => designRow(rated, plan));
  const cells = [Object.keys(rows[0] ?? {}), ...rows.map((row) => Object.values(row))];
  return planCsv(cells, plan.basis.model.displayNames, (cell) => [
    ...["etcd", "stores", "nodes", "addedNodes", "why"].map(cell),
    nameText(cell("slowestService")),
  ]);
}

const TRIAL_COLUMNS = [
  ...["design", "name", "trial", "failure", "runs", "recoverySeconds", "recovers", "capacity", "pendingPods"],
  ...["objective", "value", "met"],
];

/** Has a row for each trial of a design in the table, and each objective. */
export function trialsCsv(plan: DesignPlan): string {
  const rows = plan.shown.flatMap(({ assessment }) => {
    const label = [designRow(assessment, plan).design, designName(assessment.design, plan)];
    return assessment.trials.flatMap((trial, index) => {
      const { failure, runs, carried, findings } = trial;
      const seconds = recoverySeconds(trial, plan.goal);
      const recovery = seconds === undefined ? [null, null] : [finite(seconds), seconds < Infinity];
      const cells = [...label, index + 1, failure.name, runs, ...recovery, carried, findings.left.length];
      return objectiveCells(trial, plan).map((objective) => [...cells, ...objective]);
    });
  });
  return planCsv([TRIAL_COLUMNS, ...rows], plan.basis.model.displayNames, (cell) =>
    ["name", "failure", "objective"].map(cell),
  );
}

/** A trial that no objective applies to still gets a row. */
function objectiveCells(trial: DesignTrial, plan: DesignPlan): CsvCell[][] {
  const { objectives } = plan.goal;
  const misses = missesIn(trial, objectives);
  const rows = objectives.flatMap((objective, index) => {
    const values = valuesOf(objective, trial).map((value) => value ?? Infinity);
    if (values.length === 0) return [];
    const worst = objective.atMost === undefined ? Math.min(...values) : Math.max(...values);
    return [[objectiveText(objective, plan, true), finite(worst), !isMissed(index, misses)]];
  });
  return rows.length > 0 ? rows : [[null, null, null]];
}

function finite(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}

const ALTERNATIVE_COLUMNS = [
  ...["change", "objective", "value", "name", "withFixes"],
  ...["nodes", "pricePerMonth", "homeLostCapacity", "writeLatencyMs"],
];

/** Has a row for each design that the plan offers for another bound, or for another part of the load. */
export function alternativesCsv(plan: DesignPlan): string {
  const { goal, tradeOffs, conflict, otherCapacity } = plan;
  const rowOf = (change: string, objective: string | null, alternative?: DesignAlternative | null) => {
    if (!alternative) return [];
    const { assessment, value = null } = alternative;
    const { nodes, pricePerMonth, homeLostCapacity, writeLatencyMs } = designRow(assessment, plan);
    const design = [designName(assessment.design, plan), assessment.design.fixes !== undefined];
    return [[change, objective, value, ...design, nodes, pricePerMonth, homeLostCapacity, writeLatencyMs]];
  };
  const fixed = plan.improvement?.reached?.assessment;
  const forObjectives = goal.objectives.flatMap((objective, index) => {
    const text = objectiveText(objective, plan, true);
    const relaxed = conflict.find((conflicting) => conflicting.objective === index)?.relaxed;
    return [
      ...rowOf("looser", text, tradeOffs[index]?.looser ?? relaxed),
      ...rowOf("stricter", text, stricterOf(index, plan)),
      ...rowOf("fixes", text, fixed && { assessment: fixed, value: worstValue(objective, fixed) }),
    ];
  });
  const forCapacity = otherCapacity?.best && {
    assessment: otherCapacity.best,
    value: otherCapacity.best.nodes?.capacity ?? otherCapacity.fraction,
  };
  const cells = [ALTERNATIVE_COLUMNS, ...forObjectives, ...rowOf("capacity", null, forCapacity)];
  return planCsv(cells, plan.basis.model.displayNames, (cell) => ["objective", "name", "nodes"].map(cell));
}
