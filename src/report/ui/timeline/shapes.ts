/** Turns lines and lanes into shapes. Their number depends on the width of the screen, and not on the data. */
import { entryAt, extremeEntries } from "../../data/timeline-lines.ts";
import type { Line, Segment, TimeRange } from "../../data/timeline-types.ts";
import { clamp, type TimeScale, xOf } from "./axis.ts";

export type Point = readonly [x: number, value: number];

/** The corners of a line within the visible range. Each pixel column keeps its lowest and highest value. */
export function cornersOf(line: Line, stepSeconds: number, scale: TimeScale): Point[] {
  const [first, last] = visibleEntries(line, stepSeconds, scale);
  if (last < 0) return [];
  const x = (interval: number): number => Math.max(scale.left, xOf(scale, interval * stepSeconds));
  const entries = extremeEntries(line, first, last, (interval) => Math.floor(x(interval)));
  return entries.flatMap((entry, index): Point[] => {
    const next = entries[index + 1];
    const value = line.values[entry] ?? 0;
    return [
      [x(line.starts[entry] ?? 0), value],
      [next === undefined ? scale.right : x(line.starts[next] ?? 0), value],
    ];
  });
}

function visibleEntries(line: Line, stepSeconds: number, { from, to }: TimeRange): [number, number] {
  return [Math.max(0, entryAt(line, from / stepSeconds)), entryAt(line, Math.ceil(to / stepSeconds) - 1)];
}

export function pathOf(points: readonly Point[], yOf: (value: number) => number): string {
  return points
    .map(([x, value], index) => `${index === 0 ? "M" : "L"}${x.toFixed(1)} ${yOf(value).toFixed(1)}`)
    .join("");
}

export interface Box {
  readonly x: number;
  readonly width: number;
  readonly segment: Segment;
}

/** A shorter segment is widened to this many pixels, so that a brief outage stays visible. */
const BOX_WIDTH_MIN = 3;
const SEVERITY = { ok: 0, unknown: 1, degraded: 2, down: 3 } as const;

/**
 * The visible segments of a lane, in the order in which to draw them. Of the short segments that fall on the same
 * pixels, only the most severe remains, and it is drawn on top of its neighbours.
 */
export function boxesOf(segments: readonly Segment[], scale: TimeScale): Box[] {
  const wide: Box[] = [];
  const narrow = new Map<number, Box>();
  const severity = ({ health }: Segment): number => SEVERITY[health ?? "unknown"];
  for (const segment of segments) {
    if (segment.to <= scale.from || segment.from >= scale.to) continue;
    const x = Math.max(scale.left, xOf(scale, segment.from));
    const width = Math.min(scale.right, xOf(scale, segment.to)) - x;
    if (width >= BOX_WIDTH_MIN) {
      wide.push({ x, width, segment });
      continue;
    }
    const slot = Math.floor(x / BOX_WIDTH_MIN);
    const other = narrow.get(slot);
    if (other === undefined || severity(segment) > severity(other.segment))
      narrow.set(slot, {
        x: clamp(x, scale.left, scale.right - BOX_WIDTH_MIN),
        width: BOX_WIDTH_MIN,
        segment,
      });
  }
  return [...wide, ...[...narrow.values()].sort((a, b) => severity(a.segment) - severity(b.segment))];
}
