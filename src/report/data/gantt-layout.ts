/**
 * Lays out the Gantt chart in the browser. A node's row stands for all its CPU. A job takes its fraction of the row
 * from the gaps that are free when it starts, so it may be drawn in several pieces.
 */
import type { GanttChartData, GanttJob } from "./chart-types.ts";

/** `top` and `bottom` are in nodes: node 3 reaches from 3 to 4. */
export interface GanttBar {
  readonly job: GanttJob;
  readonly from: number;
  readonly to: number;
  readonly isKilled: boolean;
  readonly top: number;
  bottom: number;
}

export interface GanttPanel {
  readonly policy: string;
  readonly bars: readonly GanttBar[];
  readonly failures: GanttChartData["schedules"][number]["failures"];
  /** The number of waiting jobs from each time on, in the order of time. */
  readonly waiting: readonly (readonly [seconds: number, count: number])[];
}

/** Fractions have six significant digits, so those of a full node add up to 1 only within this error. */
const ROUNDING = 1e-5;

/** `lanes` is how often the smallest job fits on its node. */
export function ganttLayout({ schedules }: GanttChartData): { panels: GanttPanel[]; lanes: number } {
  let lanes = 1;
  const panels = schedules.map(({ policy, jobs, failures }) => {
    const bars: GanttBar[] = [];
    const rows: Piece[][] = [];
    for (const { nodes, ...attempt } of jobs.flatMap(attemptsOf).sort((a, b) => a.from - b.from)) {
      for (const [node, fraction] of nodes) {
        lanes = Math.max(lanes, 1 / fraction);
        const row = stillRunning(rows[node] ?? [], attempt.from, fraction);
        rows[node] = row;
        for (const piece of fillGaps(row, fraction, attempt.to)) {
          const [top, bottom, last] = [node + piece.top, node + piece.bottom, bars.at(-1)];
          if (last?.job === attempt.job && last.from === attempt.from && last.bottom === top)
            last.bottom = bottom;
          else bars.push({ ...attempt, top, bottom });
        }
      }
    }
    return { policy, bars, failures, waiting: waitingOf(jobs) };
  });
  return { panels, lanes };
}

export function attemptsOf(job: GanttJob) {
  const [, , , submitted, , , ...attempts] = job;
  return attempts.map(([after, length, killed, ...ranges]) => {
    const nodes: [node: number, fraction: number][] = [];
    for (let at = 0; at < ranges.length; at += 3) {
      const [first = 0, count = 0, fraction = 0] = ranges.slice(at, at + 3);
      for (let nth = 0; nth < count; nth++) nodes.push([first + nth, fraction]);
    }
    const from = sum(submitted, after);
    return { job, from, to: sum(from, length), isKilled: killed === 1, nodes };
  });
}

/** Rounds to milliseconds, so that equal times compare as equal. */
function sum(seconds: number, more: number): number {
  return Math.round(1000 * (seconds + more)) / 1000;
}

/** A part of a node's row, which reaches from 0 to 1. A row lists its pieces from the top. */
type Piece = Pick<GanttBar, "top" | "bottom" | "to">;

/**
 * An attempt ends with its last pod, so it may already have left this node. If the `needed` fraction is not free,
 * the pieces that end next therefore count as ended.
 */
function stillRunning(row: readonly Piece[], now: number, needed: number): Piece[] {
  const running: Piece[] = [];
  let used = 0;
  for (const piece of row) {
    if (piece.to <= now) continue;
    running.push(piece);
    used += piece.bottom - piece.top;
  }
  if (used + needed <= 1 + ROUNDING) return running;
  return stillRunning(
    running,
    running.reduce((next, { to }) => Math.min(next, to), Infinity),
    needed,
  );
}

/** Inserts the new pieces into `row`, and returns them. */
function fillGaps(row: Piece[], fraction: number, to: number): Piece[] {
  const added: Piece[] = [];
  const negligible = fraction * ROUNDING;
  for (let at = 0, left = fraction; at <= row.length && left > negligible; at++) {
    const top = at === 0 ? 0 : (row[at - 1]?.bottom ?? 0);
    const bottom = Math.min(row[at]?.top ?? 1, top + left);
    if (bottom - top <= negligible) continue;
    const piece = { top, bottom, to };
    row.splice(at++, 0, piece);
    added.push(piece);
    left -= bottom - top;
  }
  return added;
}

/** A job waits from its submission to its end, except during its attempts. */
function waitingOf(jobs: readonly GanttJob[]): GanttPanel["waiting"] {
  const changes = new Map<number, number>();
  const add = (from: number, to: number, change: number): void => {
    changes.set(from, (changes.get(from) ?? 0) + change);
    changes.set(to, (changes.get(to) ?? 0) - change);
  };
  for (const job of jobs) {
    const [, , , submitted, elapsed] = job;
    add(submitted, sum(submitted, elapsed), 1);
    for (const { from, to } of attemptsOf(job)) add(from, to, -1);
  }
  let count = 0;
  return [...changes]
    .sort(([a], [b]) => a - b)
    .map(([seconds, change]) => {
      count += change;
      return [seconds, count];
    });
}
