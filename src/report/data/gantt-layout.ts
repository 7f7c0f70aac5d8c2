/**
 * Lays out the Gantt chart in the browser. Jobs can share a node, so each node is divided into lanes of equal CPU,
 * and a job takes the first lanes that are free when it starts.
 */
import type { GanttChartData, GanttJob } from "./chart-types.js";

/** `top` and `bottom` are in nodes: node 3 reaches from 3 to 4. */
export interface GanttBar {
  readonly job: GanttJob;
  readonly from: number;
  readonly to: number;
  readonly top: number;
  bottom: number;
}

export interface GanttPanel {
  readonly policy: string;
  readonly bars: readonly GanttBar[];
  /** The number of waiting jobs from each time on, in the order of time. */
  readonly waiting: readonly (readonly [seconds: number, count: number])[];
}

/** The largest job on a node takes at most this many lanes. */
const JOB_LANES_MAX = 128;

export function ganttLayout({ schedules }: GanttChartData): { panels: GanttPanel[]; lanes: number } {
  const attempts = schedules.map(({ jobs }) => jobs.flatMap(attemptsOf).sort((a, b) => a.from - b.from));
  const sizes = [...new Set(attempts.flat().map(({ cpu }) => cpu))].filter(Boolean).sort((a, b) => a - b);
  const laneCpu = Math.max(sizes[0] ?? 1, (sizes.at(-1) ?? 0) / JOB_LANES_MAX);
  const placed = attempts.map((own) => withLanes(own, laneCpu));
  const lanes = placed.flat().reduce((most, { first, count }) => Math.max(most, first + count), 1);
  const panels = schedules.map(({ policy, jobs }, index) => {
    const bars: GanttBar[] = [];
    for (const { attempt, node, first, count } of placed[index] ?? []) {
      const { job, from, to } = attempt;
      const [top, bottom, last] = [node + first / lanes, node + (first + count) / lanes, bars.at(-1)];
      if (last?.job === job && last.from === from && last.bottom === top) last.bottom = bottom;
      else bars.push({ job, from, to, top, bottom });
    }
    return { policy, bars, waiting: waitingOf(jobs) };
  });
  return { panels, lanes };
}

type Attempt = ReturnType<typeof attemptsOf>[number];

export function attemptsOf(job: GanttJob) {
  const [, , cpuCores, submitted, , , ...attempts] = job;
  return attempts.map(([after, length, ...ranges]) => {
    const nodes: number[] = [];
    for (let at = 0; at < ranges.length; at += 2)
      for (let nth = 0; nth < (ranges[at + 1] ?? 0); nth++) nodes.push((ranges[at] ?? 0) + nth);
    const from = sum(submitted, after);
    return { job, from, to: sum(from, length), nodes, cpu: cpuCores / nodes.length };
  });
}

/** Rounds to milliseconds, so that equal times compare as equal. */
function sum(seconds: number, more: number): number {
  return Math.round(1000 * (seconds + more)) / 1000;
}

function withLanes(attempts: readonly Attempt[], laneCpu: number) {
  const busyUntil: number[][] = [];
  const pieces: { attempt: Attempt; node: number; first: number; count: number }[] = [];
  for (const attempt of attempts) {
    for (const node of attempt.nodes) {
      busyUntil[node] ??= [];
      const lanes = busyUntil[node];
      for (let lane = 0, needed = Math.max(1, Math.round(attempt.cpu / laneCpu)); needed > 0; lane++) {
        if ((lanes[lane] ?? 0) > attempt.from) continue;
        lanes[lane] = attempt.to;
        needed--;
        const last = pieces.at(-1);
        if (last?.attempt === attempt && last.node === node && last.first + last.count === lane) last.count++;
        else pieces.push({ attempt, node, first: lane, count: 1 });
      }
    }
  }
  return pieces;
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
