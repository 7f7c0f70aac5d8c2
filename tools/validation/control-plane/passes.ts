/**
 * The node lifecycle controller checks the health of all nodes once per --node-monitor-period, and one such
 * check is called a pass. A recording does not show when the passes started, so this module infers that from
 * the times at which nodes became Ready=Unknown.
 */
import type { Recording } from "./recording.ts";

type Timeline = Pick<Recording, "timeline" | "endMs">;

export interface PassSchedule {
  /**
   * The start time of each node health check (pass), in ascending order. The times of passes that marked no
   * node Unknown are interpolated or extrapolated.
   */
  readonly startsMs: readonly number[];
  /** The number of node health checks that were observed directly, because they marked a node Unknown. */
  readonly seen: number;
}

/**
 * The delay from the start of a node health check until the recording client sees a node become Unknown. It
 * covers one API request and one watch event.
 */
const OBSERVATION_DELAY_MS = 15;
/**
 * Nodes that become Unknown within this fraction of the node monitor period are attributed to the same health
 * check.
 */
const SAME_PASS = 0.6;
/**
 * The time per node that a health check takes when no node has changed, measured in the recordings with 100
 * nodes.
 */
export const IDLE_PER_NODE_MS = 0.1;
/**
 * The recorded intervals between node health checks are about this much longer than the period and
 * `IDLE_PER_NODE_MS` explain.
 */
const DRIFT_MS = 5;
/**
 * A simulated node health check is moved to a recorded one only if they are at most this fraction of the node
 * monitor period apart.
 */
const MAX_SHIFT = 0.4;

/**
 * Infers the start time of every node health check (pass). A pass starts `periodMs` after the previous one
 * has finished, and only the passes that marked a node Unknown are visible. Between two visible passes, the
 * time that the first spent marking nodes and pods is subtracted, and the rest is divided into equal
 * intervals.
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
    // Limit the time attributed to marking nodes and pods, so that no interval between passes is shorter than
    // `lengthMs`.
    const marking = Math.max(0, Math.min(markingMs, toNext - passes * lengthMs));
    const idleFrom = startMs + marking;
    const step = next === undefined ? lengthMs : (toNext - marking) / passes;
    for (let pass = 1; pass < passes; pass++) startsMs.push(idleFrom + pass * step);
  });
  return { startsMs, seen: seen.length };
}

/**
 * Returns the start of the recorded node health check nearest to `naturalMs`, the time at which the
 * simulation would start one. Returns `naturalMs` if no recorded check is close.
 */
export function alignedStartMs(schedule: PassSchedule, naturalMs: number, periodMs: number): number {
  let nearest = Number.POSITIVE_INFINITY;
  for (const at of schedule.startsMs) {
    if (Math.abs(at - naturalMs) < Math.abs(nearest - naturalMs)) nearest = at;
  }
  return Math.abs(nearest - naturalMs) <= MAX_SHIFT * periodMs ? nearest : naturalMs;
}

/**
 * Returns the node health checks that marked a node Unknown. Each has its start time and the time that it
 * took until the last pod was marked NotReady. The pass that finds all zones down also removes the NoExecute
 * taints before it ends.
 */
function markingPasses(recording: Timeline, periodMs: number): { startMs: number; markingMs: number }[] {
  const passes: { startMs: number; markingMs: number }[] = [];
  for (const { ms, kind, what } of recording.timeline) {
    const last = passes.at(-1);
    const within = last !== undefined && ms - last.startMs <= SAME_PASS * periodMs;
    if (kind === "node" && what === "Ready=Unknown" && !within) {
      passes.push({ startMs: ms - OBSERVATION_DELAY_MS, markingMs: 0 });
    } else if (within && (kind === "pod" ? what === "notready" : what === "-unreachable:NoExecute")) {
      last.markingMs = ms - last.startMs;
    }
  }
  return passes;
}
