/**
 * Nearly every failure leaves fewer pods for a while, so this looks only for capacity that stays missing. That has three
 * causes: the remaining nodes are too few, the pods are not replaced before the repair, or the users have moved to a smaller
 * cluster. Each use states how busy the pods may be (shared/busy-limit.ts).
 *
 * For example, three pods fill a node each, and one node is lost. Two thirds of the capacity remain, so it is an assumption
 * that the pods are less than 66 % busy. If two nodes are lost, the limit is 33 %. That is below `CAPACITY_MIN`, and a
 * reason for a WARN.
 */

import type { ConditionRow } from "../base/metrics/conditions.ts";
import { lacksCapacity } from "../base/metrics/pending-reasons.ts";
import type { FailureRow, WorkloadPods } from "../base/metrics/replication.ts";
import { sumOf } from "../base/units/lists.ts";
import { nameText } from "../base/words.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { MeasuredFailure } from "../outages/types.ts";
import {
  busyLimit,
  busyPercent,
  busyText,
  CAPACITY_MIN,
  isUnlimited,
  lossesWithinClusters,
  servingFractions,
} from "./shared/busy-limit.ts";
import type { RunContext, Simplification, Use } from "./shared/definition.ts";
import type { SharedFacts } from "./shared/facts.ts";
import { REQUESTS, RESPONSE_TIMES } from "./shared/metrics.ts";
import { conditionsOf, holdsAt, lostPodsAt, servicesNeeding } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification = {
  name: "unlimitedPods",
  rank: 410,
  help: {
    description: "Without a load model, one pod serves any load.",
    when: "A Service recovered with less than half of its capacity, because its nodes are too few, its users moved to a smaller cluster, or its pods could not be replaced before a repair.",
  },
  remedy: { field: "workload.load", text: "say how busy the pods are", page: "../concepts/load.md" },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  reliedOn: usesOfMissingCapacity,
};

/** A workload that served with only a part of its capacity. */
interface CapacityGap {
  readonly of: string;
  readonly keptFraction: number;
}

function usesOfMissingCapacity(run: OutageRun, { facts, measured }: RunContext): Use[] {
  // The measured capacity is that after one failure, and says nothing about those at other times.
  const isMeasured =
    Boolean(measured?.carriedLoad) && new Set(run.failures.map(({ atUs }) => atUs)).size === 1;
  const nodeGaps = gapsOfTooFewNodes(run, measured);
  const podGaps = [...gapsOfUnreplacedPods(run, facts, isMeasured), ...gapsOfSmallerClusters(run, facts)];
  if (nodeGaps.length + podGaps.length === 0) return [];

  // A workload can have had even fewer pods when it recovered, because the replacements came later.
  const atRecovery = servingFractions(run, facts);
  const limitOf = ({ of, keptFraction }: CapacityGap): number =>
    busyLimit(of, Math.min(keptFraction, atRecovery.get(of) ?? 1), run, facts);
  // The sentence about too few nodes names no workload, so its limit must hold for all of them.
  const allGaps = [
    ...nodeGaps,
    ...Array.from(atRecovery.keys(), (of) => ({ of, keptFraction: 1 })),
    ...podGaps,
  ];
  const commonLimit = Math.min(measured?.carriedLoad?.fraction ?? 1, ...allGaps.map(limitOf));
  return [
    ...nodeGaps.map((gap) => useOfGap(gap, undefined, commonLimit, facts)),
    ...podGaps
      .filter((gap) => !nodeGaps.some(({ of }) => of === gap.of))
      .map((gap) => useOfGap(gap, gap.of, limitOf(gap), facts)),
  ];
}

/** Without `named`, the claim is about the pods of all workloads. */
function useOfGap(
  { of, keptFraction }: CapacityGap,
  named: string | undefined,
  limit: number,
  { hasBusyMargin }: SharedFacts,
): Use {
  const statesLimit = limit < 1 && !hasBusyMargin;
  const pods = named === undefined ? "the pods" : `the pods of ${nameText(named)}`;
  return {
    id: `${named ?? "cluster"} ${statesLimit ? busyPercent(limit) : "any"}`,
    of,
    limit,
    ...(Math.min(keptFraction, limit) >= CAPACITY_MIN && { isMinor: true }),
    text: statesLimit ? `${pods} are ${busyText(limit)}` : `${pods} that remain can carry the whole load`,
  };
}

