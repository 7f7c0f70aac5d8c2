/** Builds the data of the timeline from the runs of a scenario. */

import type { SeriesTable } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { failureOfRun } from "../../experiments/statistics/failure-runs.ts";
import { chosenColumns, columnTitle, withCost } from "./timeline-columns.ts";
import { bandOf, downsampled, lineOf } from "./timeline-lines.ts";
import { runTimelineOf, type TimelineRun } from "./timeline-run.ts";
import type { Line, RunGroup, RunId, Series, TimelineData, TimeRange } from "./timeline-types.ts";

export interface TimelineInput {
  readonly name: string;
  readonly warmUpUs: Micros;
  readonly horizonUs: Micros;
  readonly runs: readonly TimelineRun[];
  /** The run whose lanes and marks are shown. The default is the first. */
  readonly shown?: RunId | undefined;
  /** Further runs that the reader can choose, and that therefore keep their own lines. */
  readonly replayed?: readonly RunId[];
  /** Runs of the challenge. Each has a line, but is no random sample, and so no part of a median or a band. */
  readonly trials?: readonly TimelineRun[];
  /** The column of timeseries.csv to open with. The default is the success rate of the most harmed Service. */
  readonly firstSeries?: string | undefined;
  /** The hourly price of one node, by the name of its pool. With it, the timeline offers the cost as a series. */
  readonly prices?: Readonly<Record<string, number>> | undefined;
  /** The failures that take turns in the runs. */
  readonly separateFailures?: readonly string[] | undefined;
}

/** The most runs of one policy that are kept as single lines, apart from the shown run. The band covers all. */
const SINGLE_RUNS_MAX = 20;
/** The entries of all lines together. They take about 2 MB in the page. */
const ENTRIES_MAX = 150_000;
/** Each line may keep this many entries, however many lines there are. */
const LINE_ENTRIES_MIN = 120;

export function timelineOf(input: TimelineInput): TimelineData {
  const {
    name,
    warmUpUs,
    horizonUs,
    runs,
    prices = {},
    replayed = [],
    trials = [],
    separateFailures = [],
  } = input;
  const extent = { from: 0, to: horizonUs / SECOND };
  const shown =
    runs.find((run) => run.policy === input.shown?.policy && run.replication === input.shown.replication) ??
    runs[0];
  const ofRun = shown === undefined ? { lanes: [], marks: [] } : runTimelineOf(shown, extent);
  const tables = [...runs, ...trials].flatMap((run) =>
    run.series === undefined
      ? []
      : { run, table: withCost(run.series, prices), isTrial: trials.includes(run) },
  );
  const { columns, omitted } = chosenColumns(
    tables.map(({ table }) => table),
    warmUpUs,
    input.firstSeries,
  );
  const isKept = (run: RunId): boolean =>
    run === shown || replayed.some((one) => one.policy === run.policy && one.replication === run.replication);
  const series = columns.map((column) => seriesOf(column, tables, separateFailures, isKept));
  return {
    name,
    extent,
    warmUpSeconds: warmUpUs / SECOND,
    series: withinBudget(series, ofRun.focus),
    ...(omitted > 0 ? { omittedSeries: omitted } : {}),
    ...ofRun,
  };
}

function seriesOf(
  column: string,
  tables: readonly { readonly run: RunId; readonly table: SeriesTable; readonly isTrial: boolean }[],
  separateFailures: readonly string[],
  isKept: (run: RunId) => boolean,
): Series {
  const measured = tables.filter(({ table }) => table.columns.includes(column));
  const alike = [
    ...Map.groupBy(measured, ({ run }) => failureOfRun(run.replication, separateFailures)),
  ].flatMap(([failure, all]) =>
    [...Map.groupBy(all, ({ run }) => run.policy)].map(([policy, own]) => ({ failure, policy, own })),
  );
  const groups = alike.map(({ failure, policy, own }): RunGroup => {
    const samples = own.map(({ table }) => {
      const index = table.columns.indexOf(column);
      return table.rows.map((row) => row[index] ?? 0);
    });
    const ownSamples = samples.filter((_, index) => !own[index]?.isTrial);
    return {
      policy,
      ...(failure !== undefined && { failure }),
      runCount: ownSamples.length,
      runs: own.flatMap(({ run }, index) =>
        index < SINGLE_RUNS_MAX || isKept(run)
          ? { replication: run.replication, line: lineOf(samples[index] ?? []) }
          : [],
      ),
      ...(ownSamples.length > 1 ? { band: bandOf(ownSamples) } : {}),
    };
  });
  return { ...columnTitle(column), stepSeconds: (measured[0]?.table.intervalUs ?? SECOND) / SECOND, groups };
}

/** Downsamples the longest lines until all fit into the page. The series that opens the timeline keeps more. */
function withinBudget(series: readonly Series[], focus: TimeRange | undefined): Series[] {
  const [first, others] = [series.slice(0, 1), series.slice(1)];
  const firstMax = lineEntriesMax(first, ENTRIES_MAX / 3);
  const othersMax = lineEntriesMax(others, (2 * ENTRIES_MAX) / 3);
  return series.map((one, index) => {
    const detail = focus && { from: focus.from / one.stepSeconds, to: focus.to / one.stepSeconds };
    const reduce = (line: Line): Line => downsampled(line, index === 0 ? firstMax : othersMax, detail);
    const groups = one.groups.map(({ band, runs, ...group }) => ({
      ...group,
      runs: runs.map(({ replication, line }) => ({ replication, line: reduce(line) })),
      ...(band && { band: { min: reduce(band.min), median: reduce(band.median), max: reduce(band.max) } }),
    }));
    return { ...one, groups };
  });
}

/** Returns the largest length to which lines can be cut so that they have at most `budget` entries in all. */
function lineEntriesMax(series: readonly Series[], budget: number): number {
  const lengths = series
    .flatMap(({ groups }) => groups)
    .flatMap(({ runs, band }) => [...runs.map(({ line }) => line), ...Object.values(band ?? {})])
    .map(({ starts }) => starts.length)
    .sort((a, b) => a - b);
  let left = budget;
  for (const [index, length] of lengths.entries()) {
    const even = Math.floor(left / (lengths.length - index));
    if (length > even) return Math.max(LINE_ENTRIES_MIN, even);
    left -= length;
  }
  return budget;
}
