/** What the report page draws from: plain data, sampled to what a screen can show. */

import { scenarioMetric } from "../base/metrics/metric-table.js";
import type { StageSpan } from "../base/metrics/recovery-breakdown.js";
import type { PodRow, SeriesTable } from "../base/metrics/replication.js";
import { subjectOf } from "../base/metrics/subject.js";
import { type Micros, SECOND } from "../base/units/time.js";
import { incidentsOf } from "./incidents.js";
import { type LedgerName, meanLedgers } from "./ledger-means.js";
import type { NodePlace } from "./node-place.js";
import { type PlacementPicture, placementOf } from "./placement-picture.js";
import type { StudyResult } from "./result.js";
import { metricLine, shownMetrics } from "./shown-metrics.js";
import { nameText, subjectText } from "./words.js";

/** A run with the tables that pictures need. */
export interface PicturedRun {
  readonly policy: string;
  readonly series: SeriesTable;
  /** Only those of the first policy's first run are drawn. */
  readonly pods?: readonly PodRow[];
}

export interface PageData {
  readonly policies: readonly string[];
  readonly startSeconds: number;
  readonly endSeconds: number;
  readonly incidents: readonly { readonly name: string; readonly from: number; readonly to: number | null }[];
  readonly series: readonly SeriesPicture[];
  /** Services without a drawing: all of them were answered better. */
  readonly furtherServices: number;
  readonly ledgers: readonly LedgerPicture[];
  readonly comparison: readonly ComparisonPicture[];
  readonly placement: PlacementPicture | null;
}

/** One level over time, by policy: the mean of the replications. */
export interface SeriesPicture {
  readonly title: string;
  readonly isShare: boolean;
  readonly stepSeconds: number;
  readonly values: readonly (readonly number[])[];
}

export interface LedgerPicture {
  readonly ledger: LedgerName;
  readonly policy: string;
  readonly workload: string;
  readonly totalSeconds: number;
  readonly censored: number;
  readonly stages: readonly { readonly stage: StageSpan["stage"]; readonly seconds: number }[];
}

export interface ComparisonPicture {
  readonly title: string;
  readonly unit: string;
  /** In the order of the policies; null where one has no such figure. */
  readonly figures: readonly ({
    readonly mean: number;
    readonly low: number;
    readonly high: number;
  } | null)[];
}

/** Points of a line that a wide screen can tell apart. */
const POINTS_MAX = 400;
const SERVICES_MAX = 6;
/** What load and autoscalers add: the prefix of a column, what is said before its name, and of how many it is shown. */
const LEVELS: readonly (readonly [prefix: string, title: string, most: number])[] = [
  ["responseTime/", "Response time in seconds", 3],
  ["capacity/", "Capacity in requests per second", 3],
  ["replicas/", "Replicas", 3],
  ["nodes/", "Nodes", 6],
];
const WORKLOADS_MAX = 5;

export function pageDataOf(
  result: StudyResult,
  runs: readonly PicturedRun[],
  nodes: readonly NodePlace[],
): PageData {
  const { policies, warmUpUs, horizonUs } = result;
  const incidents = incidentsOf(result);
  const services = worstServices(result, runs);
  const pods = runs.find(({ policy }) => policy === policies[0])?.pods;
  return {
    policies,
    startSeconds: warmUpUs / SECOND,
    endSeconds: horizonUs / SECOND,
    incidents: incidents.map(({ name, atUs, endedUs }) => ({
      name,
      from: atUs / SECOND,
      to: endedUs === null ? null : endedUs / SECOND,
    })),
    series: seriesOf(result, runs, services.slice(0, SERVICES_MAX)),
    furtherServices: Math.max(0, services.length - SERVICES_MAX),
    ledgers: policies.flatMap((policy) =>
      (["users", "capacity"] as const).flatMap((ledger) => ledgersOf(result, policy, ledger)),
    ),
    comparison: comparisonOf(result),
    placement: pods === undefined ? null : placementOf(pods, nodes, incidents, horizonUs),
  };
}

/** Columns of the services' availability, worst first. */
function worstServices({ summary }: StudyResult, runs: readonly PicturedRun[]): string[] {
  const answered = new Map<string, number>();
  for (const { metric, of, mean } of summary) {
    if (metric !== "availability") continue;
    const column = of.replace("service/", "availability/");
    answered.set(column, Math.min(mean ?? 1, answered.get(column) ?? 1));
  }
  const columns = [...new Set(runs.flatMap(({ series }) => series.columns))];
  return columns
    .filter((column) => column.startsWith("availability/"))
    .sort((a, b) => (answered.get(a) ?? 1) - (answered.get(b) ?? 1));
}

