/** The table that compares designs, and `designs.csv`, which has all of them. */

import { isRefuted } from "../../assessment/plan/refutation.js";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.js";
import { amountText } from "../../base/metrics/metric-text.js";
import type { TextTable } from "../../base/text-table.js";
import { termFor } from "../../base/topology-terms.js";
import { missedObjectives, recoverySeconds } from "../../capacity/designs/misses.js";
import type { DesignPlan } from "../../capacity/designs/plan-designs.js";
import type { RatedDesign } from "../../capacity/designs/search.js";
import type { DesignTrial } from "../../capacity/designs/trial.js";
import { countsText } from "../../capacity/search/space.js";
import type { Counts } from "../../placement/pools/counts.js";
import { addedLatencyText, slowestService } from "../added-latency.js";
import { csvText } from "../data/csv.js";
import { storeTexts } from "./changes.js";
import { designName, etcdText, missText, moneyText, monthly } from "./words.js";

/** Failures that share a column. */
export interface FailureColumn {
  readonly title: string;
  readonly has: (trial: DesignTrial) => boolean;
}

/** A table of 80 characters has room for this many. */
const COLUMNS_MAX = 2;
const PLACE_COLUMNS = 4;

/** The largest failures that were tried, the smaller one first. */
export function failureColumns({ basis, goal, designs }: DesignPlan): FailureColumn[] {
  const isIn = (name: ClassifiedFailure["classes"][number]) => (trial: DesignTrial) =>
    trial.failure.classes.includes(name);
  const isHome = ({ failure }: DesignTrial): boolean => failure.site === basis.homeSite;
  // A home site with one centre is among the centres, if all of those are tried.
  const hasHomeColumn = basis.home.length > 1 || !goal.tested.includes("anyCentre");
  const all: FailureColumn[] = [
    { title: `${basis.homeSite} lost`, has: (trial) => isHome(trial) && hasHomeColumn },
    {
      title: `${termFor("centre", basis.model.terms)} lost`,
      has: (trial) => isIn("anyCentre")(trial) && !(isHome(trial) && hasHomeColumn),
    },
    { title: "cluster lost", has: isIn("anyCluster") },
    {
      title: `${termFor("site", basis.model.terms)} lost`,
      has: (trial) => isIn("anySite")(trial) && !isIn("anyCentre")(trial) && !isHome(trial),
    },
    { title: "isolation", has: isIn("anyIsolation") },
    { title: "rack lost", has: (trial) => goal.tested.includes("anyRack") && isIn("anyRack")(trial) },
    { title: "node lost", has: isIn("anyNode") },
    { title: "link down", has: isIn("anyLink") },
  ];
  // Only the losses of places are simulated for every design in the table.
  return all
    .slice(0, goal.places.length > 0 ? PLACE_COLUMNS : undefined)
    .filter(({ has }) => designs.some(({ trials }) => trials.some(has)))
    .slice(0, COLUMNS_MAX)
    .reverse();
}

