/** Adds the results of each cluster to those of the set, which has the users' outcome and the totals of pods and nodes. */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { EventKind } from "../../base/metrics/event-kinds.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { isSkew } from "../../base/metrics/packing-metrics.ts";
import type { MetricValue, Replication, RunTables, SeriesTable } from "../../base/metrics/replication.ts";
import { RunDigest } from "../../engine/digest.ts";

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

/** The metrics with these units count things, and add up. */
const ADDITIVE_UNITS: readonly string[] = ["pods", "nodes", "times", "changes", "writes", "hours", "money"];

export function withClusterResults(set: RunTables, clusters: readonly ClusterRun[]): Replication {
  const rowsOf = <Row>(read: (run: Replication) => readonly Row[] | undefined) =>
    clusters.flatMap(({ name, run }) => (read(run) ?? []).map((row) => ({ ...row, cluster: name })));
  const digest = new RunDigest();
  for (const run of [set, ...clusters.map((one) => one.run)]) digest.addText(run.digest);
  const queues = rowsOf((run) => run.queues);
  const audits = clusters.flatMap(({ run }) => run.isolation ?? []);
  const isolation = audits[0] && {
    ...audits[0],
    rules: rowsOf((run) => run.isolation?.rules),
    blastRadius: rowsOf((run) => run.isolation?.blastRadius),
    nodesUsed: audits.reduce((sum, { nodesUsed }) => sum + nodesUsed, 0),
  };
  return {
    ...set,
    clusters: clusters.map(({ name }) => name),
    metrics: metricsOf(set, clusters),
    conditions: markLostClusters([...(set.conditions ?? []), ...rowsOf(({ conditions }) => conditions)], set),
    facts: { ...set.facts, waitLog: rowsOf(({ facts }) => facts.waitLog) },
    pods: rowsOf(({ pods }) => pods),
    nodes: rowsOf(({ nodes }) => nodes),
    ...(queues.length > 0 && { queues }),
    ...(isolation && { isolation }),
    series: withColumns(set.series, clusters),
    events: [
      ...set.events.filter(({ kind }) => SHARED_EVENTS.includes(kind)),
      ...rowsOf(({ events }) => events.filter(({ kind }) => !SHARED_EVENTS.includes(kind))),
    ].sort((a, b) => a.atUs - b.atUs),
    digest: digest.hex(),
    etcdSteps: clusters.reduce((sum, { run }) => sum + run.etcdSteps, 0),
    warnings: [...new Set([set, ...clusters.map(({ run }) => run)].flatMap(({ warnings }) => warnings))],
  };
}

/** Lost data is a problem of its own, and so is a condition that outlasts the repair until the end of the run. */
function markLostClusters(
  rows: readonly ConditionRow[],
  { failures, unfelt = [] }: RunTables,
): ConditionRow[] {
  const losses = [...failures, ...unfelt].filter(({ lostClusters }) => lostClusters !== undefined);
  return rows.map((row) => {
    const { cluster = "", fromUs, untilUs } = row;
    const isClusterLost = losses.some(
      ({ lostClusters, atUs, endedUs }) =>
        lostClusters?.includes(cluster) &&
        fromUs >= atUs &&
        (endedUs === null || (fromUs < endedUs && untilUs !== null)),
    );
    return isClusterLost && row.condition !== "dataLost"
      ? { ...row, facts: { ...row.facts, isClusterLost } }
      : row;
  });
}

/**
 * The subject `cluster` stands for all clusters together, and `cluster/NAME` for one. The set measures the users, pods
 * and nodes of all clusters itself, so their means, peaks and percentiles are exact. The rest is combined here.
 */
function metricsOf(set: RunTables, clusters: readonly ClusterRun[]): MetricValue[] {
  const keyOf = ({ metric, of }: MetricValue): string => `${metric} ${of}`;
  const known = new Set(set.metrics.map(keyOf));
  const others = clusters
    .flatMap(({ run }) => run.metrics)
    // A stage that the set lacks was not part of the users' recovery.
    .filter((one) => !known.has(keyOf(one)) && !one.metric.startsWith("rto"));
  return [
    ...Array.from(Map.groupBy([...set.metrics, ...others], keyOf).values(), (values) =>
      values.reduce(combined),
    ),
    ...clusters.flatMap(({ name, run }) =>
      run.metrics.flatMap((one) => (one.of === "cluster" ? { ...one, of: `cluster/${name}` } : [])),
    ),
  ];
}

/**
 * Times, fractions and the sizes of pods are those of the worst cluster. The clusters' peaks of replicas need not
 * coincide, so their sum is an upper bound, as that of their minima is a lower one.
 */
function combined(a: MetricValue, b: MetricValue): MetricValue {
  if (a.untouched || b.untouched) return a.untouched ? b : a;
  const worst = METRICS.Scenario.find(a.metric)?.better === "higher" ? Math.min : Math.max;
  const addsUp = ADDITIVE_UNITS.includes(a.unit) && a.metric !== "violationWorst" && !isSkew(a);
  const value = addsUp ? a.value + b.value : worst(a.value, b.value);
  return { ...a, value, ...(b.censored && { censored: true }) };
}

/** Adds the columns that only the clusters have, the replicas of workloads and the sizes of pools, as their sums. */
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
