/** Names the state in which the challenge has repeated a failure. */

import type { ClusterState, RunState, StateName, StateReplicas } from "../base/metrics/cluster-state.ts";
import { counted } from "../base/text-table.ts";
import { formatDuration } from "../base/units/time.ts";
import { listText, nameText } from "../base/words.ts";

export const STATE_PHRASES: Readonly<Record<StateName, string>> = {
  peak: "at the peak of the traffic",
  lowestScale: "at the lowest scale",
  beforeScaleUp: "just before a scale-up",
  minReplicas: "at minReplicas",
  cronJobs: "while CronJobs run",
};

const NAMED_MAX = 2;

/** For example `at the lowest scale (at 3h, with 1 pod of shop/web)`. The pods of `subject` are named first. */
export function stateClause({ name, atUs, replicas, jobs }: ClusterState, subject?: string): string {
  const isOfSubject = ({ of }: StateReplicas): number =>
    Number(subject !== undefined && nameText(of) === nameText(subject));
  const pods = replicas
    .toSorted((a, b) => isOfSubject(b) - isOfSubject(a) || a.count - b.count)
    .map(
      ({ of, cluster, count }) =>
        `${counted(count, "pod")} of ${nameText(of)}${cluster ? ` in ${cluster}` : ""}`,
    );
  const details = [
    ...(jobs ? [listText(jobs.of.map(nameText), NAMED_MAX)] : []),
    ...(atUs === undefined || jobs ? [] : [`at ${formatDuration(atUs)}`]),
    ...(pods.length === 0 ? [] : [`with ${listText(pods, NAMED_MAX)}`]),
  ];
  return details.length === 0 ? STATE_PHRASES[name] : `${STATE_PHRASES[name]} (${details.join(", ")})`;
}

/** For example `Also tried at the peak of the traffic and at the lowest scale.` Returns "" if there was no other state. */
export function triedStatesText(states: readonly ClusterState[] = []): string {
  const phrases = new Set(states.map(({ name }) => STATE_PHRASES[name]));
  return phrases.size === 0 ? "" : `Also tried ${listText([...phrases])}.`;
}

/** Says how a run of the challenge differs from the scenario's own, as in `on a sampled placement`. */
export function chosenRunClause(state: RunState | undefined): string {
  if (state === undefined) return "on a sampled placement";
  return state.isOwnRun ? STATE_PHRASES[state.name] : `on a sampled placement ${STATE_PHRASES[state.name]}`;
}
