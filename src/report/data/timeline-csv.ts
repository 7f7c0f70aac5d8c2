/** Exports what the timeline shows as CSV. */
import { csvText } from "./csv.ts";
import { entryAt } from "./timeline-lines.ts";
import type { Lane, Line, Mark, Series, TimeRange } from "./timeline-types.ts";

/**
 * Returns the rows of timeseries.csv for one column, for the intervals that overlap `range`. A downsampled run
 * has only the rows that the page holds.
 */
export function seriesCsv({ id, stepSeconds, groups }: Series, range: TimeRange): string {
  const [first, end] = [Math.floor(range.from / stepSeconds), Math.ceil(range.to / stepSeconds)];
  const rows = groups.flatMap(({ policy, runs }) =>
    runs.flatMap(({ replication, line }) =>
      knownIntervals(line, first, end).map((interval) => [
        policy,
        replication,
        microsecondExact(interval * stepSeconds),
        line.values[entryAt(line, interval)] ?? "",
      ]),
    ),
  );
  return csvText([["policy", "replication", "timeSeconds", id], ...rows]);
}

/** Returns the segments of the lanes and the marks that overlap `range`. A mark has no end. */
export function lanesCsv(lanes: readonly Lane[], marks: readonly Mark[], range: TimeRange): string {
  const segmentRows = lanes.flatMap(({ label, segments }) =>
    segments
      .filter(({ from, to }) => to > range.from && from < range.to)
      .map(({ from, to, text, detail }) => [
        label,
        microsecondExact(from),
        microsecondExact(to),
        text,
        detail ?? "",
      ]),
  );
  const markRows = marks
    .filter(({ at }) => at >= range.from && at <= range.to)
    .map(({ at, kind, text }) => [kind, microsecondExact(at), "", text, ""]);
  return csvText([["lane", "fromSeconds", "toSeconds", "text", "detail"], ...segmentRows, ...markRows]);
}

function knownIntervals({ starts, isDownsampled }: Line, first: number, end: number): number[] {
  return isDownsampled
    ? starts.filter((interval) => interval >= first && interval < end)
    : Array.from({ length: end - first }, (_, index) => first + index);
}

function microsecondExact(seconds: number): number {
  return Number(seconds.toFixed(6));
}
