/** Divides the timeline's picture into its rows. All values are in pixels. */
import type { Lane, TimeRange } from "../../data/timeline-types.ts";
import { clamp, type TimeScale } from "./axis.ts";
import { labelWidth } from "./labels.ts";

export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly scale: TimeScale;
  /** On a narrow screen, each lane has its label above it instead of beside it. */
  readonly isNarrow: boolean;
  readonly chartTop: number;
  readonly chartBottom: number;
  /** The top of the first lane's segments, and the distance to the next lane. */
  readonly lanesTop: number;
  readonly lanePitch: number;
  /** The strip from here to the bottom has the times, and dragging on it moves the cursor. */
  readonly axisTop: number;
}

export const SEGMENT_HEIGHT = 18;
/** The row of the failures' names and the event marks. */
export const MARKS_HEIGHT = 22;
const AXIS_HEIGHT = 22;
const NARROW_WIDTH = 620;
/** The chart gives up height to the lanes, so that the timeline fits below the topology on one screen. */
const ROWS_HEIGHT = 156;
const CHART_HEIGHT_MIN = 60;

export function layoutOf(width: number, range: TimeRange, hasChart: boolean, lanes: readonly Lane[]): Layout {
  const isNarrow = width < NARROW_WIDTH;
  const longestLabel = lanes.reduce((max, { label }) => Math.max(max, labelWidth(label)), 0);
  const labelsWidth = clamp(Math.ceil(longestLabel) + 12, hasChart ? 176 : 80, 230);
  const left = isNarrow ? (hasChart ? 44 : 2) : labelsWidth;
  const lanePitch = SEGMENT_HEIGHT + (isNarrow ? 19 : 3);
  const chartHeight = isNarrow
    ? 110
    : Math.max(CHART_HEIGHT_MIN, ROWS_HEIGHT - lanes.length * lanePitch - 10);
  const chartTop = MARKS_HEIGHT + 4;
  const chartBottom = hasChart ? chartTop + chartHeight : chartTop - 10;
  const axisTop = chartBottom + 10 + lanes.length * lanePitch;
  return {
    width,
    height: axisTop + AXIS_HEIGHT,
    scale: { ...range, left, right: Math.max(left + 1, width - 4) },
    isNarrow,
    chartTop,
    chartBottom,
    lanesTop: chartBottom + 10 + (isNarrow ? 16 : 0),
    lanePitch,
    axisTop,
  };
}
