/**
 * Infers when the recorded node lifecycle controller started its monitor passes from the times at which nodes
 * became Unknown.
 */
import type { Recording } from "./recording.js";

type Timeline = Pick<Recording, "timeline" | "endMs">;

export interface PassSchedule {
  /**
   * The start of every pass in ascending order. Passes that marked no node are interpolated or extrapolated.
   */
  readonly startsMs: readonly number[];
  /** The number of passes that were observed marking nodes. */
  readonly seen: number;
}

/**
 * The delay from the start of a pass until the watching client sees an Unknown node: one request and one
 * watch event.
 */
const OBSERVATION_DELAY_MS = 15;
/** Nodes that become Unknown within this fraction of a period belong to the same pass. */
const SAME_PASS = 0.6;
/** The duration of an idle pass per node, taken from the recordings with 100 nodes. */
export const IDLE_PER_NODE_MS = 0.1;
/** The recorded idle passes are longer by about this much. */
const DRIFT_MS = 5;
/** A simulated pass is aligned with a recorded one only if they are within this fraction of a period. */
const MAX_SHIFT = 0.4;

/**
 * Passes are separated by `periodMs` plus their own duration, so a whole number of passes lies between two
 * observed ones. The time spent marking delays the next pass, and the remaining time is divided equally.
 */
export function inferPassSchedule(recording: Timeline, periodMs: number, nodes: number): PassSchedule {
  const seen = markingPasses(recording, periodMs);
  const lengthMs = periodMs + IDLE_PER_NODE_MS * nodes;
  const startsMs: number[] = [];
  for (let at = (seen[0]?.startMs ?? 0) - lengthMs; at > 0; at -= lengthMs) startsMs.unshift(at);
  seen.forEach(({ startMs, markingMs }, i) => {
    startsMs.push(startMs);
    const next = seen[i + 1]?.startMs;
    const toNext = (next ?? recording.endMs) - startMs;
    const passes = Math.max(1, Math.round((toNext - markingMs) / (lengthMs + DRIFT_MS)));
    // No pass can be shorter than an idle one.
    const marking = Math.max(0, Math.min(markingMs, toNext - passes * lengthMs));
    const idleFrom = startMs + marking;
    const step = next === undefined ? lengthMs : (toNext - marking) / passes;
    for (let pass = 1; pass < passes; pass++) startsMs.push(idleFrom + pass * step);
  });
  return { startsMs, seen: seen.length };
}

/** Returns the start of the recorded pass nearest to `naturalMs`, or `naturalMs` itself if none is close. */
export function alignedStartMs(schedule: PassSchedule, naturalMs: number, periodMs: number): number {
  let nearest = Number.POSITIVE_INFINITY;
  for (const at of schedule.startsMs) {
    if (Math.abs(at - naturalMs) < Math.abs(nearest - naturalMs)) nearest = at;
  }
  return Math.abs(nearest - naturalMs) <= MAX_SHIFT * periodMs ? nearest : naturalMs;
}

/** Returns the passes that marked a node, with their start and the time until the last pod was marked. */
function markingPasses(recording: Timeline, periodMs: number): { startMs: number; markingMs: number }[] {
  const passes: { startMs: number; markingMs: number }[] = [];
  for (const { ms, kind, what } of recording.timeline) {
    const last = passes.at(-1);
    const within = last !== undefined && ms - last.startMs <= SAME_PASS * periodMs;
    if (kind === "node" && what === "Ready=Unknown" && !within) {
      passes.push({ startMs: ms - OBSERVATION_DELAY_MS, markingMs: 0 });
    } else if (within && kind === "pod" && what === "notready") {
      last.markingMs = ms - last.startMs;
    }
  }
  return passes;
}
