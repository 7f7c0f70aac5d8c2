/** What the charts draw, as plain data. Numbers are in the unit of their metric, as in the CSV files. */
import type { RankedDifference } from "../../base/metrics/ranking.ts";
import type { RunValue } from "../../base/metrics/replication.ts";
import type { Health } from "./report.ts";

export interface Chart {
  readonly title: string;
  /** A sentence that says how to read the chart. */
  readonly note: string;
}

export interface Quantity {
  /** A unit of the metric table, such as `share` or `s`. */
  readonly unit: string;
  /** The currency symbol of a cost. */
  readonly currency?: string | undefined;
}

/** One metric over several runs. */
export interface Estimate {
  /** Null if there is no run, or if a run ended before the value could be measured or waited for the repair. */
  readonly mean: number | null;
  /** The 95 % confidence interval of the mean, limited to the values that the metric can have. */
  readonly interval: readonly [low: number, high: number] | null;
  /** The number of runs with a value, including the censored ones. It is 0 for a value that was not simulated. */
  readonly runCount: number;
  /** Set if the worst run had a sampled placement, and is therefore not part of the mean. */
  readonly isWorstChosen?: true;
  readonly censored: number;
  readonly untilRepair?: number;
  /** Set if some values are infinite, with their number and their text. `runs` lacks them, because no axis has a place for them. */
  readonly infinite?: { readonly count: number; readonly text: string };
  /** The worst run comes first. Of many runs, only evenly spaced ranks remain, including the worst and the best. */
  readonly runs: readonly RunValue[];
}

/** An objective's limit, or another value that is drawn as a line across the chart. */
export interface Limit {
  readonly value: number;
  readonly label: string;
  /** The side of the line that is shaded, because values there are not acceptable or not possible. */
  readonly excludes: "above" | "below";
}

export interface RankedChartData extends Chart, Quantity {
  /** What a row is, such as "policy". */
  readonly rowTitle: string;
  /** The name of the row that the differences refer to. */
  readonly baseline?: string | undefined;
  readonly rows: readonly RankedChartRow[];
  readonly limit?: Limit | undefined;
}

export interface RankedChartRow {
  readonly name: string;
  readonly estimate: Estimate;
  /** A lower bound of the mean, if a run is censored. */
  readonly meanAtLeast?: number | undefined;
  readonly difference?: RankedDifference | null;
  /** Draws the row in the accent colour. In a ranking, it marks the rows before the first that is shown to be behind. */
  readonly isLeading: boolean;
}

/** A metric against a parameter. */
export interface ResponseChartData extends Chart, Quantity {
  readonly xTitle: string;
  /** If it is given, a point's `x` is an index into it. Otherwise `x` is a whole number on a linear axis. */
  readonly categories?: readonly string[] | undefined;
  readonly lines: readonly ResponseLine[];
  /** If true, each value holds for the whole width of its category, and the lines have no dots. */
  readonly hasSteps?: boolean;
  /** Further values that the axis covers, so that several charts of one metric have the same scale. */
  readonly covers?: readonly number[];
  readonly limit?: Limit | undefined;
  /** What the health of a point means, for the legend and the tooltips. */
  readonly states?: Readonly<Partial<Record<Health, string>>>;
}

export interface ResponseLine {
  readonly name: string;
  /** Whether the points are joined. */
  readonly isJoined: boolean;
  readonly points: readonly ResponsePoint[];
}

export interface ResponsePoint {
  readonly x: number;
  readonly estimate: Estimate;
  readonly health?: Health;
  /** A word that is written next to the point, such as "today". */
  readonly label?: string | undefined;
  /** Further lines for the tooltip. */
  readonly details?: readonly string[];
}

/** How a value compares with its baseline. `changed` is for a metric that is neither good nor bad. */
export type ComparisonOutcome = "better" | "worse" | "changed" | "same" | "unclear";

/** The effect of changing one parameter at a time. */
export interface TornadoChartData extends Chart, Quantity {
  /** The largest effect comes first. */
  readonly groups: readonly { readonly name: string; readonly bars: readonly TornadoBar[] }[];
}

export interface TornadoBar {
  readonly from: string;
  readonly to: string;
  /** Null if a run on either side ended before the value could be measured. */
  readonly difference: RankedDifference | null;
  readonly outcome: ComparisonOutcome;
}

