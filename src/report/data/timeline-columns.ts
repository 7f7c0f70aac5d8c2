/** Names the columns of timeseries.csv, and orders them by how much they say about the scenario. */

import type { SeriesTable } from "../../base/metrics/replication.ts";
import { parseSubject, qualifiedName } from "../../base/metrics/subject.ts";
import { nameText } from "../../base/words.ts";
import { resourceTitle } from "../summary/spread.ts";
import type { Series } from "./timeline-types.ts";

export type ColumnTitle = Pick<Series, "id" | "label" | "subject" | "service" | "unit">;

/** The name of the series that is computed from the sizes and prices of the node pools. */
const COST_COLUMN = "costPerHour";

/** By the part of the column's name before the first slash, in the order of the menu. */
const KINDS: Readonly<Record<string, { label: string; unit?: string; isOfService?: true }>> = {
  availability: { label: "Success rate", unit: "share", isOfService: true },
  responseTime: { label: "Response time", unit: "s", isOfService: true },
  offered: { label: "Requests received per second", isOfService: true },
  answered: { label: "Requests served per second", isOfService: true },
  capacity: { label: "Capacity in requests per second", isOfService: true },
  podsPending: { label: "Pending pods" },
  podsReady: { label: "Ready pods" },
  replicas: { label: "Desired replicas" },
  nodesReady: { label: "Ready nodes" },
  nodes: { label: "Nodes in pool" },
  [COST_COLUMN]: { label: "Cost per hour" },
  // This label follows the name of the resource.
  utilisation: { label: "allocation", unit: "share" },
};

/** The most columns of one kind that a page offers. */
const COLUMNS_PER_KIND_MAX = 24;

export function columnTitle(id: string): ColumnTitle {
  const [{ kind }, name] = [parseSubject(id), qualifiedName(id)];
  const { label = kind, unit = "", isOfService } = KINDS[kind] ?? {};
  if (kind === "utilisation") {
    const resource = resourceTitle(`resource/${name}`).replace(/^memory/, "Memory");
    return { id, label: `${resource} ${label}`, subject: /^(?:cpu|memory)$/.test(name) ? "" : name, unit };
  }
  // The name of a `replicas/` column starts with the workload's kind.
  const subject = name === "" ? "" : nameText(kind === "replicas" ? name : id);
  return { id, label, subject, unit, ...(isOfService ? { service: `service/${name}` } : {}) };
}

/**
 * Returns the columns to offer and the number of those left out. The most harmed Service comes first. If no
 * Service was harmed, the first column is one that shows what the scenario is about, such as GPU allocation.
 */
export function chosenColumns(
  tables: readonly SeriesTable[],
  warmUpUs: number,
  preferred: string | undefined,
): { columns: string[]; omitted: number } {
  const statistics = statisticsOf(tables, warmUpUs);
  const failedSum = (column: string): number =>
    statistics.get(`availability/${qualifiedName(column)}`)?.belowOneSum ?? 0;
  const isUnusedResource = (column: string): boolean =>
    parseSubject(column).kind === "utilisation" && statistics.get(column)?.max === 0;
  const all = [...statistics.keys()].filter((column) => !isUnusedResource(column));
  const kindOf = (column: string): string => parseSubject(column).kind;
  const columns = [...new Set([...Object.keys(KINDS), ...all.map(kindOf)])].flatMap((kind) =>
    all
      .filter((column) => kindOf(column) === kind)
      .sort((a, b) => Number(b === preferred) - Number(a === preferred) || failedSum(b) - failedSum(a))
      .slice(0, COLUMNS_PER_KIND_MAX),
  );
  const varies = (column: string): boolean => statistics.get(column)?.min !== statistics.get(column)?.max;
  const first =
    columns.find((column) => column === preferred) ??
    columns.find((column) => kindOf(column) === "availability" && failedSum(column) > 0) ??
    columns.find((column) => /^utilisation\/.*gpu/i.test(column)) ??
    [COST_COLUMN, "nodes", "replicas", "availability", "podsPending", "podsReady"].flatMap((kind) =>
      columns.filter((column) => kindOf(column) === kind && (kind === "availability" || varies(column))),
    )[0];
  return {
    columns: [...new Set([...(first === undefined ? [] : [first]), ...columns])],
    omitted: all.length - columns.length,
  };
}

/** Adds the hourly cost of all node pools as a column. `prices` has the price of one node by its pool's name. */
export function withCost(table: SeriesTable, prices: Readonly<Record<string, number>>): SeriesTable {
  const priced = Object.entries(prices)
    .map(([pool, price]) => ({ column: table.columns.indexOf(`nodes/${pool}`), price }))
    .filter(({ column, price }) => column >= 0 && price > 0);
  if (priced.length === 0) return table;
  const costOf = (row: readonly number[]): number =>
    priced.reduce((sum, { column, price }) => sum + (row[column] ?? 0) * price, 0);
  return {
    ...table,
    columns: [...table.columns, COST_COLUMN],
    rows: table.rows.map((row) => [...row, costOf(row)]),
  };
}

interface ColumnStatistics {
  min: number;
  max: number;
  /** For a success rate, this is proportional to the time-weighted fraction of requests that failed. */
  belowOneSum: number;
}

function statisticsOf(tables: readonly SeriesTable[], warmUpUs: number): Map<string, ColumnStatistics> {
  const byColumn = new Map<string, ColumnStatistics>();
  for (const { columns, rows, intervalUs } of tables) {
    const statistics = columns.map((column) =>
      byColumn.getOrInsertComputed(column, () => ({ min: Infinity, max: -Infinity, belowOneSum: 0 })),
    );
    for (const row of rows.slice(Math.ceil(warmUpUs / intervalUs))) {
      statistics.forEach((one, column) => {
        const value = row[column] ?? 0;
        one.min = Math.min(one.min, value);
        one.max = Math.max(one.max, value);
        // A time-weighted mean of ones can differ from 1 in its last bits.
        if (value < 1 - 1e-9) one.belowOneSum += 1 - value;
      });
    }
  }
  return byColumn;
}
