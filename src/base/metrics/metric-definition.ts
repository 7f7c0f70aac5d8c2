/** The fields of an entry in the metric table (`metric-table.ts`). */

/** The `unit` column of the CSV files. A `share` is a fraction between 0 and 1. */
export type MetricUnit =
  | "share"
  | "ratio"
  | "s"
  | "ms"
  | "pods"
  | "nodes"
  | "requests"
  | "operations"
  | "writes"
  | "times"
  | "changes"
  | "terms"
  | "hours"
  | "money"
  | "cores"
  | "bytes";

/** The kinds of thing that a metric is measured on, each with the form of its name in the `of` column. */
export const SUBJECT_FORMS = {
  cluster: "cluster",
  service: "service/NAMESPACE/NAME",
  serviceFromCentre: "service/NAMESPACE/NAME/CENTRE",
  workload: "KIND/NAMESPACE/NAME",
  scalableWorkload: "KIND/NAMESPACE/NAME",
  job: "job/NAMESPACE/NAME",
  cronJob: "cronjob/NAMESPACE/NAME",
  namespace: "namespace/NAME",
  user: "user/NAME",
  priority: "priority/VALUE",
  queue: "queue/NAME",
  workloadByDomain: "DOMAIN/KIND/NAMESPACE/NAME",
  resource: "resource/NAME",
  driver: "driver/NAME",
  pool: "pool/NAME",
  isolation: "isolation/RULE",
  data: "DATA",
  external: "external/NAME",
  storageClass: "storageclass/NAME",
  etcdObjects: "etcd/objects",
  group: "group",
  clients: "clients",
  client: "client/NAME",
  event: "event/NAME",
} as const;

export type SubjectKind = keyof typeof SUBJECT_FORMS;

/** What the waits of pods and jobs are measured on. */
export const WAIT_SUBJECTS = ["cluster", "workload", "cronJob", "priority", "queue"] as const;

/** The places that show a selection of the metrics: the table of `--details`, and the comparisons of the pages. */
export type MetricView = "details" | "report";

/**
 * The condition under which a table or report shows a metric. "Traffic" means that the scenario sends
 * requests to a Service.
 */
export type ShowCondition = "always" | "withoutTraffic" | "ifNonZero";

/**
 * A measurement that slows down the simulation. It is off unless the scenario or one of its objectives (SLOs)
 * asks for it.
 */
export type OptionalMeasurement =
  | "latency"
  | "beforeFailure"
  | "isolationAudit"
  | "etcdWriteLatency"
  | "normalLatency"
  | "writeLatencyMax"
  | "timeWithoutPods";

export interface MetricDefinition {
  readonly unit: MetricUnit;
  readonly subjects: readonly [SubjectKind, ...SubjectKind[]];
  /** A short name for table rows and chart titles. */
  readonly label: string;
  /** The parts of a label such as `Replicas (lowest)`, which a sentence puts in another order. */
  readonly statistic?: { readonly name: string; readonly of: string };
  /** Set if a title starts with the resource in place of the label: `allocation` gives `CPU allocation (mean)`. */
  readonly afterResource?: string;
  /** Full sentences for the manual, which can be understood without reading any other entry. */
  readonly description: string;
  /** Which direction is an improvement. "neither" means that the metric only describes the run. */
  readonly better: "higher" | "lower" | "neither";
  /**
   * The tables and reports that show the metric, each with a condition. By default, the metric appears only
   * in the CSV files.
   */
  readonly show?: { readonly [View in MetricView]?: ShowCondition };
  /**
   * The optional measurement that this metric requires. An objective (SLO) on the metric enables that
   * measurement.
   */
  readonly needs?: OptionalMeasurement;
  /**
   * True if the metric measures the effect of a failure, so that a run without such a failure has no value
   * for it.
   */
  readonly onlyAfterFailure?: true;
  /** True if the metric is measured while nothing has failed, so that no failure can change it. */
  readonly onlyBeforeFailure?: true;
}

/** Labels a metric that is a statistic, such as the `mean`, of a quantity. */
export function statistic(name: string, of: string): Pick<MetricDefinition, "label" | "statistic"> {
  return { label: `${of} (${name})`, statistic: { name, of } };
}