export interface HeatMapData extends Chart {
  readonly rowTitle: string;
  readonly columns: readonly string[];
  readonly rows: readonly HeatRow[];
  /** What the health of a cell means, for the legend and the tooltips. */
  readonly states?: Readonly<Partial<Record<Health, string>>>;
}

export interface HeatRow {
  readonly name: string;
  /** A second, smaller line below the name. */
  readonly note?: string;
  /** A sentence for the tooltip of the name. */
  readonly detail?: string;
  readonly cells: readonly (HeatCell | null)[];
}

/** A cell is coloured by its health, or else by its level. With neither, it is plain text. */
export interface HeatCell {
  readonly text: string;
  /** Smaller text below `text`. It is broken into two lines at its first semicolon. */
  readonly note?: string | undefined;
  /** The number behind `text`, for the CSV file. */
  readonly value?: number | null;
  readonly health?: Health;
  /** From 0 for the lightest colour to 1 for the darkest. */
  readonly level?: number;
  /** Further lines for the tooltip. */
  readonly details?: readonly string[];
}

/** Two variants side by side, such as a scenario without and with a change. */
export interface DifferenceData extends Chart {
  readonly before: string;
  readonly after: string;
  readonly rows: readonly DifferenceRow[];
}

export interface DifferenceRow extends Quantity {
  readonly label: string;
  readonly before: Estimate;
  readonly after: Estimate;
  /** Over the replications that have a value on both sides. Null if there is none, or one is censored. */
  readonly difference: RankedDifference | null;
  readonly outcome: ComparisonOutcome;
  /** The outcome in words, such as "better" or "no clear difference". */
  readonly outcomeText: string;
}

/** How long pods or jobs waited. The reader chooses one of the groups. */
export interface DistributionChartData extends Chart {
  readonly groups: readonly DistributionGroup[];
}

export interface DistributionGroup {
  readonly name: string;
  /** What waited, such as "job". */
  readonly noun: string;
  readonly curves: readonly DistributionCurve[];
}

export interface DistributionCurve {
  readonly name: string;
  /** The number of waits, including the `censored` ones, which did not end with a start. */
  readonly count: number;
  readonly censored: number;
  /** How many had started after each wait, in ascending order. The first step is at one second. */
  readonly steps: readonly { readonly seconds: number; readonly started: number }[];
}

/** Candidates by two metrics. */
export interface TradeOffChartData extends Chart {
  readonly x: TradeOffAxis;
  readonly y: TradeOffAxis;
  /** `series` gives a point the same colour in charts that have different points. The default is its index. */
  readonly points: readonly {
    readonly name: string;
    readonly x: Estimate;
    readonly y: Estimate;
    readonly series?: number;
  }[];
}

export interface TradeOffAxis extends Quantity {
  readonly title: string;
  /** Such as "lower is better", or "". */
  readonly hint: string;
}

/** When and where each job ran under each policy. */
export interface GanttChartData extends Chart {
  readonly ownerTitle: "user" | "namespace";
  /** The one that used the most CPU time comes first. */
  readonly owners: readonly string[];
  readonly nodes: readonly string[];
  readonly schedules: readonly {
    readonly policy: string;
    readonly jobs: readonly GanttJob[];
    /** A failure that is never repaired ends where it starts. */
    readonly failures: readonly (readonly [name: string, from: number, to: number])[];
  }[];
  /** Set if the jobs that were submitted after this time are left out. */
  readonly cutSeconds?: number;
}

/**
 * A tuple keeps the report small. Times are in seconds, and `state` is empty for a job that succeeded. An attempt's
 * nodes are triples of a first index, a count and the fraction of each node's CPU that the job has.
 */
export type GanttJob = readonly [
  name: string,
  owner: number,
  cpuCores: number,
  submitted: number,
  elapsed: number,
  state: "" | "waiting" | "running" | "failed",
  ...attempts: (readonly [afterSubmission: number, length: number, killed: 0 | 1, ...nodes: number[]])[],
];

/** Any chart, for the pages that are mostly a list of charts. */
export type AnyChart =
  | ({ readonly type: "ranked" } & RankedChartData)
  | ({ readonly type: "response" } & ResponseChartData)
  | ({ readonly type: "distribution" } & DistributionChartData)
  | ({ readonly type: "gantt" } & GanttChartData)
  | ({ readonly type: "tradeOff" } & TradeOffChartData)
  | ({ readonly type: "tornado" } & TornadoChartData)
  | ({ readonly type: "heatMap" } & HeatMapData)
  | ({ readonly type: "difference" } & DifferenceData);
