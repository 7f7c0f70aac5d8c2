/** Compares two runs event by event to find the time at which they diverge. */
import { NODE, type Playback } from "./playback.js";

/** Returns the time of the first difference in seconds, or undefined if the runs are identical. */
export function divergenceTime(before: Playback, now: Playback): number | undefined {
  const times = [
    firstDifference(eventsOf(before), eventsOf(now)),
    firstDifference(podsOf(before), podsOf(now)),
    firstDifference(nodesOf(before), nodesOf(now)),
  ].filter((time) => time !== undefined);
  return times.length === 0 ? undefined : Math.min(...times);
}

interface Step {
  readonly at: number;
  readonly what: string;
}

/**
 * Returns the time at which two sequences first differ, or undefined if they are equal. They are read in
 * lockstep, so that neither has to be held in memory.
 */
function firstDifference(before: Iterator<Step>, now: Iterator<Step>): number | undefined {
  for (;;) {
    const [old, current] = [before.next(), now.next()];
    if (old.done === true && current.done === true) return undefined;
    if (old.done === true) return current.value.at;
    if (current.done === true) return old.value.at;
    if (old.value.at !== current.value.at || old.value.what !== current.value.what)
      return Math.min(old.value.at, current.value.at);
  }
}

function* eventsOf({ events }: Playback): Generator<Step, undefined> {
  for (const { at, kind, subject, detail } of events) yield { at, what: `${kind} ${subject} ${detail}` };
}

function* podsOf({ podSteps, pods, nodes }: Playback): Generator<Step, undefined> {
  for (const [step, pod] of podSteps.pod.entries()) {
    const node = nodes[podSteps.node[step] ?? -1]?.name ?? "";
    yield { at: podSteps.at[step] ?? 0, what: `${pods.names[pod]} ${podSteps.state[step]} ${node}` };
  }
}

/**
 * Yields the state changes of the nodes. The `absent` state is skipped, so a node that is added to one run
 * counts as a difference only once it joins the cluster.
 */
function* nodesOf({ nodeSteps, nodes }: Playback): Generator<Step, undefined> {
  for (const [step, node] of nodeSteps.node.entries()) {
    const state = nodeSteps.state[step];
    if (state !== NODE.absent) yield { at: nodeSteps.at[step] ?? 0, what: `${nodes[node]?.name} ${state}` };
  }
}
