/**
 * Reads how a layout fares under one failure. The outcome is reduced to its worst shortfall, such as a lost quorum, so that
 * layouts of any shape can be compared on one scale.
 */
import { hasLostData } from "../../../outages/data-losses.ts";
import { finalFraction } from "../../../outages/timeline.ts";
import { type FailureOutcome, type StoreOutcome, worstCourse } from "../../../outages/types.ts";
import type { LayoutCell, LayoutsView, LayoutView } from "./layouts-view.ts";

/** What can be wrong with a layout after a failure, from the worst to the least. */
export const SHORTFALLS = [
  "notRun",
  "wasDown",
  "untilRepair",
  "unknown",
  "noPrimary",
  "noQuorum",
  "manual",
  "dataLoss",
  "pending",
  "scaledDown",
  "noTraffic",
] as const;

export type LayoutShortfall = (typeof SHORTFALLS)[number];

/** With these, the Services are not shown to work again. */
export const OUTAGES: readonly LayoutShortfall[] = ["notRun", "wasDown", "untilRepair", "unknown"];

/** It is undefined if no run finished, or if the runs ended before the failure. */
export function outcomeOf({ result, hasStandby }: LayoutCell): FailureOutcome | undefined {
  const outcome = result.recovery?.[0]?.failures[0];
  if (outcome === undefined || !hasStandby) return outcome;
  // A standby cluster has its own etcd and its own nodes, so it needs neither of the simulated one.
  const capacity = { ...outcome.capacity, pendingPods: 0 };
  return { ...outcome, quorums: outcome.quorums.filter(({ of }) => of !== "etcd"), capacity };
}

/** Returns the worst that applies, or null if everything recovered by itself in every run, and nothing was lost. */
export function shortfallOf(outcome: FailureOutcome | undefined): LayoutShortfall | null {
  if (outcome === undefined || outcome.didNotOccur) return "notRun";
  const { rto, wasDown, quorums, rows, capacity } = outcome;
  if (wasDown) return "wasDown";
  const serviceCourse = worstCourse(rows.flatMap((row) => row.rto?.course ?? []));
  if (serviceCourse !== "recovers") return serviceCourse;
  const quorumCourse = worstCourse(quorums.map(({ lostFor }) => lostFor.course));
  if (quorumCourse === "unknown") return "unknown";
  if (quorumCourse !== "recovers") return awaitsPromotion(outcome) ? "noPrimary" : "noQuorum";
  if (rto?.end === "operator") return "manual";
  if (lossesOf(outcome).length > 0) return "dataLoss";
  if (capacity.pendingPods > 0) return "pending";
  if (isScaledDown(outcome)) return "scaledDown";
  return rto === null ? "noTraffic" : null;
}

/** Whether the worst shortfall of the outcome is one of these. */
export function hasShortfall(
  outcome: FailureOutcome | undefined,
  shortfalls: readonly LayoutShortfall[],
): boolean {
  const shortfall = shortfallOf(outcome);
  return shortfall !== null && shortfalls.includes(shortfall);
}

/** It is 0 for a failure that the layout survives unharmed, and higher for a worse shortfall. */
export function severityOf(cell: LayoutCell): number {
  const shortfall = shortfallOf(outcomeOf(cell));
  return shortfall === null ? 0 : SHORTFALLS.length - SHORTFALLS.indexOf(shortfall);
}

/** Whether an objective was evaluated under the failure. */
export function hasVerdicts({ result }: LayoutCell): boolean {
  return result.objectives.length > 0;
}

/** Whether a store has only a standby cluster left, which nothing has promoted. */
export function awaitsPromotion({ quorums }: FailureOutcome): boolean {
  return quorums.some(({ cause, lostFor }) => cause === "notPromoted" && lostFor.course !== "recovers");
}

/** Whether the clusters that took over from a lost one kept fewer replicas than the load needs. */
export function isScaledDown(outcome: FailureOutcome): boolean {
  return outcome.carriedLoad?.bottleneck?.resource === "pods" && (carriedFraction(outcome) ?? 1) < 1;
}

/** The fraction of the load that the remaining nodes and replicas can hold in the end, if that was measured. */
export function carriedFraction({ carriedLoad }: FailureOutcome): number | undefined {
  return carriedLoad && finalFraction(carriedLoad);
}

/** Returns the stores that lost data. */
export function lossesOf({ stores }: FailureOutcome): StoreOutcome[] {
  return stores.filter(hasLostData);
}

/** Whether any of the layouts has several clusters. */
export function hasClusters(layouts: readonly LayoutView[]): boolean {
  return layouts.some(({ sketch }) => sketch.clusters.length > 1);
}

export function cellOf({ cells }: LayoutView, failure: string): LayoutCell | undefined {
  return cells.find((cell) => cell.failure === failure);
}

/** Returns the distinct failure names, in the order in which the layouts list them. */
export function failuresOf({ layouts }: LayoutsView): string[] {
  return [...new Set(layouts.flatMap(({ cells }) => cells.map(({ failure }) => failure)))];
}

/**
 * Whether the layouts replicate the application differently. If not, its write latency differs only by where its primary
 * happens to run, or by the distances, which etcd's latency shows without such noise.
 */
export function isReplicatedDifferently(application: string, layouts: readonly LayoutView[]): boolean {
  const modes = layouts.map(({ sketch }) => sketch.replication.find(({ of }) => of === application)?.mode);
  return new Set(modes).size > 1;
}
