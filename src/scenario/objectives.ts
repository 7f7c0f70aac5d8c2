/**
 * Validates and compiles objectives (SLOs). An objective is a lower or upper bound on one of the result
 * metrics.
 */

import { FAILURE_CLASSES, type FailureSelector } from "../base/failures/failure-selectors.ts";
import type { MetricUnit, OptionalMeasurement, SubjectKind } from "../base/metrics/metric-definition.ts";
import { METRICS, type Metric, type MetricName, type MetricTable } from "../base/metrics/metric-table.ts";
import type { LatencyBound } from "../base/metrics/state-facts.ts";
import { PLACED_KINDS, parseSubject } from "../base/metrics/subject.ts";
import { namePattern } from "../base/name-pattern.ts";
import { closestOf } from "../base/spelling.ts";
import { milliValue, parseQuantity, type Quantity, wholeValue } from "../base/units/quantity.ts";
import { MILLISECOND, type Micros, parseDuration, SECOND } from "../base/units/time.ts";
import { DOMAINS } from "../cluster/isolation/rules/dimensions.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { workloadPrefixes } from "../kube/rules/workload-kinds.ts";
import { fractionOf } from "./scalars.ts";
import type { ObjectiveInput } from "./schema/scenario.ts";

/** A bound on a metric. Exactly one of `atLeast` and `atMost` is set, in the metric's unit. */
export interface Objective {
  readonly metric: string;
  /** What the metric is measured for, such as `cluster`, `service/shop/frontend` or `deployment/shop/*`. */
  readonly of: string;
  /** The subjects that `of` matches but that are not bounded. */
  readonly except?: readonly string[];
  readonly atLeast?: number;
  readonly atMost?: number;
  /**
   * The fraction of the runs that must stay within the bound, which is 1 for `over: worst`. If it is absent,
   * the bound applies to the mean.
   */
  readonly runsFraction?: number;
  /** The failures to which the objective applies. If it is absent, it applies to every run. */
  readonly under?: readonly FailureSelector[];
}

/** Records a validation error at a path below `spec`. */
type Report = (
  path: YamlPath,
  message: string,
  more: { readonly value?: unknown; readonly suggestion?: string | undefined },
) => void;

/**
 * Converts the bound of each objective to the unit of its metric. An objective with an unknown metric or an
 * invalid bound is left out; {@link checkObjectiveFields} reports those errors.
 */
export function compileObjectives(
  input: readonly ObjectiveInput[],
  metrics: MetricTable = METRICS.Scenario,
): Objective[] {
  return input.flatMap((objective) => {
    const { of = "cluster", except = [], atLeast, atMost, over = "mean" } = objective;
    const metric = boundedMetric(objective);
    const unit = metrics.find(metric)?.unit;
    const bound = atLeast ?? atMost;
    const value = unit === undefined || bound === undefined ? undefined : BOUND_FORMATS[unit].parse(bound);
    if (value === undefined) return [];
    const runs = over === "mean" ? {} : { runsFraction: over === "worst" ? 1 : fractionOf(over) };
    const limit = atLeast === undefined ? { atMost: value } : { atLeast: value };
    const under = selectorsOf(objective);
    return [{ metric, of, ...(except.length > 0 && { except }), ...limit, ...runs, ...(under && { under }) }];
  });
}

/** `writeLatency` ends at the first failure, so it cannot tell whether a bound holds under one. */
function boundedMetric({ metric, under }: Pick<ObjectiveInput, "metric" | "under">): string {
  return metric === "writeLatency" && under !== undefined ? "writeLatencyMax" : metric;
}

export function selectorsOf({ under }: ObjectiveInput): FailureSelector[] | undefined {
  if (under === undefined) return undefined;
  return [under]
    .flat()
    .map((one) =>
      typeof one === "string" ? (FAILURE_CLASSES.find((name) => name === one) ?? { name: one }) : one,
    );
}

/**
 * Reports unknown metrics and bounds in the wrong unit. It also reports an `of` field that does not suit the
 * metric, such as a node pool for a Service metric.
 */