function seriesOf(
  { policies, warmUpUs }: StudyResult,
  runs: readonly PicturedRun[],
  services: readonly string[],
): SeriesPicture[] {
  const columns = [...new Set(runs.flatMap(({ series }) => series.columns))];
  const [first] = runs;
  const intervalUs = first?.series.intervalUs ?? SECOND;
  const skipped = Math.ceil(warmUpUs / intervalUs);
  const size = Math.max(1, Math.ceil(((first?.series.rows.length ?? 0) - skipped) / POINTS_MAX));
  const picture = (column: string, title: string, isShare: boolean, lowest = false): SeriesPicture => ({
    title,
    isShare,
    stepSeconds: (size * intervalUs) / SECOND,
    values: policies.map((policy) => meanSeries(runs, policy, column, skipped, size, lowest)),
  });
  const nameIn = (column: string): string => subjectOf(column).name;
  const levels = LEVELS.flatMap(([prefix, title, most]) =>
    columns
      .filter((column) => column.startsWith(prefix))
      .slice(0, most)
      .map((column) => {
        // Behind `replicas/` stands the workload's kind, too.
        const of = prefix === "replicas/" ? nameIn(column) : column;
        return picture(column, `${title}, ${nameText(of)}`, false);
      }),
  );
  if (services.length > 0) {
    // Alone they have their heading.
    const what = levels.length === 0 ? "" : `${scenarioMetric("availability").label}, `;
    const shares = services.map((column) =>
      picture(column, `${what}${nameText(`service/${nameIn(column)}`)}`, true, true),
    );
    return [...shares, ...levels];
  }
  const requested = columns.flatMap((column) => {
    if (column === "podsPending") return [picture(column, "Pending pods", false)];
    return column.startsWith("utilisation/") ? [picture(column, `Requested ${nameIn(column)}`, true)] : [];
  });
  return [...requested, ...levels];
}

/** Bins of `size` intervals, each by its mean, or its lowest value where a short dip is what matters. */
function meanSeries(
  runs: readonly PicturedRun[],
  policy: string,
  column: string,
  skipped: number,
  size: number,
  lowest: boolean,
): number[] {
  const own = runs.filter((run) => run.policy === policy && run.series.columns.includes(column));
  const [first] = own;
  if (first === undefined) return [];
  const places = own.map(({ series }) => series.columns.indexOf(column));
  const values: number[] = [];
  for (let row = skipped; row < first.series.rows.length; row += size) {
    const bin: number[] = [];
    for (let at = row; at < Math.min(row + size, first.series.rows.length); at++) {
      let sum = 0;
      own.forEach(({ series }, index) => {
        sum += series.rows[at]?.[places[index] ?? 0] ?? 0;
      });
      bin.push(sum / own.length);
    }
    const value = lowest ? Math.min(...bin) : bin.reduce((sum, one) => sum + one, 0) / bin.length;
    values.push(Number(value.toPrecision(4)));
  }
  return values;
}

function ledgersOf(result: StudyResult, policy: string, ledger: LedgerName): LedgerPicture[] {
  return meanLedgers(result, policy, ledger)
    .filter(({ runs }) => runs > 0)
    .slice(0, WORKLOADS_MAX)
    .map(({ workload, totalUs, censored, stages }) => ({
      ledger,
      policy,
      workload: subjectText(workload),
      totalSeconds: inSeconds(totalUs),
      censored,
      stages: stages.map(({ stage, us }) => ({ stage, seconds: inSeconds(us) })),
    }));
}

function inSeconds(us: Micros): number {
  return Number((us / SECOND).toPrecision(6));
}

/** A chart for each metric that the table names: of the whole cluster if it is measured, or else of the first subjects. */
function comparisonOf({ policies, summary }: StudyResult): ComparisonPicture[] {
  if (policies.length < 2) return [];
  return shownMetrics("report", summary).flatMap((metric) => {
    const { name, unit, measured } = metric;
    const rows = summary.filter((row) => row.metric === name);
    const shown = measured.includes("cluster") ? ["cluster"] : measured.slice(0, 3);
    return shown.flatMap((of) => {
      const figures = policies.map((policy) => {
        const row = rows.find((one) => one.policy === policy && one.of === of);
        if (row?.mean == null) return null;
        return { mean: row.mean, low: row.ci95Low ?? row.mean, high: row.ci95High ?? row.mean };
      });
      if (figures.every((figure) => figure === null || figure.mean === 0)) return [];
      return [{ title: metricLine(metric, of).label, unit, figures }];
    });
  });
}
