/** Names the state in which the challenge has repeated a failure. */

import type { ClusterState, RunState, StateName, StateReplicas } from "../base/metrics/cluster-state.ts";
import { counted } from "../base/text-table.ts";
import { formatDuration } from "../base/units/time.ts";
import { listText, nameText } from "../base/words.ts";
import type { PlacementHistory } from "../outages/placement-kinds.ts";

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

const HISTORY_NOUNS: Readonly<Record<PlacementHistory, readonly string[]>> = {
  new: [],
  upgrade: ["upgrades"],
  rollout: ["rollouts"],
  daemonUpdate: ["rollouts"],
  scaleDown: ["scaling"],
  nodeLoss: ["failures"],
  centreLoss: ["failures"],
  siteLoss: ["failures"],
  several: [],
};

interface Tried {
  readonly samples?: number | undefined;
  readonly histories?: readonly PlacementHistory[] | undefined;
  readonly states?: readonly ClusterState[] | undefined;
}

/** For example `Also tried on other placements, and at the peak of the traffic.` Returns "" if nothing else was tried. */
export function triedText({ samples, histories = [], states = [] }: Tried): string {
  const events = [...new Set(histories.flatMap((history) => HISTORY_NOUNS[history]))];
  const phrases = [
    ...(samples ? ["on other placements"] : []),
    ...(events.length > 0 ? [`after ${listText(events, events.length)}`] : []),
    ...new Set(states.map(({ name }) => STATE_PHRASES[name])),
  ];
  const last = phrases.pop();
  if (last === undefined) return "";
  return `Also tried ${phrases.length > 0 ? `${phrases.join(", ")}, and ` : ""}${last}.`;
}

/** Says how a run of the challenge differs from the scenario's own, as in `on a sampled placement`. */
export function chosenRunClause(state: RunState | undefined): string {
  if (state === undefined) return "on a sampled placement";
  return state.isOwnRun ? STATE_PHRASES[state.name] : `on a sampled placement ${STATE_PHRASES[state.name]}`;
}
