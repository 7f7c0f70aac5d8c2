/** The numbers behind each chart, as the rows of a CSV file. The first row is the header. */
import { present } from "../../base/assert.ts";
import type { RankedDifference } from "../../base/metrics/ranking.ts";
import { markedText } from "../comparison/marks.ts";
import type { ComparisonCell, ComparisonColumn, ComparisonTable } from "../comparison/types.ts";
import type {
  DifferenceData,
  DistributionGroup,
  Estimate,
  HeatMapData,
  RankedChartData,
  ResponseChartData,
  TornadoChartData,
  TradeOffChartData,
} from "./chart-types.ts";
import type { CsvCell } from "./csv.ts";

export type ChartTable = readonly (readonly CsvCell[])[];

const ESTIMATE_COLUMNS = ["runs", "censored", "mean", "ci95Low", "ci95High", "worst"];
const DIFFERENCE_COLUMNS = ["meanDifference", "halfWidth95", "significant"];

export function rankedTable({ rowTitle, unit, baseline, rows }: RankedChartData): ChartTable {
  const compared = (cells: readonly CsvCell[]): readonly CsvCell[] => (baseline === undefined ? [] : cells);
  return [
    [rowTitle, "unit", ...ESTIMATE_COLUMNS, ...compared(DIFFERENCE_COLUMNS)],
    ...rows.map(({ name, estimate, difference }) => [
      name,
      unit,
      ...estimateCells(estimate),
      ...compared(differenceCells(difference)),
    ]),
  ];
}

export function responseTable({ xTitle, unit, categories, lines, states }: ResponseChartData): ChartTable {
  return [
    ["series", xTitle, "unit", ...ESTIMATE_COLUMNS, "result", "details"],
    ...lines.flatMap(({ name, points }) =>
      points.map(({ x, estimate, health, details = [] }) => [
        name,
        categories?.[x] ?? x,
        unit,
        ...estimateCells(estimate),
        (health && states?.[health]) ?? null,
        details.join("; "),
      ]),
    ),
  ];
}

export function distributionTable({ curves }: DistributionGroup): ChartTable {
  return [
    ["policy", "waitAtMostSeconds", "started", "notStarted", "total"],
    ...curves.flatMap(({ name, steps, censored, count }) =>
      steps.map(({ seconds, started }) => [name, seconds, started, censored, count]),
    ),
  ];
}

export function tradeOffTable(data: TradeOffChartData): ChartTable {
  return [
    ["policy", "metric", "unit", ...ESTIMATE_COLUMNS],
    ...data.points.flatMap((point) =>
      (["x", "y"] as const).map((key) => [
        point.name,
        data[key].title,
        data[key].unit,
        ...estimateCells(point[key]),
      ]),
    ),
  ];
}

export function tornadoTable({ unit, groups }: TornadoChartData): ChartTable {
  return [
    ["parameter", "from", "to", "unit", ...DIFFERENCE_COLUMNS],
    ...groups.flatMap(({ name, bars }) =>
      bars.map(({ from, to, difference }) => [name, from, to, unit, ...differenceCells(difference)]),
    ),
  ];
}

export function heatMapTable({ rowTitle, columns, rows, states }: HeatMapData): ChartTable {
  return [
    [rowTitle, "column", "value", "text", "note", "result"],
    ...rows.flatMap(({ name, cells }) =>
      cells.flatMap((cell, column): CsvCell[][] => {
        if (cell === null) return [];
        const { value = null, text, note = null, health } = cell;
        return [[name, columns[column] ?? "", value, text, note, (health && states?.[health]) ?? null]];
      }),
    ),
  ];
}

export function differenceTable({ rows }: DifferenceData): ChartTable {
  const side = (prefix: string): string[] => ESTIMATE_COLUMNS.map((column) => `${prefix}.${column}`);
  return [
    ["metric", "unit", ...side("before"), ...side("after"), ...DIFFERENCE_COLUMNS],
    ...rows.map(({ label, unit, before, after, difference }) => [
      label,
      unit,
      ...estimateCells(before),
      ...estimateCells(after),
      ...differenceCells(difference),
    ]),
  ];
}

/** The table of a comparison, with the figures as they are shown. A column says which candidates are chosen. */
export function candidateTable({
  noun,
  heading = noun[0],
  parameters = [heading],
  rows,
  columns,
}: ComparisonTable): ChartTable {
  const textOf = (cell: ComparisonCell, column: ComparisonColumn): string =>
    [cell, ...(cell.below ?? [])].map((line) => markedText(line, column)).join("; ");
  return [
    [...parameters, "chosen", ...columns.map(({ title }) => title)],
    ...rows.map(({ name, values = [name], isChosen }, index) => [
      ...values,
      isChosen,
      ...columns.map((column) =>
        textOf(present(column.cells[index], "a column has a cell for each row"), column),
      ),
    ]),
  ];
}

function estimateCells({ runCount, censored, infinite, mean, interval, runs }: Estimate): CsvCell[] {
  const worst = infinite ? undefined : runs[0];
  return [runCount, censored, mean, interval?.[0] ?? null, interval?.[1] ?? null, worst?.value ?? null];
}

function differenceCells(difference: RankedDifference | null | undefined): CsvCell[] {
  return [difference?.mean ?? null, difference?.halfWidth ?? null, difference?.significant ?? null];
}
