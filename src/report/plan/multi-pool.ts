/** Puts the result of `seatrial plan` for several node pools into words, for the terminal and the report. */

import { counted, type TextTable } from "../../base/text-table.js";
import { termFor } from "../../base/topology-terms.js";
import { groupedBy } from "../../base/units/lists.js";
import { capitalised, listText } from "../../base/words.js";
import type { Alternative, MultiPoolReport } from "../../capacity/multi-pool.js";
import type { BestSoFar } from "../../capacity/plan-options.js";
import type { PlanPool } from "../../capacity/pools.js";
import type { SearchResult } from "../../capacity/search/search.js";
import { costOf, countsText, pointOf } from "../../capacity/search/space.js";
import type { Proof } from "../../capacity/verifier.js";
import type { Survival } from "../../outages/survivals.js";
import { constraintsOf } from "../../remedies/constraints.js";
import type { Counts } from "../../snapshot/pools/counts.js";
import type { Note } from "../data/report.js";
import { growthText, lastingText } from "./growth.js";
import { type Money, moneyOf } from "./money.js";
import { inTerms, rounded, shortfallText, type Terms } from "./words.js";

const LOSSES: Readonly<Record<Survival, string>> = {
  anyNode: "node",
  anyRack: "rack",
  anyCentre: "centre",
  anySite: "site",
};

/** From this gap to the lower bound, the output explains it. */
const GAP_EXPLAINED = 0.05;

export interface MultiPoolAnswer {
  /** The first sentence answers the question. */
  readonly sentences: readonly string[];
  /** It is undefined if no counts are enough. */
  readonly pools: TextTable | undefined;
  /** How the plan compares with today's nodes and with other requirements. */
  readonly context: readonly string[];
  /** Whether a cheaper plan may exist. */
  readonly certainty: readonly string[];
  readonly proofs: readonly Note[];
}

export function multiPoolAnswer(report: MultiPoolReport, terms: Terms): MultiPoolAnswer {
  const money = moneyOf(report);
  const { counts } = report.plan.search;
  const proofs = proofNotes(report, terms);
  if (counts === null)
    return { sentences: noAnswerLines(report, terms), pools: undefined, context: [], certainty: [], proofs };
  return {
    sentences: headline(report, counts, money, terms),
    pools: poolTable(report, counts, money),
    context: [...todayLines(report, terms), ...alternativeLines(report, money, terms)],
    certainty: certaintyLines(report, money),
    proofs,
  };
}

export function bestSoFarLine({ nodes, cost, bound }: BestSoFar): string {
  const gap = bound > 0 ? `, ${percent(cost / bound - 1)} above the lower bound` : "";
  return `Best so far: ${counted(nodes, "node")}${gap}`;
}

/** The hint after the result of a single-pool plan. */
export function allPoolsLine(survive: Survival, { counts, proven }: SearchResult, terms: Terms): string {
  const domain = termFor(LOSSES[survive], terms);
  const head = `Sizing all pools to survive the loss of any ${domain}`;
  if (counts === null) return `${head}: none of the node counts tried is enough.`;
  const quality = proven ? "cheapest" : "cheapest found";
  return `${head}: ${countsText(counts)} (the ${quality}, by placement only; --survive any${capitalised(domain)} verifies it by simulation).`;
}

function headline(report: MultiPoolReport, counts: Counts, money: Money, terms: Terms): string[] {
  const { plan, survive, settled, stopped, drained = 0 } = report;
  const pools = report.pools.filter(({ isControlPlane }) => isControlPlane !== true);
  const total = nodesIn(pools, counts);
  const groups = groupsInUse(report, counts);
  const nodes = nodesText(report, counts, terms);
  const s = total === 1 ? "s" : "";
  const also = drained === 0 ? "" : ` with ${counted(drained, "node")} drained`;
  const claim =
    survive.length === 0
      ? `run${s} all pods${also}`
      : `survive${s} the loss of ${lossesText(survive, terms)}${also}`;
  const prefix =
    stopped === true ? "Interrupted. Best so far: " : settled ? "" : "Not confirmed by simulation: ";
  const fewer = plan.oneLess.find(({ answer }) => !answer.fits);
  const where = groups.length > 1 ? `one node fewer in ${fewer?.pool}` : total - 1;
  const limit =
    fewer === undefined || total === 1 ? [] : [`With ${where}, ${shortfallText(fewer.answer, terms)}.`];
  return [
    ...currentGrowthLines(report),
    `${prefix}${loadText(report)}, ${nodes} ${claim}${costText(report, total - nodesIn(pools, report.now), money)}.`,
    ...limit,
    ...plannedGrowthLines(report),
    ...blockedDrainLines(report),
    ...uncountedLines(report),
  ];
}

