/** Measures and explains the outage of a worker: a workload that gets no requests, so that only its pods show one. */

import type { Figures } from "../../base/check/result.ts";
import type { FailureRow } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { replacementStages, roundedStages } from "../../outages/diagnosis/stages.ts";
import { notReplacedText, stagesText } from "../../report/phrases/stages.ts";
import { pendingPods, whyPending } from "../detection/pending-pods.ts";
import type { Impact } from "../rules/rule.ts";
import { FIGURE_STEP_US, inSeconds, isHit, measure } from "./measure.ts";
import type { TimedTrial } from "./plans.ts";
import { podsAt, startedAt, type TrialTarget } from "./setup.ts";
import type { TrialRun } from "./simulator.ts";
import type { Weakness } from "./types.ts";

/** Like `measure`, but the figures of a worker have the time in which it has no Ready pod. */
export function measureTarget(run: TrialRun, timed: TimedTrial, target: TrialTarget): Figures {
  const figures = measure(run, timed, target);
  const downUs = target.isWorker ? withoutPodUs(run, timed, target.backends[0] ?? "") : 0;
  if (downUs === 0) return figures;
  return { ...figures, downSeconds: inSeconds(downUs), untilRepair: timed.fromUs + downUs === timed.untilUs };
}

/** Drains and rollouts only delay the work until the new pod has started, and a pod that is cut off keeps running. */
function withoutPodUs(run: TrialRun, timed: TimedTrial, workload: string): Micros {
  const { trial, fromUs, untilUs } = timed;
  if (trial.kind !== "zoneOutage" && trial.kind !== "nodeFailure") return 0;
  const pods = run.pods.get(workload) ?? [];
  const before = startedAt(pods, fromUs);
  if (before.length === 0 || !before.every((pod) => isHit(timed, pod))) return 0;
  const replacedUs = pods.flatMap(({ readyUs }) =>
    readyUs !== null && readyUs > fromUs ? readyUs - fromUs : [],
  );
  // A pod that starts again on a repaired node keeps the time at which it first became Ready.
  const restartedUs = failureOf(run, timed, workload)?.capacity?.fullUs ?? Number.POSITIVE_INFINITY;
  return Math.min(untilUs - fromUs, restartedUs, ...replacedUs);
}

/** Returns the stages of a worker's outage or, if that does not end, what it waits for. */
export function workerOutage(impact: Impact): Pick<Weakness, "why" | "stages"> {
  const { run, timed, target, figures } = impact;
  const [workload = ""] = target.backends;
  if (figures.untilRepair) return { why: waitText(impact, workload) };
  const all = replacementStages(failureOf(run, timed, workload), Math.round(figures.downSeconds * SECOND));
  const stages = roundedStages(all, FIGURE_STEP_US);
  return {
    why: stagesText(stages),
    stages: stages.map(({ stage, durationUs }) => ({ stage, seconds: durationUs / SECOND })),
  };
}

function waitText(impact: Impact, workload: string): string {
  const { run, timed } = impact;
  const [pending] = pendingPods(impact, workload);
  if (pending !== undefined)
    return `The new pod stays Pending: ${whyPending(run, pending, timed.untilUs).text}.`;
  if (podsAt(run.pods.get(workload), timed.untilUs - 1).some(({ createdUs }) => createdUs > timed.fromUs))
    return "The new pod gets a node, but does not become Ready.";
  const { noExecute = null, evicted = null } = failureOf(run, timed, workload)?.stages ?? {};
  return notReplacedText(workload, noExecute !== null && evicted === null ? "evicted" : "created");
}

function failureOf({ result }: TrialRun, { fromUs }: TimedTrial, workload: string): FailureRow | undefined {
  return result.failures.find((row) => row.workload === workload && row.atUs === fromUs);
}
