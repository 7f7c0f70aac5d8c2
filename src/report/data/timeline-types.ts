/** What the timeline draws, as plain data. All times are in seconds from the start of the run. */
import type { Health } from "./report.ts";

export interface TimeRange {
  readonly from: number;
  readonly to: number;
}

export interface TimelineData extends RunTimeline {
  /** The base name of exported files. */
  readonly name: string;
  /** The whole time axis. */
  readonly extent: TimeRange;
  /** The period before this time is shaded, because no metric includes it. */
  readonly warmUpSeconds: number;
  /** The series that the reader can choose from. The first one is shown at the start. */
  readonly series: readonly Series[];
  /** The number of series that were left out to keep the page small. */
  readonly omittedSeries?: number | undefined;
}

/** The parts of a timeline that belong to one run. */
export interface RunTimeline {
  /** The range on which the timeline opens. The default is everything after the warm-up. */
  readonly focus?: TimeRange | undefined;
  /** The time axis of a failure trial that ended before others. */
  readonly ownExtent?: TimeRange | undefined;
  readonly lanes: readonly Lane[];
  /** In order of time. "Next event" steps through them. */
  readonly marks: readonly Mark[];
}

/** One column of timeseries.csv, over all runs. */
export interface Series {
  /** The column's name, such as `availability/shop/cart`. */
  readonly id: string;
  /** The quantity, such as "Success rate". */
  readonly label: string;
  /** What it was measured for, such as "shop/cart", or "". */
  readonly subject: string;
  /** `service/NAMESPACE/NAME`, if the series is about a Service. */
  readonly service?: string | undefined;
  /** A unit of the metric table, such as `share` or `s`, or "" for a count. */
  readonly unit: string;
  /** The length of one interval of timeseries.csv. */
  readonly stepSeconds: number;
  readonly groups: readonly RunGroup[];
}

/** The runs of one policy and, if the failures take turns, of one failure. */
export interface RunGroup {
  readonly policy: string;
  readonly failure?: string;
  readonly runCount: number;
  /** The runs that can be drawn singly. If there are many runs, these are only some of them. */
  readonly runs: readonly { readonly replication: number; readonly line: Line }[];
  /** The statistics over all runs in each interval. Undefined if there is only one run. */
  readonly band?: { readonly min: Line; readonly median: Line; readonly max: Line } | undefined;
}

/**
 * A step function: `values[i]` holds from the start of interval `starts[i]` until the next entry. Every entry
 * is the exact value at its time, also after downsampling.
 */
export interface Line {
  readonly starts: readonly number[];
  readonly values: readonly number[];
  /** True if some changes were dropped. The lowest and the highest value of each period remain. */
  readonly isDownsampled?: true;
}

/** Identifies a run. */
export interface RunId {
  readonly policy: string;
  readonly replication: number;
}

/** Recovery stages that do the same job share a colour, in every chart. */
export type StageGroup = "repair" | "elect" | "detect" | "evict" | "schedule" | "start" | "route";

export interface Lane {
  readonly label: string;
  /** What the texts of the segments are about, if they do not say so themselves. */
  readonly subject?: string;
  /**
   * If set, the lane is shown only with the series of these Services. The empty name stands for every series
   * that is not about a Service.
   */
  readonly services?: readonly string[] | undefined;
  /** In order of time and without overlaps. There may be gaps. */
  readonly segments: readonly Segment[];
}

/** A state has a `health`, and a stage of a recovery has a `stage`. */
export interface Segment extends TimeRange {
  readonly text: string;
  readonly health?: Health | undefined;
  readonly stage?: StageGroup | undefined;
  /** Draws the segment in a solid colour, so that a leader stands out from its healthy followers. */
  readonly isSolid?: boolean | undefined;
  /** A longer explanation, which is shown on hover. */
  readonly detail?: string | undefined;
}

/** An event, or a group of events that happened at almost the same time. */
export interface Mark {
  /** The time of the group's last event, so that the state at this time includes them all. */
  readonly at: number;
  readonly text: string;
  /** Failures and repairs are labelled and drawn across all rows. */
  readonly kind: "failure" | "repair" | "event";
}
