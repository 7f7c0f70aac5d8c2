/**
 * The metric table: every metric that a run can write. The CSV files, objectives, the terminal, the report and the
 * manual all read it, so a new metric needs one entry and the code that measures it.
 *
 * The table has one section for each kind of run, because a few names (`latencyP50`, `leaderChanges`) have a different
 * unit in a Scenario and in an EtcdStudy.
 */
import { ETCD_METRICS } from "./etcd-metrics.ts";
import type { MetricDefinition } from "./metric-definition.ts";
import type { MetricValue } from "./replication.ts";
import { SCENARIO_METRICS } from "./scenario-metrics.ts";

export type MetricName = keyof typeof SCENARIO_METRICS;
export type EtcdMetricName = keyof typeof ETCD_METRICS;

/**
 * A metric value whose name the compiler has checked against the metric table. Code that measures something
 * returns this type.
 */
export interface Measurement<Name extends string = MetricName> extends MetricValue {
  readonly metric: Name;
}

export interface Metric<Name extends string = string> extends MetricDefinition {
  readonly name: Name;
}

/** The metrics of one kind of run. */
export interface MetricTable<Name extends string = string> {
  /** All metrics, in the order in which the output tables and the manual list them. */
  readonly all: readonly Metric<Name>[];
  /** Looks up a name that comes from a user or from a stored result. */
  find(name: string): Metric<Name> | undefined;
}

export const METRICS: {
  readonly Scenario: MetricTable<MetricName>;
  readonly EtcdStudy: MetricTable<EtcdMetricName>;
} = { Scenario: tableOf(SCENARIO_METRICS), EtcdStudy: tableOf(ETCD_METRICS) };

export function scenarioMetric(name: MetricName): Metric<MetricName> {
  return { name, ...SCENARIO_METRICS[name] };
}

/**
 * Creates a metric value for a Scenario run. `value` must be in the metric's unit. `censored` marks it as a
 * lower bound, because the run ended before the measured event.
 */
export function measurement(metric: MetricName, of: string, value: number, censored = false): Measurement {
  return withUnit(SCENARIO_METRICS, metric, of, value, censored);
}

/**
 * Creates a metric value for an EtcdStudy run. `value` must be in the metric's unit. `censored` marks it as a
 * lower bound, because the run ended before the measured event.
 */
export function etcdMeasurement(
  metric: EtcdMetricName,
  of: string,
  value: number,
  censored = false,
): Measurement<EtcdMetricName> {
  return withUnit(ETCD_METRICS, metric, of, value, censored);
}

function withUnit<Name extends string>(
  definitions: Readonly<Record<Name, MetricDefinition>>,
  metric: Name,
  of: string,
  value: number,
  censored: boolean,
): Measurement<Name> {
  const { unit } = definitions[metric];
  return censored ? { metric, of, value, unit, censored } : { metric, of, value, unit };
}

function tableOf<Name extends string>(
  definitions: Readonly<Record<Name, MetricDefinition>>,
): MetricTable<Name> {
  const all = (Object.keys(definitions) as Name[]).map((name) => ({ name, ...definitions[name] }));
  const byName = new Map<string, Metric<Name>>(all.map((metric) => [metric.name, metric]));
  return { all, find: (name) => byName.get(name) };
}
