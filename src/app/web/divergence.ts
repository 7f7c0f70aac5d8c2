/** Compares the recordings of two runs to find the time at which they diverge. */
import { type Recording, type States, tablesOf } from "../../base/playback/recording.ts";

/** Returns the time of the first difference in seconds, or undefined if the recordings are identical. */
export function divergenceTime(before: Recording, now: Recording): number | undefined {
  const tables = Object.keys(now.changes) as (keyof States)[];
  const times = [
    firstDifference(eventsOf(before), eventsOf(now)),
    ...tables.map((table) => firstDifference(byTime(stepsOf(before, table)), byTime(stepsOf(now, table)))),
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

/** The failures, their repairs and the manual actions. */
function eventsOf({ failures, log }: Recording): Iterator<Step> {
  return [
    ...failures.flatMap(({ kind, targets, from, to }) =>
      [from, ...(to === null ? [] : [to])].map((at) => ({ at, what: JSON.stringify([kind, targets]) })),
    ),
    ...log.map(({ seconds, text }) => ({ at: seconds, what: text })),
  ]
    .sort((a, b) => a.at - b.at)
    .values();
}

/** Joins the steps of one time. Their order means nothing, because the whole warm-up is recorded at its end. */
function* byTime(steps: Iterable<Step>): Generator<Step, undefined> {
  let [at, texts] = [0, [] as string[]];
  for (const step of steps) {
    if (step.at !== at && texts.length > 0) {
      yield { at, what: texts.sort().join() };
      texts = [];
    }
    at = step.at;
    texts.push(step.what);
  }
  if (texts.length > 0) yield { at, what: texts.sort().join() };
}

/**
 * Nodes and pods are compared by name, because a node that is added to one run shifts the indices of others. The
 * state `absent` is skipped, so that such a node is a difference only once it joins the cluster.
 */
function* stepsOf(recording: Recording, table: keyof States): Generator<Step, undefined> {
  const { changes, nodes, pods, startSeconds } = recording;
  const { seconds, subject, state, states } = tablesOf(recording)[table];
  for (const [row, at] of seconds.entries()) {
    const [id = -1, index = 0] = [subject[row], state[row]];
    // A state that changed and returned within the warm-up leaves a row with the initial state.
    if (at === startSeconds && index === 0) continue;
    if (table === "nodes" && changes.nodes.states[index]?.ready === "absent") continue;
    const isPlaced = table === "pods" && changes.pods.states[index]?.phase !== "pending";
    const name = table === "nodes" ? nodes.name[id] : table === "pods" ? pods.name[id] : id;
    yield { at, what: JSON.stringify([name, states[index], isPlaced && nodes.name[pods.node[id] ?? -1]]) };
  }
}