/** Finds the workloads whose pods do not all fit on the nodes that the loss of a centre or site has left. */
function gapsOfTooFewNodes(run: OutageRun, measured: MeasuredFailure | undefined): CapacityGap[] {
  const { bottleneck, fraction = 1, isAssumed } = measured?.carriedLoad ?? {};
  if (!isAssumed) return [];
  const unlimited = new Set(run.facts.remainingCapacity?.flatMap((remaining) => remaining.unlimited));
  return (bottleneck?.workloads ?? [])
    .filter((of) => unlimited.has(of))
    .map((of) => ({ of, keptFraction: fraction }));
}

/** Finds the workloads whose users moved to a cluster with fewer replicas. */
function gapsOfSmallerClusters(run: OutageRun, facts: SharedFacts): CapacityGap[] {
  return Object.values(run.facts.serviceUses ?? {})
    .flatMap(({ keptFractions }) =>
      Object.entries(keptFractions).map(([of, keptFraction]) => ({ of, keptFraction })),
    )
    .filter(({ of }) => isUnlimited(of, facts));
}

/**
 * Finds the workloads that requests need, and that still lacked pods at a repair or at the end of the run. `isMeasured` says
 * that the capacity of the remaining nodes is known, as after the loss of a centre.
 */
function gapsOfUnreplacedPods(run: OutageRun, facts: SharedFacts, isMeasured: boolean): CapacityGap[] {
  const rowsByWorkload = lossesWithinClusters(run);
  return (run.facts.workloadPods ?? []).flatMap((pods) => {
    const { of, countBefore } = pods;
    if (!isUnlimited(of, facts)) return [];
    const rows = rowsByWorkload.get(of) ?? [];
    const late = conditionsOf(run, of, "scheduledLate");
    const atEnd: MissingPods = {
      count: sumOf(rows, ({ capacity }) => capacity?.missingPods ?? 0),
      waits: conditionsOf(run, of, "unscheduled"),
    };
    const mostMissing = [...rows.flatMap((row) => missingAtRepair(row, rows, late) ?? []), atEnd]
      .filter((missing) => isGap(missing, pods, isMeasured))
      .reduce((most, { count }) => Math.max(most, count), 0);
    if (mostMissing === 0 || servicesNeeding(of, run, facts).length === 0) return [];
    return { of, keptFraction: 1 - mostMissing / countBefore };
  });
}

/** The pods that a workload lacked at one time. */
interface MissingPods {
  readonly count: number;
  /** The conditions that say why its pods were Pending then. */
  readonly waits: readonly ConditionRow[];
}

/**
 * Returns the pods that were evicted, but not replaced when the failure of `row` was repaired. `rows` has all failures of the
 * workload, and `late` the periods in which the scheduler rejected its pods.
 */
function missingAtRepair(
  { atUs, endedUs: repairedUs, stages }: FailureRow,
  rows: readonly FailureRow[],
  late: readonly ConditionRow[],
): MissingPods | undefined {
  if (repairedUs === null || atUs + (stages.evicted ?? Infinity) >= repairedUs) return undefined;
  const waits = late.filter((period) => holdsAt([period], repairedUs));
  // A StatefulSet has no Pending pods, because it creates no replacement until the node is back.
  const isCreatedAfterRepair = atUs + (stages.replacementCreated ?? 0) > repairedUs;
  const waiting = isCreatedAfterRepair ? Infinity : sumOf(waits, ({ amount }) => amount);
  return waiting > 0 ? { count: Math.min(waiting, lostPodsAt(rows, repairedUs)), waits } : undefined;
}

/**
 * A workload without any pod does not serve, and so relies on nothing. The loss of up to half of the pods counts only if
 * they are Pending for lack of capacity, and {@link gapsOfTooFewNodes} has no measurement of that.
 */
function isGap({ count, waits }: MissingPods, { countBefore }: WorkloadPods, isMeasured: boolean): boolean {
  if (count === 0 || count >= countBefore) return false;
  if (2 * count > countBefore) return true;
  return !isMeasured && waits.some(({ facts }) => facts?.pending && lacksCapacity(facts.pending));
}