export function checkObjectiveFields(
  input: readonly ObjectiveInput[],
  report: Report,
  metrics: MetricTable = METRICS.Scenario,
): void {
  for (const [index, objective] of input.entries()) {
    const path = ["objectives", index];
    const metric = checkMetricName(objective, path, report, metrics);
    if (metric === undefined) continue;
    if (metric.name === "normalLatency" && objective.under !== undefined)
      report(
        [...path, "metric"],
        "expected latencyP50 or latencyP99 with under, because this metric is measured before the failure",
        { value: metric.name },
      );
    for (const [nth, value] of (objective.except ?? []).entries())
      if (
        value.includes("*") ||
        value === objective.of ||
        !namePattern(objective.of ?? "cluster").test(value)
      )
        report([...path, "except", nth], "expected one of several subjects that `of` matches, without *", {
          value,
        });
    const bound = objective.atLeast ?? objective.atMost;
    const format = BOUND_FORMATS[metric.unit];
    if (bound !== undefined && format.parse(bound) === undefined) {
      const field = objective.atLeast === undefined ? "atMost" : "atLeast";
      report([...path, field], `expected ${format.expected}`, { value: bound });
    }
  }
}

/** Reports an unknown metric, and an `of` field that does not suit it. Returns the metric if it exists. */
export function checkMetricName(
  name: { readonly metric: string; readonly of?: string | undefined },
  path: YamlPath,
  report: Report,
  metrics: MetricTable = METRICS.Scenario,
): Metric | undefined {
  const metric = metrics.find(name.metric);
  if (metric === undefined) {
    const names = metrics.all.map((one) => one.name);
    const suggestion = closestOf(name.metric, names);
    const message = suggestion === undefined ? `expected a metric: ${names.join(", ")}` : "expected a metric";
    report([...path, "metric"], message, { value: name.metric, suggestion });
    return undefined;
  }
  const prefix = parseSubject(name.of ?? "cluster").kind;
  const prefixes = subjectPrefixes(metric);
  if (name.of !== "*" && !prefixes.includes(prefix)) {
    const message = `expected ${metric.name} of one of ${prefixes.join(", ")}`;
    report([...path, "of"], message, { value: name.of, suggestion: closestOf(prefix, prefixes) });
  }
  return metric;
}

/**
 * Returns true if an objective uses a metric that exists only when this optional measurement, such as
 * latency, is enabled.
 */
export function needsMeasurement(
  objectives: readonly Pick<ObjectiveInput, "metric" | "under">[],
  measurement: OptionalMeasurement,
): boolean {
  return objectives.some((one) => METRICS.Scenario.find(boundedMetric(one))?.needs === measurement);
}

const LATENCY_METRICS: readonly string[] = [
  "responseTime",
  "responseTimeP95",
  "responseTimeP99",
  "responseTimeMax",
  "latencyP50",
  "latencyP99",
] satisfies MetricName[];

export const REQUEST_TIME_METRICS: readonly string[] = [...LATENCY_METRICS, "normalLatency"];
export const WRITE_TIME_METRICS: readonly string[] = [
  "writeLatency",
  "writeLatencyMax",
] satisfies MetricName[];

export function isOnLatency({ metric }: Pick<Objective, "metric">): boolean {
  return REQUEST_TIME_METRICS.includes(metric) || WRITE_TIME_METRICS.includes(metric);
}

/** Returns the field of the model that lets a run explain a missed latency objective. */
export function latencyBoundsOf(input: readonly ObjectiveInput[]): { latencyBounds?: LatencyBound[] } {
  const latencyBounds = compileObjectives(
    input.filter(({ metric }) => LATENCY_METRICS.includes(metric)),
  ).flatMap(({ metric, of, atMost }) =>
    atMost === undefined ? [] : { metric, of, atMostUs: atMost * SECOND },
  );
  return latencyBounds.length === 0 ? {} : { latencyBounds };
}

/** Returns the field of the model that lets a run report the RTO of the named Services. */
export function rtoServicesOf(named: readonly Pick<ObjectiveInput, "metric" | "of">[]): {
  rtoServices?: string[];
} {
  const rtoServices = named.flatMap(({ metric, of = "cluster" }) =>
    isRtoOfService({ metric, of }) ? of : [],
  );
  return rtoServices.length === 0 ? {} : { rtoServices: [...new Set(rtoServices)] };
}