function loadText({ load }: MultiPoolReport): string {
  return load === undefined
    ? "For today's load"
    : load === "hpaMax"
      ? "At the HPA maximum"
      : `At ${percent(load)} of today's load`;
}

function currentGrowthLines({ growth }: MultiPoolReport): string[] {
  if (growth === undefined) return [];
  if (growth.isShortNow === true)
    return ["The current nodes have no room for growth: they are not enough today."];
  return [`${growthText(growth.projection)}, the current nodes last ${lastingText(growth)}.`];
}

function plannedGrowthLines({ growth }: MultiPoolReport): string[] {
  if (growth?.planned === undefined) return [];
  const { planned } = growth;
  const lasting = planned.months === 0 ? "are too few in month 1" : `last ${lastingText(planned)}`;
  return [`The nodes for today's load ${lasting}; --months 12 plans for the growth.`];
}

/** Names up to three kinds of node, and otherwise only counts the nodes. */
export function nodesText(report: MultiPoolReport, counts: Counts, terms: Terms): string {
  const groups = groupsInUse(report, counts);
  if (groups.length === 0 || groups.length > 3) return counted(nodesIn(groups.flat(), counts), "node");
  return groups.map((group) => groupText(group, counts, terms)).join(" and ");
}

function groupsInUse({ pools }: MultiPoolReport, counts: Counts): PlanPool[][] {
  const workers = pools.filter(({ isControlPlane }) => isControlPlane !== true);
  return [...groupedBy(workers, ({ group }) => group).values()].filter((group) => nodesIn(group, counts) > 0);
}

/** For example `15 x m6i.2xlarge (5 per zone)`. */
function groupText(pools: readonly PlanPool[], counts: Counts, terms: Terms): string {
  const each = pools.map(({ name }) => counts[name] ?? 0);
  const zone = termFor("centre", terms);
  const zones = new Set(each).size === 1 ? `${each[0]} per ${zone}` : `${each.join(" + ")} by ${zone}`;
  return `${nodesIn(pools, counts)} x ${pools[0]?.type ?? pools[0]?.group}${pools.length === 1 ? "" : ` (${zones})`}`;
}

function costText(report: MultiPoolReport, moreNodes: number, money: Money): string {
  const { cost } = report.plan.search;
  const today = costToday(report);
  if (!money.isPriced) {
    const change = `${Math.abs(moreNodes)} ${moreNodes > 0 ? "more" : "fewer"} than today`;
    return `: ${moreNodes === 0 ? "as many as today" : change}`;
  }
  const own = money.isMonthly ? money.text(cost) : `a cost of ${money.text(cost)}`;
  if (today === undefined) return `: ${own}`;
  return `: ${own}, ${againstToday(money.shown(cost) - money.shown(today), money)}`;
}

/** `change` is a difference of shown figures. */
export function againstToday(change: number, money: Money): string {
  if (change === 0) return "the same as today";
  return `${money.format(Math.abs(change))} ${change > 0 ? "more" : "less"} than today`;
}

/** It is undefined if a current pool has no price and was therefore replaced. */
export function costToday(report: MultiPoolReport): number | undefined {
  const isUnknown = report.pools.some(
    ({ name, priced, max }) => priced === "none" && max === 0 && report.now[name] !== 0,
  );
  return isUnknown ? undefined : costOf(report, pointOf(report, report.now));
}

