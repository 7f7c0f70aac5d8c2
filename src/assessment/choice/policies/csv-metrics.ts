/**
 * Decides which metrics policies.csv has.
 *
 * Unless the scenario declares its metrics, a comparison is ranked by those in which the policies differ, and they change with
 * the seed (experiments/results/rankings.ts). The files of several seeds can be stacked only if their columns do not. The list
 * here therefore has every metric that could be ranked for the input, whether or not these runs have measured it.
 *
 * For example, a scenario has a Service and a failure that hits its pods on some seeds. The file always has the columns of
 * `fullCapacity` for that workload, and they are empty on the other seeds.
 */
import { beforeFailure } from "../../../base/metrics/before-failure.ts";
import { isJobMetric } from "../../../base/metrics/job-metrics.ts";
import { METRICS } from "../../../base/metrics/metric-table.ts";
import { isSkew } from "../../../base/metrics/packing-metrics.ts";
import type { MetricRef, Ranking } from "../../../base/metrics/ranking.ts";
import { isOneCluster, parseSubject } from "../../../base/metrics/subject.ts";
import { sortTexts } from "../../../base/units/lists.ts";
import { clustersOf } from "../../../cluster/model/clusters.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { contestOf } from "../../../experiments/results/rankings.ts";
import { PENDING_METRIC } from "../../../experiments/statistics/placed-work.ts";
import { rankAll } from "../../../experiments/statistics/ranking.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import { plannedComparison } from "./planned-results.ts";
import type { PolicyTable } from "./policy-table.ts";
import { comparedRuns } from "./worst-failures.ts";

export interface CsvMetrics {
  readonly hasJobs: boolean;
  /** `ranking` is undefined if no run has the metric. */
  readonly metrics: readonly (MetricRef & { readonly ranking: Ranking | undefined })[];
}

const JOB_METRICS = ["jobWaitMean", "jobWaitP95", "makespan", "jobSlowdown", "fairness"];

/** The rankings of `table` are used as they are. The tests of all further metrics are corrected together. */
export function csvMetricsOf(results: ScenarioResults, model: Model, table: PolicyTable): CsvMetrics {
  const { policies } = results;
  // A metric that was ranked is never left out, even if the list should lack it.
  const names = new Map(
    [...rankableMetrics(results, model), ...table.shownMetrics, ...table.metrics].map(keyed),
  );
  const rankings = new Map(table.metrics.map(keyed));
  const rows = Map.groupBy(comparedRuns(plannedComparison(results) ?? results).summary, keyOf);
  const further = [...names]
    .filter(([key]) => !rankings.has(key))
    .flatMap(([key, name]) => contestOf(METRICS.Scenario, name, policies, rows.get(key) ?? []));
  for (const ranking of rankAll(further)) rankings.set(keyOf(ranking), ranking);
  return {
    hasJobs: hasJobs(model),
    metrics: Array.from(names, ([key, { metric, of }]) => ({ metric, of, ranking: rankings.get(key) })),
  };
}

function rankableMetrics(results: ScenarioResults, model: Model): MetricRef[] {
  const { summary, declaredMetrics = [], needs } = results;
  const { metric: nodesBeforeFailure } = beforeFailure({ metric: "nodesUsed" });
  const hasBeforeFailure = needs !== undefined || summary.some(({ metric }) => metric === nodesBeforeFailure);
  const asRanked = (name: MetricRef): MetricRef => (hasBeforeFailure ? beforeFailure(name) : name);
  const always = [
    ...declaredMetrics,
    ...rowsOfEveryRun(results, "availability").filter(({ of }) => of === "cluster"),
    ...ofCluster(["nodesUsed", PENDING_METRIC, ...(hasJobs(model) ? JOB_METRICS : [])]),
  ].map(asRanked);
  // Seatrial chooses the metrics only if none of the declared ones was measured.
  if (declaredMetrics.some(isMeasuredInEveryRun)) return always;

  const served =
    model.failures.length > 0 || model.actors.length > 0 || needs ? servedWorkloads(results) : [];
  const skews = ofEach(spreadWorkloads(model), ["nodeSkew", "zoneSkew"]);
  return [
    ...always,
    ...rowsOfEveryRun(results, "cost").map(asRanked),
    ...rowsOfEveryRun(results, "utilisationAtEnd")
      .filter(({ of }) => /gpu/i.test(of))
      .map(asRanked),
    ...ofEach(served, ["rto", "fullCapacity"]),
    ...ofEach(["cluster", ...(model.metrics.waitSubjects ?? [])], ["schedulingWaitMean"]),
    ...skews.map(asRanked),
    // A workload that has a single pod until the failure has a skew only afterwards.
    ...(canScale(model) ? skews : []),
  ];
}

/** For a metric whose subjects depend only on the input. */
function rowsOfEveryRun({ summary }: ScenarioResults, metric: string): MetricRef[] {
  return summary.filter((row) => row.metric === metric && !isOneCluster(row.of));
}

/** The other metrics have a value only if a failure hit their subject, if something waited, or if there were two pods. */
function isMeasuredInEveryRun(name: MetricRef): boolean {
  const metric = METRICS.Scenario.find(name.metric);
  if (metric === undefined || metric.onlyAfterFailure || isSkew(name) || isJobMetric(name.metric))
    return false;
  return !metric.subjects.includes("queue") && ["cluster", "resource"].includes(parseSubject(name.of).kind);
}

function servedWorkloads({ runs }: ScenarioResults): string[] {
  return sortTexts([...new Set(runs.flatMap(({ backends = {} }) => Object.values(backends).flat()))]);
}

/** A skew is measured for the workloads that have at least two pods, unless there are several clusters. */
function spreadWorkloads(model: Model): string[] {
  if (model.clusters) return [];
  return model.objects.flatMap((object) =>
    "replicas" in object && "template" in object && (object.replicas > 1 || canScale(model))
      ? subjectOf(object)
      : [],
  );
}

function canScale({ autoscaling, rollouts, actors }: Model): boolean {
  return autoscaling?.horizontal !== undefined || rollouts.length > 0 || actors.length > 0;
}

function hasJobs(model: Model): boolean {
  return clustersOf(model).some(
    ({ model: { objects, cronJobs = [], arrivals } }) =>
      cronJobs.length > 0 ||
      objects.some(({ kind }) => kind === "Job") ||
      arrivals.some(({ classes }) => classes.some(({ job, logged }) => job ?? logged)),
  );
}

function ofCluster(metrics: readonly string[]): MetricRef[] {
  return ofEach(["cluster"], metrics);
}

function ofEach(subjects: readonly string[], metrics: readonly string[]): MetricRef[] {
  return subjects.flatMap((of) => metrics.map((metric) => ({ metric, of })));
}

function keyOf({ metric, of }: MetricRef): string {
  return `${metric} ${of}`;
}

function keyed<Name extends MetricRef>(name: Name): [string, Name] {
  return [keyOf(name), name];
}