/** The slowest recovery of any Service in seconds. It is Infinity without a recovery, and undefined if none was measured. */
export function recoveryIn(
  { trials }: RatedDesign,
  { has }: FailureColumn,
  { goal }: DesignPlan,
): number | undefined {
  const times = trials.filter(has).flatMap((trial) => recoverySeconds(trial, goal) ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}

/** The time in ms that the slowest store waits for its replicas. */
export function writeLatencyOf({ trials }: RatedDesign): number | undefined {
  const means = trials.flatMap(({ summary }) =>
    summary.flatMap(({ metric, mean }) => (metric === "writeLatency" ? (mean ?? []) : [])),
  );
  return means.length === 0 ? undefined : Math.max(...means);
}

export function resultText({ result, misses }: RatedDesign): string {
  if (result === "passes") return "met";
  if (misses.some(({ kind }) => kind === "placement")) return "needs fix";
  const missed = missedObjectives(misses);
  if (missed > 0) return `${missed} missed`;
  return misses.every(({ kind }) => kind === "pending" || kind === "capacity" || kind === "unluckyOrder")
    ? "too small"
    : "fails";
}

/** By price. */
export function shownDesigns({ shown }: DesignPlan): DesignPlan["shown"] {
  const priceOf = ({ nodes, price }: RatedDesign): number => (nodes === undefined ? Number.MAX_VALUE : price);
  return shown.toSorted((a, b) => priceOf(a.assessment) - priceOf(b.assessment));
}

/** A narrow table leaves out the time of writes if it has that of requests, which includes their commits. */
export function designTable(plan: DesignPlan, isNarrow = false): TextTable {
  const columns = failureColumns(plan);
  const designs = shownDesigns(plan).map(({ assessment }) => assessment);
  const hasRequests = designs.some(({ trials }) => slowestService(trials));
  const hasWrites = !(isNarrow && hasRequests) && designs.some((one) => writeLatencyOf(one) !== undefined);
  const timeText = (seconds: number | undefined): string =>
    seconds === undefined ? "–" : seconds === Infinity ? "until repair" : amountText(seconds, "s");
  return {
    header: [
      "design",
      "a month",
      ...columns.map(({ title }) => title),
      ...(hasWrites ? ["writes"] : []),
      ...(hasRequests ? ["request"] : []),
      "result",
    ].map((title) => title.toUpperCase()),
    rows: designs.map((one) => [
      designName(one.design, plan),
      one.nodes === undefined ? "–" : moneyText(monthly(one), plan),
      ...columns.map((column) => timeText(recoveryIn(one, column, plan))),
      ...(hasWrites ? [addedLatencyText(writeLatencyOf(one))] : []),
      ...(hasRequests ? [addedLatencyText(slowestService(one.trials)?.ms)] : []),
      one === plan.best && plan.placements?.risks.length
        ? isRefuted(plan)
          ? "needs fix"
          : "at risk"
        : resultText(one),
    ]),
    // The dearer layouts that fail can be left out where space is short.
    kept: designs.flatMap(({ design, result, nodes, price }, index) =>
      design.layout === "today" ||
      result === "passes" ||
      (nodes !== undefined && price <= (plan.best?.price ?? Infinity))
        ? index
        : [],
    ),
    endsWithText: true,
    gap: 2,
  };
}

/** The columns of `designs.csv`, and the keys of a design in `plan.json`. */
export function designRow(one: RatedDesign, plan: DesignPlan) {
  const { design, result, nodes, trials, untried, misses } = one;
  const listed = (counts: Counts = {}): string =>
    countsText(Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)));
  const worstOf = (has: (trial: Pick<DesignTrial, "failure">) => boolean): number | null => {
    // The slowest recovery could be from a failure that was left out.
    if (untried.some((failure) => has({ failure }))) return null;
    const seconds = recoveryIn(one, { title: "", has }, plan);
    return seconds === undefined || seconds === Infinity ? null : seconds;
  };
  const home = trials.filter(({ losesHome, outcome }) => losesHome && outcome?.carriedLoad !== undefined);
  const isBest = one === plan.best;
  return {
    design: plan.designs.findIndex((other) => other.design === design) + 1,
    layout: design.layout,
    etcd: etcdText(design, plan),
    stores: storeTexts(design, plan).join("; "),
    addsNodes: design.addsNodes,
    result: isBest ? "chosen" : result === "open" ? "dearer" : result === "passes" ? "met" : "failed",
    decidedBy:
      trials.length > 0 && result !== "open" ? "simulation" : result === "open" ? "price" : "arithmetic",
    pricePerMonth: nodes === undefined ? null : monthly(one),
    leastPricePerMonth: result === "open" ? monthly(one) : null,
    currency: plan.basis.currency,
    nodes: listed(nodes?.standing),
    addedNodes: listed(nodes?.added),
    runs: trials.reduce((sum, { runs }) => sum + runs, 0),
    centreLostSeconds: worstOf(({ failure }) => failure.classes.includes("anyCentre")),
    homeLostSeconds: worstOf(({ failure }) => failure.site === plan.basis.homeSite),
    homeLostCapacity: home.length === 0 ? null : Math.min(...home.map(({ carried }) => carried)),
    writeLatencyMs: writeLatencyOf(one) ?? null,
    why: [...new Set(misses.map((miss) => missText(miss, plan)))].slice(0, REASONS_MAX).join("; "),
    requestLatencyMs: slowestService(trials)?.ms ?? null,
    slowestService: slowestService(trials)?.of ?? null,
  };
}

const REASONS_MAX = 4;

export function designsCsv(plan: DesignPlan): string {
  const rows = plan.designs.map((one) => designRow(one, plan));
  return csvText([Object.keys(rows[0] ?? {}), ...rows.map((row) => Object.values(row))]);
}
