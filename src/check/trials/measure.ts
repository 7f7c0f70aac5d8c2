/** Measures what one trial of a run did to one target. */

import type { Figures } from "../../base/check/result.ts";
import { isDown } from "../../base/metrics/down.ts";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { intervalsOf } from "../../cluster/requests/success-history.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import type { DiagnosedPeriod } from "../../outages/diagnosis/types.ts";
import type { TimedTrial } from "./plans.ts";
import { podsAt, startedAt, type TrialTarget } from "./setup.ts";
import type { TrialRun } from "./simulator.ts";

/** Below this success rate a Service is degraded. */
const FULL_RATE = 0.9995;
/** The precision of the times in a finding. */
export const FIGURE_STEP_US = SECOND / 10;

export function measure(run: TrialRun, timed: TimedTrial, target: TrialTarget): Figures {
  const { trial, fromUs, untilUs } = timed;
  const isFailure = trial.kind !== "drain" && trial.kind !== "rollout";
  const history = target.service === undefined ? undefined : run.histories.get(target.service);
  let [downUs, degradedUs, lowest, failed, last] = [0, 0, 1, 0, 1];
  for (const interval of history ? intervalsOf(history, fromUs, untilUs, run.model.horizonUs) : []) {
    const lengthUs = interval.toUs - interval.fromUs;
    last = interval.successRate;
    if (isDown(last)) downUs += lengthUs;
    if (isDegraded(last)) degradedUs += lengthUs;
    lowest = Math.min(lowest, last);
    failed += interval.failed;
  }
  const neverEnds = !isFailure && isStuck(run, timed, target);
  return {
    downSeconds: inSeconds(downUs),
    degradedSeconds: inSeconds(degradedUs),
    lowestSuccessRate: Math.round(lowest * 1000) / 1000,
    failedRequests: Math.round(failed),
    untilRepair: isDown(last) && (trial.kind !== "drain" || !recoversAfter(run, target, untilUs)),
    neverEnds,
    missingPods: target.backends.reduce((sum, workload) => sum + missingPods(run, timed, workload), 0),
  };
}

export function isDegraded(successRate: number): boolean {
  return successRate < FULL_RATE;
}

/** Returns the periods that make up `downSeconds`. */
export function downPeriods(
  { histories, model }: TrialRun,
  { fromUs, untilUs }: TimedTrial,
  { service = "" }: TrialTarget,
  { untilRepair }: Figures,
): DiagnosedPeriod[] {
  const history = histories.get(service);
  const periods: DiagnosedPeriod[] = [];
  for (const interval of history ? intervalsOf(history, fromUs, untilUs, model.horizonUs) : []) {
    if (!isDown(interval.successRate)) continue;
    const before = periods.at(-1)?.untilUs === interval.fromUs ? periods.pop() : undefined;
    const ongoing = untilRepair && interval.toUs === untilUs;
    periods.push({ fromUs: (before ?? interval).fromUs, untilUs: interval.toUs, ongoing });
  }
  return periods;
}

/** A drain ends when the next one begins, which can be before the new pods are Ready. */
function recoversAfter(
  { histories, model: { horizonUs } }: TrialRun,
  { service = "" }: TrialTarget,
  atUs: Micros,
): boolean {
  const history = histories.get(service);
  const later = history ? [...intervalsOf(history, atUs, horizonUs, horizonUs)] : [];
  return later.some(({ successRate }) => !isDown(successRate));
}

/** Whether the trial took this pod's node away. */
export function isHit(
  { trial, nodes }: Pick<TimedTrial, "trial" | "nodes">,
  pod: { readonly node: string; readonly zone: string },
): boolean {
  if (nodes !== undefined) return nodes.includes(pod.node);
  if (trial.kind === "zoneOutage" || trial.kind === "zonePartition") return pod.zone === trial.target;
  return trial.kind !== "rollout" && pod.node === trial.target;
}

/** A DaemonSet lacks no pod, because it wants none for a node that is gone. */
export function missingPods({ pods, result }: TrialRun, timed: TimedTrial, workload: string): number {
  if (timed.trial.kind === "drain" || workloadKindOfSubject(workload)?.size === "nodes") return 0;
  const before = startedAt(pods.get(workload), timed.fromUs);
  const isBack =
    timed.trial.kind === "spotInterruption" ||
    result.conditions?.some(
      ({ condition, of }) => condition === "nodeRepair" && of === `node/${timed.trial.target}`,
    );
  const after = startedAt(pods.get(workload), timed.untilUs - 1).filter(
    (pod) => isBack || !isHit(timed, pod),
  );
  return Math.max(0, before.length - after.length);
}

/** Returns the target's workloads that have a pod which a drain could not evict. */
export function undrained(run: TrialRun, timed: TimedTrial, { backends }: TrialTarget): string[] {
  const { trial, untilUs } = timed;
  const isBlocked = (run.result.conditions ?? []).some(
    (row) =>
      row.condition === "drain" &&
      row.of === `node/${trial.target}` &&
      row.fromUs < untilUs - MINUTE &&
      (row.untilUs ?? untilUs) >= untilUs,
  );
  if (!isBlocked) return [];
  return backends.filter(
    (workload) =>
      workloadKindOfSubject(workload)?.size !== "nodes" &&
      podsAt(run.pods.get(workload), untilUs - 1).some(
        (pod) => pod.node === trial.target && pod.outcome !== "Terminating",
      ),
  );
}

function isStuck(run: TrialRun, timed: TimedTrial, target: TrialTarget): boolean {
  if (timed.trial.kind === "drain") return undrained(run, timed, target).length > 0;
  return (run.result.conditions ?? []).some(
    ({ condition, of, untilUs }) => condition === "rollOut" && of === timed.trial.target && untilUs === null,
  );
}

export function inSeconds(us: Micros): number {
  return (Math.round(us / FIGURE_STEP_US) * FIGURE_STEP_US) / SECOND;
}
