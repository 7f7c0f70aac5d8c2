/** The fields of an entry in the metric table (`metric-table.ts`). */

/** The `unit` column of the CSV files. A `share` is a fraction between 0 and 1. */
export type MetricUnit =
  | "share"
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
  workloadByDomain: "DOMAIN/KIND/NAMESPACE/NAME",
  resource: "resource/NAME",
  pool: "pool/NAME",
  isolation: "isolation/RULE",
  data: "DATA",
  etcdObjects: "etcd/objects",
  group: "group",
  clients: "clients",
  client: "client/NAME",
  event: "event/NAME",
} as const;

export type SubjectKind = keyof typeof SUBJECT_FORMS;

/**
 * The places that show a selection of the metrics: the short table that ends a run, the table of `--details`, and the
 * policy comparison of report.html. The CSV files always hold every metric.
 */
export type MetricView = "summary" | "details" | "report";

/** When a view shows a metric that the runs produced. "Traffic" means that the scenario sends requests to a Service. */
export type ShowCondition = "always" | "withTraffic" | "withoutTraffic" | "ifNonZero";

/** A measurement that costs time, and is therefore off unless the scenario or one of its objectives asks for it. */
export type OptionalMeasurement = "latency" | "isolationAudit";

export interface MetricDefinition {
  readonly unit: MetricUnit;
  readonly subjects: readonly [SubjectKind, ...SubjectKind[]];
  /** A short name for table rows and chart titles. */
  readonly label: string;
  /** Full sentences for the manual, which can be understood without reading any other entry. */
  readonly description: string;
  /** "neither": the metric describes the run, and no direction is an improvement by itself. */
  readonly better: "higher" | "lower" | "neither";
  /** The views that show the metric, in the order of the table. By default it appears in the CSV files only. */
  readonly show?: { readonly [View in MetricView]?: ShowCondition };
  /** The measurement that an objective on this metric turns on. */
  readonly needs?: OptionalMeasurement;
  /** True if a run can lack the metric because no failure caused what it measures. */
  readonly onlyAfterFailure?: true;
}
