/** Each workload's start and readiness times, as the timestamps of its pods in a snapshot show them. */
import { durationText } from "../../../base/units/duration-text.ts";
import { formatDuration, SECOND } from "../../../base/units/time.ts";
import { gracePeriodUs, type Pod } from "../../../kube/api/pods.ts";
import { missingControllers } from "../../../kube/rules/snapshot/controllers.ts";
import { topControllers } from "../../../kube/rules/snapshot/workloads.ts";
import { podSpecOf, subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { CONTROLLER_MANAGER_DEFAULTS } from "../../defaults.ts";
import { durationUs } from "../../scalars.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

/**
 * A longer time than this is taken to come from a pod that lost its readiness later, or that waited for
 * something else. It is the default progressDeadlineSeconds, after which a Deployment counts as failed.
 */
const PLAUSIBLE_SECONDS_MAX = 600;
/** The simulation adds the time to attach a volume, which a pod's timestamps already include. */
const ATTACH_SECONDS = durationUs(CONTROLLER_MANAGER_DEFAULTS.attach.logNormal.median) / SECOND;

export function timingsPart({ objects, given, table = [] }: ClusterFacts): Contribution {
  const controllerAbove = topControllers(objects);
  const { adopt } = missingControllers(given);
  const started = given
    .map(adopt)
    .filter((pod): pod is Pod => pod.kind === "Pod" && pod.status.startup !== undefined);
  const timings = [...Map.groupBy(started, controllerAbove)].flatMap(([workload, pods]) => {
    if (workload === undefined) return [];
    const start = typicalTime(pods.flatMap(startSecondsOf), pods);
    const ready = typicalTime(
      pods.flatMap(({ status }) => status.startup?.readySeconds ?? []),
      pods,
    );
    return (start ?? ready) === undefined
      ? []
      : [{ of: subjectOf(workload), ...(start && { start }), ...(ready && { ready }) }];
  });
  const hasPods = objects.some((object) => podSpecOf(object) !== undefined);
  const text = table.some(({ startupUs }) => startupUs !== undefined)
    ? "pods stop in seconds, and start in seconds unless the table has a time"
    : "pods start and stop in seconds";
  if (timings.length === 0) return hasPods ? { assumptions: [{ text, field: "workload.timings" }] } : {};
  return {
    spec: { workload: { timings } },
    comments: {
      "workload.timings": "from the pods' timestamps; add `stop` for a workload that is slow to exit",
    },
    assumptions: [{ text: stopAssumption(started), field: "workload.timings" }],
  };
}

/** A snapshot has only the upper bound of a stop time. A drain or a preemption waits for its slowest pod. */
function stopAssumption(pods: readonly Pod[]): string {
  const graceUs = pods.reduce((longest, { spec }) => Math.max(longest, gracePeriodUs(spec)), 0);
  return `pods stop in seconds, or else each drain or preemption takes up to ${durationText(graceUs)} longer`;
}

function startSecondsOf({ spec, status }: Pod): number[] {
  const seconds = status.startup?.startSeconds;
  if (seconds === undefined) return [];
  const hasVolume = spec.volumes.some(({ claimName }) => claimName !== undefined);
  return [hasVolume ? Math.max(Math.min(seconds, 1), seconds - ATTACH_SECONDS) : seconds];
}

/** Returns the lower median of the plausible times, because a timestamp can overstate a time but not understate it. */
function typicalTime(seconds: readonly number[], pods: readonly Pod[]): string | undefined {
  const allowed = (pods[0]?.spec.containers ?? []).flatMap(({ startupProbe, readinessProbe }) =>
    [startupProbe, readinessProbe].map((probe) =>
      probe === undefined ? 0 : probe.initialDelaySeconds + probe.periodSeconds * probe.failureThreshold,
    ),
  );
  const limit = Math.max(PLAUSIBLE_SECONDS_MAX, ...allowed);
  const plausible = seconds.filter((one) => one <= limit).sort((a, b) => a - b);
  const median = plausible[Math.floor((plausible.length - 1) / 2)];
  return median === undefined ? undefined : formatDuration(Math.round(median * SECOND));
}
