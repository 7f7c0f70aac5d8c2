/** Refuses an experiment whose results could not be held in memory, before its first run starts. */
import { getHeapStatistics } from "node:v8";
import { sumOf } from "../../base/units/lists.ts";
import type { Model } from "../../cluster/model/model.ts";
import { seriesRows } from "../../scenario/compile/size-limits.ts";
import { BadInput } from "../input/bad-input.ts";

const RUNS_MAX = 10_000_000;
/** The least heap that a row of timeseries.csv takes, as numbers and as text. */
const SERIES_ROW_BYTES = 400;

export function checkRunCount(file: string, runs: number): void {
  if (runs <= RUNS_MAX) return;
  throw new BadInput([
    `${file}: expected at most ${RUNS_MAX} runs, got ${runs}; use fewer replications or variants`,
  ]);
}

/** The time series of all runs of a scenario stay in memory until they are written. */
export function checkSeriesMemory(file: string, model: Model, runs: number): void {
  const heapBytes = getHeapStatistics().heap_size_limit;
  const [rows, rowsMax] = [
    Math.round(runs * meanSeriesRows(model)),
    Math.floor(heapBytes / SERIES_ROW_BYTES),
  ];
  if (rows <= rowsMax) return;
  throw new BadInput([
    `${file}: expected at most ${rowsMax} rows of timeseries.csv for a heap of ${Math.round(heapBytes / 2 ** 20)} MiB, got ${rows}; raise metrics.seriesInterval, shorten the horizon, use fewer replications, or set NODE_OPTIONS=--max-old-space-size=MIB`,
  ]);
}

/** The run of an added failure ends once it has settled, however long the file's own runs are. */
function meanSeriesRows(model: Model): number {
  const { earlyEnd, failures } = model;
  if (earlyEnd?.writtenUs === undefined) return seriesRows(model);
  const { fromUs, writtenUs } = earlyEnd;
  const turns = failures.filter(({ separateRuns }) => separateRuns);
  const rows = sumOf(turns, ({ isAdded }) =>
    seriesRows({ ...model, horizonUs: isAdded ? fromUs : writtenUs }),
  );
  return rows / turns.length;
}
