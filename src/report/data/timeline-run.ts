/** Builds the lanes, the marks and the opening range of the timeline for one run. */
import { FAILURE_KINDS } from "../../base/failures/failure-kinds.ts";
import { CAUSES } from "../../base/metrics/conditions.ts";
import { type InjectedFailure, outageStartUs, type Replication } from "../../base/metrics/replication.ts";
import { SECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { textIn } from "../playback/clusters.ts";
import { causeLanes, conditionLanes } from "./timeline-conditions.ts";
import { recoveryLanes } from "./timeline-recovery.ts";
import type { Lane, Mark, RunTimeline, Segment, TimeRange } from "./timeline-types.ts";

export type TimelineRun = Pick<Replication, "policy" | "replication" | "failures"> &
  Partial<
    Pick<Replication, "series" | "unfelt" | "conditions" | "backends" | "causes" | "endUs" | "isSettled">
  >;

/** A shorter opening range would not show the state before and after the incident. */
const FOCUS_SECONDS_MIN = 40;

export function runTimelineOf(run: TimelineRun, whole: TimeRange): RunTimeline {
  const ownExtent =
    run.isSettled && run.endUs !== undefined ? { ...whole, to: run.endUs / SECOND } : undefined;
  const extent = ownExtent ?? whole;
  const injected = [...run.failures, ...(run.unfelt ?? [])];
  const lanes = [
    ...leaderlessLane(run, extent.to),
    ...recoveryLanes(run, extent.to),
    ...causeLanes(run.causes ?? []),
    ...conditionLanes(run.conditions ?? [], extent.to),
  ];
  const focus = focusOf(run, injected, extent);
  return {
    ...(focus && { focus }),
    ...(ownExtent && { ownExtent }),
    lanes,
    marks: failureMarks(injected).sort((a, b) => a.at - b.at),
  };
}

function failureMarks(injected: readonly InjectedFailure[]): Mark[] {
  const marksAt = (kind: Mark["kind"], timeOf: (failure: InjectedFailure) => number | null): Mark[] =>
    [...Map.groupBy(injected, timeOf)].flatMap(([atUs, failures]) => {
      if (atUs === null) return [];
      const names = listText([...new Set(failures.map(({ failure }) => failure))]);
      const kinds = listText([
        ...new Set(failures.map(({ kind, scope }) => (kind === "step" ? scope : FAILURE_KINDS[kind].label))),
      ]);
      return { at: atUs / SECOND, kind, text: kind === "failure" ? `${names} (${kinds})` : `${names} ends` };
    });
  return [
    ...marksAt("failure", ({ atUs }) => atUs),
    ...marksAt("repair", ({ atUs, endedUs }) => (endedUs === atUs ? null : endedUs)),
  ];
}

/**
 * The periods in which etcd had no leader. They are known even for a run without an event log. A replay knows more, and
 * its lane of the same label replaces this one.
 */
function leaderlessLane({ conditions = [] }: TimelineRun, endSeconds: number): Lane[] {
  const rows = conditions.filter(({ of, condition }) => of === "etcd" && condition === "noLeader");
  return Array.from(
    Map.groupBy(rows, ({ cluster }) => cluster),
    ([cluster, own]) => ({
      label: textIn("etcd", cluster),
      segments: own
        .map(
          ({ fromUs, untilUs, amount, cause }): Segment => ({
            from: fromUs / SECOND,
            to: untilUs === null ? endSeconds : untilUs / SECOND,
            text: amount > 1 ? `leader lost ${amount} times` : "no leader",
            health: amount > 1 ? "degraded" : "down",
            ...(cause !== null && { detail: CAUSES[cause] }),
          }),
        )
        .sort((a, b) => a.from - b.from),
    }),
  );
}

/**
 * The range from shortly before the first failure until the last recovery. If no user was affected, it ends
 * when the lost pods are replaced or the failures are repaired.
 */
function focusOf(
  { failures, conditions = [] }: TimelineRun,
  injected: readonly InjectedFailure[],
  extent: TimeRange,
): TimeRange | undefined {
  if (injected.length === 0) return undefined;
  const latest = (timesUs: readonly number[]): number => timesUs.reduce((a, b) => Math.max(a, b), 0) / SECOND;
  const start = injected.reduce((first, { atUs }) => Math.min(first, atUs), Infinity) / SECOND;
  const recovered = latest([
    ...failures.map((row) => (row.censored ? Infinity : row.rtoUs ? outageStartUs(row) + row.rtoUs : 0)),
    ...conditions.map(({ condition, untilUs, facts }) =>
      condition === "noLeader" && !facts?.isClusterLost ? (untilUs ?? Infinity) : 0,
    ),
  ]);
  const settled = latest([
    ...failures.map(({ atUs, capacity }) => (capacity?.fullUs ? atUs + capacity.fullUs : 0)),
    ...injected.map(({ endedUs }) => endedUs ?? 0),
  ]);
  const hasOutage = failures.some(({ rtoUs, censored }) => censored || (rtoUs ?? 0) > 0);
  const lastFailure = latest(injected.map(({ atUs }) => atUs));
  const end = Math.max(hasOutage ? recovered : Math.max(recovered, settled), lastFailure);
  // Nothing shows when the incident is over, so the range runs to the end.
  const until = end > start ? Math.min(end, extent.to) : extent.to;
  const length = Math.max(until - start, FOCUS_SECONDS_MIN);
  return {
    from: Math.max(extent.from, Math.floor(start - 0.12 * length)),
    to: Math.min(extent.to, Math.ceil(start + 1.25 * length)),
  };
}
