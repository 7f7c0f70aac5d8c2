/** The figures by which designs are compared. */

import type { ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import { termFor } from "../../base/topology-terms.ts";
import { missedObjectives, recoverySeconds } from "../../capacity/designs/misses.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import type { DesignTrial } from "../../capacity/designs/trial.ts";

type TriedFailure = Pick<DesignTrial, "failure">;

/** Failures that share a column. */
export interface FailureColumn {
  readonly title: string;
  readonly has: (trial: TriedFailure) => boolean;
}

/** A table of 80 characters has space for this many columns of failures. */
const COLUMNS_MAX = 2;
const PLACE_COLUMNS = 4;

/** The largest failures that were tried, the smaller one first. */
export function failureColumns({ basis, goal, designs }: DesignPlan): FailureColumn[] {
  const isIn = (name: ClassifiedFailure["classes"][number]) => (trial: TriedFailure) =>
    trial.failure.classes.includes(name);
  const isHome = ({ failure }: TriedFailure): boolean => failure.site === basis.homeSite;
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
    .filter(({ has }) =>
      designs.some(({ trials, untried }) => trials.some(has) || untried.some((failure) => has({ failure }))),
    )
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

/** Returns the designs of the table, the cheapest first. */
export function shownDesigns({ shown }: DesignPlan): DesignPlan["shown"] {
  const priceOf = ({ nodes, price }: RatedDesign): number => (nodes === undefined ? Number.MAX_VALUE : price);
  return shown.toSorted((a, b) => priceOf(a.assessment) - priceOf(b.assessment));
}