function poolTable(report: MultiPoolReport, counts: Counts, money: Money): TextTable {
  const { now, plan } = report;
  const pools = report.pools.filter(({ name }) => (now[name] ?? 0) + (counts[name] ?? 0) > 0);
  const hasTypes = pools.some(({ type }) => type !== undefined);
  const hasAlone = pools.length > 1 && Object.keys(plan.alone).length > 0;
  const row = (name: string, type: string, today: string, planned: string, alone = ""): string[] => [
    name,
    ...(hasTypes ? [type] : []),
    today,
    planned,
    ...(hasAlone ? [alone] : []),
  ];
  const today = costToday(report);
  const costRow = (name: string, months: number): string[] => {
    const text = (cost: number): string => money.format(months * money.shown(cost));
    return row(name, "", today === undefined ? "no price" : text(today), text(plan.search.cost));
  };
  const costRows = money.isMonthly
    ? [costRow("cost a month", 1), costRow("cost a year", 12)]
    : [costRow("cost", 1)];
  return {
    header: row("POOL", "TYPE", "TODAY", "PLAN", "NEEDED IF NO OTHER POOL CHANGES"),
    labelColumns: hasTypes ? 2 : 1,
    rows: [
      ...pools.map(({ name, type = "" }) =>
        row(name, type, String(now[name] ?? 0), String(counts[name] ?? 0), String(plan.alone[name] ?? "-")),
      ),
      ...(pools.length > 1
        ? [row("total", "", String(nodesIn(pools, now)), String(nodesIn(pools, counts)))]
        : []),
      ...(money.isPriced ? costRows : []),
    ],
  };
}

export function blockedDrainLines({ blockedDrains: [first, ...others] = [] }: MultiPoolReport): string[] {
  if (first === undefined) return [];
  const more = others.length === 0 ? "" : ` (plan.json lists ${others.length} more)`;
  return [`However, kubectl drain would never finish on some nodes, whatever their number: ${first}${more}.`];
}

export function uncountedLines({ uncounted = [] }: Pick<MultiPoolReport, "uncounted">): string[] {
  if (uncounted.length === 0) return [];
  return [`The plan may be too small, because it counts ${uncounted.join("; and ")}.`];
}

function todayLines({ plan: { now } }: MultiPoolReport, terms: Terms): string[] {
  return [`The current nodes are ${now.fits ? "enough" : `not enough: ${shortfallText(now, terms)}`}.`];
}

function alternativeLines(report: MultiPoolReport, money: Money, terms: Terms): string[] {
  const { withoutLosses, atHpaMax, byRequests, autoscaled, survive, plan } = report;
  const text = ({ nodes, cost }: Alternative): string =>
    counted(nodes, "node") + (money.isPriced ? ` (${money.text(cost)})` : "");
  const lines: string[] = [];
  if (withoutLosses !== undefined) {
    const { cost } = plan.search;
    const price =
      cost > withoutLosses.cost
        ? `${money.text(cost, withoutLosses.cost)}: without that, ${text(withoutLosses)} would do`
        : "nothing extra";
    lines.push(`Surviving the loss of ${lossesText(survive, terms)} costs ${price}.`);
  }
  if (autoscaled.length > 0) {
    const sum = (key: "replicas" | "maxReplicas"): number =>
      autoscaled.reduce((all, one) => all + one[key], 0);
    const of =
      autoscaled.length === 1 ? autoscaled[0]?.workload : `${autoscaled.length} autoscaled workloads`;
    const need =
      atHpaMax === undefined ? "no counts within the limits were found" : `it takes ${text(atHpaMax)}`;
    const rest =
      sum("replicas") === sum("maxReplicas")
        ? ", the HorizontalPodAutoscaler maximum"
        : `. At the HorizontalPodAutoscaler maximum of ${sum("maxReplicas")} (--hpa-max), ${need}`;
    if (report.stopped !== true)
      lines.push(`The plan holds ${counted(sum("replicas"), "replica")} of ${of}${rest}.`);
  }
  if (byRequests !== undefined)
    lines.push(
      `The plan holds only if the requests are lowered to the measured use. Today's requests take ${text(byRequests)}.`,
    );
  return lines;
}

function certaintyLines({ plan: { search }, byPlacement, stopped }: MultiPoolReport, money: Money): string[] {
  const { cost, proven, tried, worseWithMore } = search;
  const bound = search.bound ?? 0;
  const gap = bound > 0 ? cost / bound - 1 : 0;
  const worse = worseWithMore.map(
    ({ kept, broken }) => `More nodes do not always help here: ${kept} is enough, but ${broken} is not.`,
  );
  const head = `Lower bound: ${money.text(bound)}`;
  if (proven) return [`${head}. The plan meets it, so nothing cheaper is enough.`, ...worse];
  const why =
    gap <= GAP_EXPLAINED || stopped === true
      ? ""
      : " The bound assumes that pods pack without gaps. The scheduler leaves gaps, and spread constraints, affinity and volumes restrict it further.";
  const raised =
    byPlacement === undefined
      ? ""
      : ` By placement ${counted(byPlacement.nodes, "node")} would do, but they failed in simulation.`;
  return [
    `${head}. The plan is ${percent(gap)} above it after ${counted(tried, "combination")}; a cheaper one may exist.${raised}${why}`,
    ...worse,
  ];
}

