/** Two runs that began alike: up to when they are the same, event by event. */
import { NODE, type Playback } from "./playback.js";

/** The first moment at which they differ, s; undefined: they never do. */
export function partsAt(before: Playback, now: Playback): number | undefined {
  const moments = [
    firstDifference(eventsOf(before), eventsOf(now)),
    firstDifference(podsOf(before), podsOf(now)),
    firstDifference(nodesOf(before), nodesOf(now)),
  ].filter((moment) => moment !== undefined);
  return moments.length === 0 ? undefined : Math.min(...moments);
}

interface Step {
  readonly at: number;
  readonly what: string;
}

/** In step with each other: none of it is kept. */
function firstDifference(before: Iterator<Step>, now: Iterator<Step>): number | undefined {
  for (;;) {
    const [old, own] = [before.next(), now.next()];
    if (old.done === true && own.done === true) return undefined;
    if (old.done === true) return own.value.at;
    if (own.done === true) return old.value.at;
    if (old.value.at !== own.value.at || old.value.what !== own.value.what)
      return Math.min(old.value.at, own.value.at);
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

/** Nodes that are not there yet make no difference. */
function* nodesOf({ nodeSteps, nodes }: Playback): Generator<Step, undefined> {
  for (const [step, node] of nodeSteps.node.entries()) {
    const state = nodeSteps.state[step];
    if (state !== NODE.absent) yield { at: nodeSteps.at[step] ?? 0, what: `${nodes[node]?.name} ${state}` };
  }
}
