/**
 * Finds the values that the controls show at the selected time of a run.
 *
 * The recording has what the run did, such as the replicas that an autoscaler chose. A scaling reaches it only when the API has
 * accepted it, which is after the time at which it was made. So the scenario's scalings count from their own time on: after
 * "scale to 30" at 200 s, the value at 200 s is 30.
 */

import { subjectIn } from "../../report/playback/clusters.ts";
import { forEachChange } from "../../report/playback/lanes.ts";
import type { Playback } from "../../report/playback/playback.ts";
import type { Changeable, ChangeableCluster, Reconfigured, ScalableWorkload } from "./changeable.ts";

/** Without `seconds`, the values are those at the end of the run. */
export function withCurrentValues(
  changeable: Changeable,
  playback: Playback,
  seconds = Infinity,
): Changeable {
  const performed = reconfigurationsUntil(changeable, playback, seconds);
  const clusters = changeable.clusters.map((cluster, index): ChangeableCluster => {
    const steps = performed.filter((step) => step.cluster === index);
    const { timerSeconds } = cluster;
    return {
      ...cluster,
      workloads: cluster.workloads.map((workload) => ({
        ...workload,
        replicas: replicasAt(workload, playback, index, seconds),
      })),
      timerSeconds: {
        ...timerSeconds,
        nodeMonitorGracePeriod:
          steps.flatMap(({ graceSeconds }) => graceSeconds ?? []).at(-1) ??
          timerSeconds.nodeMonitorGracePeriod,
      },
      policy: steps.flatMap(({ policy }) => policy ?? []).at(-1) ?? playback.policy,
    };
  });
  return { ...changeable, clusters };
}

function replicasAt(
  workload: ScalableWorkload,
  playback: Playback,
  cluster: number,
  seconds: number,
): number {
  const subject = subjectIn(playback, playback.workloads.indexOf(workload.subject), cluster);
  const recorded: { atSeconds: number; replicas: number }[] = [];
  forEachChange(playback.changes.workloads, (atSeconds, id, replicas) => {
    if (id === subject && replicas !== null) recorded.push({ atSeconds, replicas });
  });
  const earlier = [...recorded, ...workload.scalings].filter(({ atSeconds }) => atSeconds <= seconds);
  return earlier.sort((a, b) => a.atSeconds - b.atSeconds).at(-1)?.replicas ?? workload.replicas;
}

/** The log has the actor and the kind of each step. An actor that starts again repeats its steps. */
function reconfigurationsUntil(
  { reconfigurers }: Changeable,
  { log }: Playback,
  seconds: number,
): Reconfigured[] {
  const entries = log.filter((entry) => entry.text === "reconfigure" && entry.seconds <= seconds);
  return entries.flatMap(({ name }, index) => {
    const steps = reconfigurers.find((actor) => actor.name === name)?.steps ?? [];
    const earlierCount = entries.slice(0, index).filter((entry) => entry.name === name).length;
    return steps[earlierCount % steps.length] ?? [];
  });
}
