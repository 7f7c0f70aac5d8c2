/** The heat map of an etcd study that varies two or more parameters. */

import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { VariantVerdict } from "../../experiments/execution/kind.ts";
import type { SummaryRow } from "../../experiments/statistics/summary.ts";
import { lowerCased } from "../summary/spread.ts";
import { estimateLines, meanText, NO_VALUE } from "./chart-text.ts";
import type { HeatCell, HeatMapData } from "./chart-types.ts";
import { estimateOf } from "./estimate.ts";
import { type EtcdResults, etcdMetricTitle } from "./etcd-results.ts";
import { heatScale } from "./heat-scale.ts";

export interface EtcdMatrix {
  readonly chart: HeatMapData;
  /** The index of each cell's variant, by row and column. */
  readonly variants: readonly (readonly number[])[];
}

/** With more columns than this, a cell has no room for the name of the second metric. */
const NAMED_COLUMNS_MAX = 3;

/**
 * The rows are the values of the ranked parameter, or else of the one with the most values. The columns are the
 * combinations of the others. Each cell has the `primary` metric, and the `secondary` one below it.
 */
export function etcdMatrix(
  results: EtcdResults,
  primary: MetricRef,
  secondary: MetricRef | undefined,
  verdicts: readonly VariantVerdict[],
): EtcdMatrix | undefined {
  const { axes, cells, rankBy, replications } = results.study;
  const varied = axes.filter(({ labels }) => labels.length > 1);
  const rowAxis =
    varied.find(({ name }) => name === rankBy) ??
    varied.toSorted((a, b) => b.labels.length - a.labels.length)[0];
  if (rowAxis === undefined || varied.length < 2 || cells.length === 1) return undefined;
  const columnAxes = varied.filter((axis) => axis !== rowAxis);
  const labelOf = (variant: number, axis: (typeof axes)[number]): string =>
    cells[variant]?.labels[axes.indexOf(axis)] ?? "";
  const rows = [...Map.groupBy(cells.keys(), (variant) => labelOf(variant, rowAxis))];
  const scale = heatScale(
    primary,
    cells.map((_, variant) => results.row(variant, primary)),
  );
  const missed = Map.groupBy(
    verdicts.filter(({ met }) => !met),
    ({ variant }) => variant,
  );

  const hasRoomForName = cells.length / rows.length <= NAMED_COLUMNS_MAX;
  const otherText = (row: SummaryRow | undefined): string => {
    if (row === undefined) return "";
    const name = lowerCased(etcdMetricTitle({ metric: row.metric, of: "" }));
    return `${hasRoomForName ? `${name}: ` : ""}${meanText(estimateOf(row), row)}`;
  };
  const cellOf = (variant: number): HeatCell | null => {
    const row = results.row(variant, primary);
    const other = secondary && results.row(variant, secondary);
    // A variant that never recovers has no lost writes, for example, and only the second metric says why.
    if (row === undefined && other !== undefined)
      return { text: NO_VALUE, note: otherText(other), health: other.censored > 0 ? "down" : "unknown" };
    if (row === undefined) return null;
    const { level, ...cell } = scale.cellOf(row);
    const misses = missed.get(cells[variant]?.name) ?? [];
    return {
      ...cell,
      ...(secondary && row.mean !== null && { note: otherText(other) }),
      // The square root keeps the small values apart when one variant is far worse than the rest.
      ...(level === undefined || misses.length > 0 ? { health: "down" } : { level: Math.sqrt(level) }),
      details: [
        ...estimateLines(estimateOf(row), row),
        ...(other ? [`${etcdMetricTitle(other)}: ${meanText(estimateOf(other), other)}`] : []),
        ...misses.map(({ detail }) => `Missed: ${detail}`),
      ],
    };
  };
  const below = secondary ? `; below it, ${lowerCased(etcdMetricTitle(secondary))}` : "";
  const chart: HeatMapData = {
    title: `${etcdMetricTitle(primary)}, by variant`,
    note: `${replications > 1 ? "Mean of the runs" : "One run each"}${below}. ${scale.note}`,
    rowTitle: shortName(rowAxis.name),
    columns: (rows[0]?.[1] ?? []).map((variant) =>
      columnAxes.map((axis) => `${shortName(axis.name)}: ${labelOf(variant, axis)}`).join(", "),
    ),
    rows: rows.map(([name, variants]) => ({ name, cells: variants.map(cellOf) })),
    states: {
      down: missed.size > 0 ? "misses an objective, or not reached" : "not reached before the run ended",
    },
  };
  return { chart, variants: rows.map(([, variants]) => variants) };
}

/** Returns `loss` for `spec.network.betweenCentres.loss`. */
function shortName(parameter: string): string {
  return parameter.replace(/^spec\..*\./, "");
}
