/** Decides which conditions of a run count against it. */

import { isQueueing, ownerOf } from "../../base/metrics/bad-states.js";
import type { ConditionName, ConditionRow } from "../../base/metrics/conditions.js";
import type { RolloutWait } from "../../base/metrics/wait-reasons.js";
import { sumOf } from "../../base/units/lists.js";
import { MINUTE, type Micros } from "../../base/units/time.js";
import { diagnoseStates } from "../../outages/diagnosis/states.js";
import type { StateDiagnosis } from "../../outages/diagnosis/types.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { SimplificationFacts } from "../../outages/simplification-facts.js";
import type { TrialFacts } from "../../outages/trial-facts.js";
import { CAPACITY_MIN, isUnlimited } from "../simplifications/busy-limit.js";
import { dependentsOf } from "../simplifications/run-queries.js";
import { NO_FACTS } from "../simplifications/table.js";
import type { Reason } from "./reasons.js";
import { mayStayPending } from "./required-recovery.js";

export function conditionReasons(
  run: OutageRun,
  { horizonUs, placeholders = [], simplifications, recovery }: TrialFacts,
): Reason[] {
  const isRelevant = ({ facts }: ConditionRow): boolean => facts?.isClusterLost !== true;
  const endUs = run.endUs ?? horizonUs;
  // The user has accepted that these pods wait. What too few pods mean for a Service is still in doubt.
  const isAccepted = (of: string): boolean =>
    recovery !== undefined && mayStayPending(of, recovery) && !isServing(of, run, simplifications);
  const states = diagnoseStates(run, endUs)
    .filter((one) => isRelevant(one.row) && !placeholders.includes(one.object) && needsAttention(one, endUs))
    .filter(({ isCaused, row }) => !(isCaused && row.condition === "unscheduled" && isAccepted(row.of)));
  const obstacles = (run.conditions ?? []).filter((row) => isRelevant(row) && isObstacle(row));
  const caused = states.flatMap(({ isCaused, row }) =>
    isCaused && WAITS.includes(row.condition) ? row : [],
  );
  const waiting = new Set<ConditionRow>(caused.filter(({ of }) => hasEnoughPods(of, run, simplifications)));
  // A StatefulSet does not replace the pod of a lost node, so that none is Pending.
  const stuck = (run.conditions ?? []).filter(
    (row) =>
      (row.cause === "waitsForNode" || WAITS.includes(row.condition)) &&
      row.untilUs === null &&
      isRelevant(row),
  );
  const served = Object.values(run.backends ?? {}).flat();
  // The RTO shows what becomes of a workload with traffic.
  const stopped = [...new Set(stuck.map(({ of }) => of))].filter(
    (of) =>
      !served.includes(of) &&
      !placeholders.includes(of) &&
      !isAccepted(of) &&
      runningFraction(of, run, simplifications) === 0,
  );
  const detailsOf = (row: ConditionRow) => ({
    condition: row.condition,
    ...(waiting.has(row) && ({ isMinor: true } as const)),
  });
  return [
    ...stopped.map((of): Reason => ({ kind: "noRunningPod", of })),
    ...states.map(({ object, row }): Reason => ({ kind: "badState", of: object, ...detailsOf(row) })),
    ...obstacles.map((row): Reason => ({ kind: "obstacle", of: ownerOf(row), ...detailsOf(row) })),
  ];
}

/** These hold the replacement of a pod until its node, its centre or its volume is back. */
const WAITS: readonly ConditionName[] = ["unscheduled", "volume"];

/** A load model and the rules of a store simulate what too few pods mean. Without them, a Service needs half of its pods. */
function hasEnoughPods(of: string, run: OutageRun, facts = NO_FACTS): boolean {
  const fraction = runningFraction(of, run, facts) ?? 0;
  return fraction > 0 && (fraction >= CAPACITY_MIN || !isServing(of, run, facts) || !isUnlimited(of, facts));
}

function isServing(of: string, run: OutageRun, facts = NO_FACTS): boolean {
  return dependentsOf([of], run, facts).some((one) => run.backends?.[one]);
}

/**
 * Returns the fraction of its pods that runs at the end. The workloads of one store or one Service, such as one for each zone,
 * count together. It is undefined if the failures took none of its pods, or took its whole cluster.
 */
function runningFraction(
  of: string,
  run: OutageRun,
  { stores, interchangeable = [] }: SimplificationFacts = NO_FACTS,
): number | undefined {
  const counts = new Map(run.facts?.workloadPods?.map((one) => [one.of, one.countBefore]));
  const count = counts.get(of) ?? 0;
  if (count === 0 || run.failures.some((one) => one.workload === of && one.lostClusters)) return undefined;
  const groups = [...stores.map(({ workloads }) => workloads), ...interchangeable];
  const group = [...new Set([of, ...groups.filter((some) => some.includes(of)).flat()])];
  // Only the workloads that lost pods are counted, so another is taken to be as large.
  const sizeOf = (one: string): number => counts.get(one) ?? count;
  return sumOf(group, (one) => Math.max(0, sizeOf(one) - absentPods(one, run))) / sumOf(group, sizeOf);
}

function absentPods(of: string, { failures, conditions = [] }: OutageRun): number {
  return Math.max(
    sumOf(failures, (one) => (one.workload === of ? (one.capacity?.missingPods ?? 0) : 0)),
    sumOf(conditions, (one) =>
      one.of === of && one.untilUs === null && WAITS.includes(one.condition) ? one.amount : 0,
    ),
  );
}

/** Whether requests, a runbook, a Job or pods did not get to their end. */
export function isObstacle(row: ConditionRow): boolean {
  return (
    row.condition === "unanswered" || row.condition === "stepRefused" || isJobFailure(row) || isStuck(row)
  );
}

const ORDINARY_WAITS: readonly RolloutWait["waitsFor"][] = ["newPods", "oldPods", "minReadySeconds"];

/** The default of progressDeadlineSeconds. A rollout that only waits is not stuck before then. */
const PROGRESS_DEADLINE_US = 10 * MINUTE;

/** A kill or eviction for lack of memory or disk needs attention even if the pods have come back. */
export function needsAttention({ row, chain }: StateDiagnosis, endUs: Micros): boolean {
  const { condition, untilUs, facts } = row;
  // An objective judges the latency itself, and a ResourceQuota is a limit that the user chose.
  if (condition === "slowResponses" || condition === "overQuota" || isQueueing(row)) return false;
  const root = chain.at(-1);
  if (root?.kind === "rolloutWait" && ORDINARY_WAITS.includes(root.waitsFor))
    return untilUs === null && endUs - (facts?.rollout?.progressUs ?? 0) >= PROGRESS_DEADLINE_US;
  return untilUs === null || facts?.problem?.shortage !== undefined;
}

export function isJobFailure({ condition }: ConditionRow): boolean {
  return condition === "jobFailed";
}

/** These keep a pod that has a node from starting, so the metric of Pending pods does not count it. */
export const START_OBSTACLES: readonly ConditionName[] = ["address", "image", "volume"];

const OBSTACLES: readonly ConditionName[] = [...START_OBSTACLES, "refused", "overQuota", "drain"];

/** Whether the row is an obstacle that still kept pods from starting or leaving when the run ended. */
export function isLastingObstacle({ condition, untilUs }: ConditionRow): boolean {
  return untilUs === null && OBSTACLES.includes(condition);
}

/** A ResourceQuota is a limit that the user chose, so the pods that it holds back are not stuck. */
function isStuck(row: ConditionRow): boolean {
  return isLastingObstacle(row) && row.condition !== "overQuota";
}