export function isRtoOfService({ metric, of }: Pick<Objective, "metric" | "of">): boolean {
  return (metric === "rto" || metric === "failureRto") && parseSubject(of).kind === "service";
}

/**
 * Returns the prefixes, such as `service` or `deployment`, with which an objective's `of` field may begin for
 * this metric. The rest of the field may contain `*`.
 */
export function subjectPrefixes({ subjects }: Metric): string[] {
  return [...new Set(subjects.flatMap((kind) => SUBJECT_PREFIXES[kind]))];
}

const WORKLOAD_PREFIXES = [...workloadPrefixes(() => true), "pod"];

const SUBJECT_PREFIXES: Readonly<Record<SubjectKind, readonly string[]>> = {
  cluster: ["cluster"],
  service: ["service"],
  serviceFromCentre: ["service"],
  workload: [...WORKLOAD_PREFIXES, "arrival"],
  scalableWorkload: workloadPrefixes(({ size }) => size === "replicas"),
  job: workloadPrefixes(({ controller }) => controller === "Job"),
  cronJob: ["cronjob"],
  namespace: ["namespace"],
  user: ["user"],
  priority: ["priority"],
  queue: ["queue"],
  workloadByDomain: DOMAINS,
  resource: ["resource"],
  driver: ["driver"],
  pool: ["pool"],
  isolation: ["isolation"],
  data: [...WORKLOAD_PREFIXES, "etcd", ...PLACED_KINDS],
  external: ["external"],
  storageClass: ["storageclass"],
  etcdObjects: ["etcd"],
  group: ["group"],
  clients: ["clients"],
  client: ["client"],
  event: ["event"],
};

/** The format in which an objective's threshold is written in a file, such as a duration or a percentage. */
interface BoundFormat {
  /** Completes "expected ..." in a validation error. */
  readonly expected: string;
  /** Returns the bound in the metric's unit, or undefined if it is not valid. */
  parse(input: number | string): number | undefined;
}

const NUMBER: BoundFormat = {
  expected: "a number of at least 0",
  parse: (input) => (typeof input === "number" && input >= 0 ? input : undefined),
};

export const BOUND_FORMATS: Readonly<Record<MetricUnit, BoundFormat>> = {
  share: { expected: 'a fraction between 0 and 1, or a percentage such as "99.5%"', parse: parseFraction },
  s: durationFormat("90s", SECOND),
  ms: durationFormat("250ms", MILLISECOND),
  cores: quantityFormat("500m", (quantity) => milliValue(quantity) / 1_000),
  bytes: quantityFormat("512Mi", wholeValue),
  ratio: NUMBER,
  pods: NUMBER,
  nodes: NUMBER,
  requests: NUMBER,
  operations: NUMBER,
  writes: NUMBER,
  times: NUMBER,
  changes: NUMBER,
  terms: NUMBER,
  hours: NUMBER,
  money: NUMBER,
};

function parseFraction(input: number | string): number | undefined {
  const percent = typeof input === "string" ? /^([0-9]+(?:\.[0-9]+)?)%$/.exec(input) : null;
  const value = typeof input === "number" ? input : percent === null ? Number.NaN : Number(percent[1]) / 100;
  return value >= 0 && value <= 1 ? value : undefined;
}

function durationFormat(example: string, unitUs: Micros): BoundFormat {
  return {
    expected: `a duration such as "${example}"`,
    parse(input) {
      const durationUs = typeof input === "string" ? parseDuration(input) : undefined;
      return durationUs === undefined || durationUs < 0 ? undefined : durationUs / unitUs;
    },
  };
}

function quantityFormat(example: string, inUnit: (quantity: Quantity) => number): BoundFormat {
  return {
    expected: `a quantity such as "${example}"`,
    parse(input) {
      const quantity = parseQuantity(String(input));
      return quantity === undefined || quantity < 0n ? undefined : inUnit(quantity);
    },
  };
}

/** The same for equal objectives, also if they were compiled apart. */
export function objectiveKey({
  metric,
  of,
  except,
  atLeast,
  atMost,
  runsFraction,
  under,
}: Objective): string {
  return JSON.stringify([metric, of, atLeast, atMost, runsFraction, under, ...(except ?? [])]);
}