function noAnswerLines(report: MultiPoolReport, terms: Terms): string[] {
  const { hopeless, obstacle, plan } = report;
  const today = plan.now.fits ? [] : todayLines(report, terms);
  if (hopeless !== undefined) return [`No number of nodes is enough: ${inTerms(hopeless, terms)}.`];
  if (obstacle === undefined)
    return ["Interrupted before any node counts were found to be enough.", ...today];
  if (typeof obstacle === "string")
    return [`No number of nodes is enough: ${inTerms(obstacle, terms)}.`, ...today];
  const [binding] = constraintsOf(obstacle.left);
  const [first] = obstacle.left.filter((pod) => constraintsOf([pod])[0]?.text === binding?.text);
  const head = plan.search.proven
    ? "No node counts within the limits are enough"
    : `None of the ${plan.search.tried} combinations of node counts tried is enough`;
  const cause =
    first === undefined
      ? []
      : [
          `${first.pod}: ${binding?.text ?? (first.message || "it waits for a scheduling gate or for its PodGroup")}.`,
          "To size the nodes for the other pods, list these pods in the scenario's spec.plan.allowPending.",
        ];
  return [`${head}. With the most nodes, ${shortfallText(obstacle, terms)}.`, ...cause, ...today];
}

function proofNotes(report: MultiPoolReport, terms: Terms): Note[] {
  const { proofs, simulated, settled, hopeless, losses = 0, unreachable = [], drained = 0 } = report;
  if (!simulated)
    return report.plan.search.counts === null
      ? []
      : [
          {
            text: "This result is based on placement only; it was not verified by simulation.",
            health: "degraded",
          },
        ];
  const passed = proofs.reduce(
    (sum, { met, lost, standsFor = 1 }) => sum + (met && lost !== undefined ? standsFor : 0),
    0,
  );
  const scope =
    losses === 0
      ? ""
      : passed >= losses
        ? ` with ${losses === 1 ? "the loss" : `each of the ${losses} losses`}`
        : ` with ${passed} of the ${losses} losses; the others were checked by placement only`;
  const head = `Confirmed in ${counted(proofs[0]?.replications ?? 0, "simulated run")} without a failure${scope === "" ? "" : `, and${scope}`}.`;
  const confirmed: Note = {
    text: head + (drained > 0 ? " Drained nodes were checked by placement only." : ""),
    health: "ok",
  };
  const beyondCapacity: Note = {
    text: `Objectives missed even with twice the nodes, so not a matter of capacity: ${listText(unreachable)}. Use seatrial run to see why.`,
    health: "degraded",
  };
  return [
    ...(settled && hopeless === undefined ? [confirmed] : []),
    ...(unreachable.length === 0 ? [] : [beyondCapacity]),
    ...proofs.filter(({ met }) => !met).map((proof) => failedProofNote(proof, terms)),
  ];
}

function failedProofNote({ pool, lost, left, detail, replay }: Proof, terms: Terms): Note {
  const what =
    pool === undefined ? "Simulated with the last counts tried" : `Simulated with one node fewer in ${pool}`;
  const result =
    left.length > 0
      ? shortfallText({ fits: false, lost, left }, terms)
      : `${lost === undefined ? "" : `when ${inTerms(lost, terms)} fails, `}${detail}`;
  return { text: `${what}: ${result}.`, health: "down", command: replay };
}

export function lossesText(survive: readonly Survival[], terms: Terms): string {
  return `any ${survive.map((loss) => termFor(LOSSES[loss], terms)).join(" or ")}`;
}

function nodesIn(pools: readonly PlanPool[], counts: Counts): number {
  return pools.reduce((sum, { name }) => sum + (counts[name] ?? 0), 0);
}

function percent(fraction: number): string {
  return `${rounded(Math.round(fraction * 1000) / 10)}%`;
}
