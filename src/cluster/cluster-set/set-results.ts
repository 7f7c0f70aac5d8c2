/** Adds the results of each cluster to those of the set, which has the users' outcome and the totals of pods and nodes. */
import type { EventKind } from "../../base/metrics/event-kinds.js";
import type { MetricValue, Replication, SeriesTable } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import { RunDigest } from "../../engine/digest.js";

export interface ClusterRun {
  readonly name: string;
  readonly run: Replication;
}

/** The other events happen inside a cluster, whose own log has them. */
const SHARED_EVENTS: readonly string[] = [
  "Failure/begin",
  "Failure/end",
  "Route",
  "Door",
  "Availability",
  "Primary",
  "Actor",
] satisfies EventKind[];

/** Times and fractions do not add up, so the highest of the clusters stands for all. */
const HIGHEST_UNITS: readonly string[] = ["s", "ms", "share"];

export function withClusterResults(set: Replication, clusters: readonly ClusterRun[]): Replication {
  const rowsOf = <Row>(read: (run: Replication) => readonly Row[] | undefined) =>
    clusters.flatMap(({ name, run }) => (read(run) ?? []).map((row) => ({ ...row, cluster: name })));
  const digest = new RunDigest();
  for (const run of [set, ...clusters.map((one) => one.run)]) digest.addText(run.digest);
  const queues = rowsOf((run) => run.queues);
  return {
    ...set,
    metrics: metricsOf(set, clusters),
    conditions: [...(set.conditions ?? []), ...rowsOf(({ conditions }) => conditions)],
    pods: rowsOf(({ pods }) => pods),
    nodes: rowsOf(({ nodes }) => nodes),
    ...(queues.length > 0 && { queues }),
    series: withColumns(set.series, clusters),
    events: [
      ...set.events.filter(({ kind }) => SHARED_EVENTS.includes(kind)),
      ...rowsOf(({ events }) => events.filter(({ kind }) => !SHARED_EVENTS.includes(kind))),
    ].sort((a, b) => a.atUs - b.atUs),
    digest: digest.hex(),
    etcdSteps: clusters.reduce((sum, { run }) => sum + (run.etcdSteps ?? 0), 0),
    warnings: [...new Set([set, ...clusters.map(({ run }) => run)].flatMap(({ warnings }) => warnings))],
  };
}

/** The subject `cluster` stands for all clusters together, and `cluster/NAME` for one. */
function metricsOf(set: Replication, clusters: readonly ClusterRun[]): MetricValue[] {
  const keyOf = ({ metric, of }: MetricValue): string => `${metric} ${of}`;
  const known = new Set(set.metrics.map(keyOf));
  const others = clusters.flatMap(({ run }) => run.metrics).filter((one) => !known.has(keyOf(one)));
  return [
    ...Array.from(groupedBy([...set.metrics, ...others], keyOf).values(), (values) =>
      values.reduce(combined),
    ),
    ...clusters.flatMap(({ name, run }) =>
      run.metrics.flatMap((one) => (one.of === "cluster" ? { ...one, of: `cluster/${name}` } : [])),
    ),
  ];
}

function combined(a: MetricValue, b: MetricValue): MetricValue {
  const value = HIGHEST_UNITS.includes(a.unit) ? Math.max(a.value, b.value) : a.value + b.value;
  return { ...a, value, ...(b.censored && { censored: true }) };
}

/** Adds the columns that only the clusters have, such as the replicas of a workload, as their sums. */
function withColumns(series: SeriesTable, clusters: readonly ClusterRun[]): SeriesTable {
  const tables = clusters.map(({ run }) => run.series);
  const added = [...new Set(tables.flatMap(({ columns }) => columns))].filter(
    (name) => !series.columns.includes(name),
  );
  const sumOf = (name: string, row: number): number =>
    tables.reduce((sum, { columns, rows }) => sum + (rows[row]?.[columns.indexOf(name)] ?? 0), 0);
  return {
    ...series,
    columns: [...series.columns, ...added],
    rows: series.rows.map((values, row) => [...values, ...added.map((name) => sumOf(name, row))]),
  };
}
