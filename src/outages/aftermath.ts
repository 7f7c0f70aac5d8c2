/** Finds what a failure did besides failing requests: the quorums that it broke, and the pods that stay missing. */

import { type ConditionRow, isQuorumOutage } from "../base/metrics/conditions.ts";
import { quorumEnd } from "../base/metrics/outage-ends.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import {
  courseAtEnd,
  firstFailureUs,
  isLasting,
  type OutageRun,
  repairOutlookIn,
  slowerFirst,
} from "./recovery-time.ts";
import type { TrialFacts } from "./trial-facts.ts";
import {
  type CapacityLeft,
  courseOfEnd,
  type FailureOutcome,
  type PodShortfall,
  type QuorumOutcome,
  type RecoveryTime,
} from "./types.ts";

/** Returns the worst run of etcd and of each application. */
export function quorumOutcomes(runs: readonly OutageRun[], facts: TrialFacts): QuorumOutcome[] {
  return [...(facts.hasEtcd ? ["etcd"] : []), ...(facts.applications ?? [])].flatMap((of) => {
    const all = runs.map((run) => quorumIn(run, of, facts));
    return all.sort((a, b) => slowerFirst(a.lostFor, b.lostFor))[0] ?? [];
  });
}

function quorumIn(run: OutageRun, of: string, facts: TrialFacts): QuorumOutcome {
  const { replication, endUs = facts.horizonUs, conditions = [] } = run;
  const atUs = firstFailureUs(run);
  const rows = conditions.filter(
    (row) => row.of === of && isQuorumOutage(row) && (row.untilUs ?? endUs) > atUs,
  );
  const value = longestInOneCluster(rows, atUs, endUs) / SECOND;
  const times = rows.map((row): RecoveryTime => {
    const end = quorumEnd(run, row);
    const course = courseOfEnd(end) ?? courseAtEnd(run, facts, isLasting(row));
    const censored = end === "none";
    const isLeftDown = censored && course === "untilRepair";
    return { replication, value, censored, end, course, ...(isLeftDown && repairOutlookIn(run, facts)) };
  });
  const [lostFor = { replication, value, censored: false, end: "automatic", course: "recovers" }] =
    times.sort(slowerFirst);
  return { of, lostFor, cause: rows.at(-1)?.cause ?? null };
}

/** Adds up the periods of each cluster between the two times, and returns the highest total. */
export function longestInOneCluster(rows: readonly ConditionRow[], fromUs: Micros, endUs: Micros): Micros {
  const totals = Array.from(Map.groupBy(rows, ({ cluster }) => cluster).values(), (own) =>
    own.reduce((sum, row) => sum + (row.untilUs ?? endUs) - Math.max(row.fromUs, fromUs), 0),
  );
  return Math.max(0, ...totals);
}

/** Returns the capacity at the end of the run that lacks the most pods. */
export function capacityLeft(runs: readonly OutageRun[], facts: TrialFacts): CapacityLeft {
  const all = runs.map((run): CapacityLeft => {
    const workloads = shortfallsIn(run);
    const sum = (count: (one: PodShortfall) => number): number =>
      workloads.reduce((total, one) => total + count(one), 0);
    return {
      replication: run.replication,
      course: workloads.length === 0 ? "recovers" : courseAtEnd(run, facts, false),
      missingPods: sum(({ missingPods }) => missingPods),
      pendingPods: sum(({ pendingPods }) => pendingPods),
      workloads,
    };
  });
  return all.reduce((worst, one) =>
    (one.pendingPods - worst.pendingPods || one.missingPods - worst.missingPods) > 0 ? one : worst,
  );
}

/** Returns the workload that was the busiest in any of the runs, if they have a load model. */
export function busiestIn(runs: readonly OutageRun[]): Pick<FailureOutcome, "busiest"> {
  const [busiest] = runs.flatMap(({ facts }) => facts.busiest ?? []).sort((a, b) => b.fraction - a.fraction);
  return busiest ? { busiest } : {};
}

function shortfallsIn({ failures, conditions = [] }: OutageRun): PodShortfall[] {
  const found = new Map<string, PodShortfall>();
  const change = (of: string, fields: (before: PodShortfall) => Partial<PodShortfall>): void => {
    const before = found.get(of) ?? { of, missingPods: 0, pendingPods: 0, cause: null };
    found.set(of, { ...before, ...fields(before) });
  };
  for (const { workload, capacity } of failures)
    if (capacity !== undefined && capacity.missingPods > 0)
      change(workload, ({ missingPods }) => ({ missingPods: missingPods + capacity.missingPods }));
  for (const { of, condition, amount } of conditions)
    if (condition === "unscheduled") change(of, ({ pendingPods }) => ({ pendingPods: pendingPods + amount }));
  for (const { of, condition, cause, untilUs } of conditions)
    if ((condition === "notReplaced" || condition === "volume") && untilUs === null && found.has(of))
      change(of, () => ({ cause }));
  return [...found.values()];
}
