/** Reads a rate over time from the export of a Grafana panel or from a response of the Prometheus query API. */
import { Field } from "./field.ts";
import type { Problems } from "./problems.ts";
import { isTimeTable, readTimeTable, type TimeTable } from "./time-table.ts";
import { readYaml } from "./yaml-reader.ts";

export interface RateSample {
  /** The time since the first sample. */
  readonly seconds: number;
  readonly rate: number;
}

/** Returns undefined if the text is in neither format. A gap in the series is left out. */
export function readRateSeries(text: string, file: string, problems: Problems): RateSample[] | undefined {
  const isJson = text.trimStart().startsWith("{");
  if (!isJson && !isTimeTable(text)) return undefined;
  const table = isJson ? readRangeQuery(text, file, problems) : readTimeTable(text, file, problems);
  if (table === undefined) return [];
  const [column, ...others] = table.columns;
  if (column === undefined || others.length > 0) {
    const message = `expected one series of requests per second, found ${table.columns.length}; wrap the query in sum()`;
    problems.addFileError(file, message);
    return [];
  }
  return column.values.flatMap((rate, row) =>
    rate === undefined ? [] : [{ seconds: table.seconds[row] ?? 0, rate }],
  );
}

function readRangeQuery(text: string, file: string, problems: Problems): TimeTable | undefined {
  const [document] = readYaml(text, file, problems);
  if (document === undefined) return undefined;
  const series = Field.root(document, problems)
    .in("data", "result")
    .list()
    .map((result) => {
      const values = result.at("values");
      if (!values.present) values.reportMissing("the samples of a range query (/api/v1/query_range)");
      return values.list().map((point) => point.list().map(({ value }) => Number(value)));
    });
  const times = (series[0] ?? []).map(([time = 0]) => time);
  return {
    seconds: times.map((time) => time - (times[0] ?? 0)),
    columns: series.map((points) => ({
      name: "",
      values: points.map(([, rate = Number.NaN]) => (Number.isFinite(rate) && rate >= 0 ? rate : undefined)),
    })),
  };
}
