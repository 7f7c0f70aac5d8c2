/**
 * The public API of Seatrial (docs/reference/library.md). It has one function for each step from a scenario
 * file to result tables (parseScenario, compile, simulate, summarise, writeResult), the analyses behind the
 * commands, and everything that policy files import.
 */

export type { AssessFilesOptions as AssessOptions } from "./app/experiments/assess.ts";
export { type CheckExecution, type CheckManifestsOptions, checkManifests } from "./app/experiments/check.ts";
export { type CheckFormat, formatCheck } from "./app/experiments/check-folder.ts";
export { type ClusterJobOptions, clusterJob } from "./app/experiments/cluster-job.ts";
export { type EtcdExperimentOptions, runEtcdExperiment } from "./app/experiments/etcd.ts";
export { type InitializedScenario, type InitOptions, initScenario } from "./app/experiments/init/init.ts";
export { type OpenExperimentOptions, openExperiment } from "./app/experiments/open.ts";
export type { WriteOptions } from "./app/experiments/scenario-files.ts";
export { type ValidatedFile, validateFiles } from "./app/experiments/validate.ts";
export {
  searchWorstCase,
  type WorstCaseOptions,
  type WorstCaseResult as WorstCase,
} from "./app/experiments/worst.ts";
export type { Finding, Fix } from "./base/check/result.ts";
export type { CheckReview } from "./base/check/review.ts";
export type {
  EventRow,
  FailureRow,
  MetricValue,
  PodRow,
  Replication,
  SeriesTable,
  StageName,
} from "./base/metrics/replication.ts";
export { STAGES } from "./base/metrics/replication.ts";
export type { ProblemFacts as Problem, Severity } from "./base/problem.ts";
export type {
  CapacityResult,
  CapacitySearch,
  CountCheck as CapacityVerdict,
  Evaluation,
} from "./capacity/bisection.ts";
export { findCapacity } from "./capacity/bisection.ts";
export type { DesignPlan } from "./capacity/designs/plan-designs.ts";
export { type PlanHooks as PlanExecution, type PlanOptions, PlanStopped } from "./capacity/plan-options.ts";
export { checkJsonSchema } from "./check/config.ts";
export type { Model, PolicyModel, RunOptions, ScenarioModel } from "./cluster/model/model.ts";
export { simulate } from "./cluster/simulate.ts";
export type { EtcdStudyModel, EtcdVariant } from "./etcd/standalone/model.ts";
export type { EtcdReplication } from "./etcd/standalone/results.ts";
export { runEtcdVariant } from "./etcd/standalone/run.ts";
export type { ExecuteOptions } from "./experiments/execution/execute.ts";
export type { Experiment, RunError, VariantVerdict } from "./experiments/execution/kind.ts";
export { importOpenb, type OpenbImportOptions } from "./experiments/import/openb.ts";
export { importSnapshot, type SnapshotImportOptions } from "./experiments/import/snapshot.ts";
export { type ImportedTrace, importTrace, type TraceImportOptions } from "./experiments/import/trace.ts";
export type { ImportedScenario } from "./experiments/import/write-scenario.ts";
export { BadInput } from "./experiments/input/bad-input.ts";
export type { EtcdExperimentResult } from "./experiments/results/etcd-result.ts";
export { writeEtcdResult } from "./experiments/results/etcd-tables.ts";
export type {
  ExperimentHeader,
  ExperimentOptions,
  FailedScenarioRun,
  NamedRun,
  Progress,
  ScenarioOutcome,
} from "./experiments/runner/experiment.ts";
export { objectiveContext } from "./experiments/runner/objective-context.ts";
export type { Verdict } from "./experiments/runner/objectives.ts";
export { evaluateObjectives } from "./experiments/runner/objectives.ts";
export type { RunProgress } from "./experiments/runner/runner.ts";
export type { RunIndex, Shard } from "./experiments/runner/runs.ts";
export type { Difference, Observation, SampleStatistics } from "./experiments/statistics/statistics.ts";
export type { ComparisonRow, Summary, SummaryRow } from "./experiments/statistics/summary.ts";
export { summarise } from "./experiments/statistics/summary.ts";
export type { FileSource } from "./kube/read/files.ts";
export { fileSource } from "./kube/read/files.ts";
export { formatProblem, Problems } from "./kube/read/problems.ts";
export { TRACE_FORMATS } from "./kube/traces/formats.ts";
export {
  type AssessedFiles,
  assess,
  type CompiledScenario,
  compile,
  compileStarter,
  type Execution,
  type ExperimentDetails,
  type ExperimentResult,
  executeExperiment,
  loadScenario,
  mergeShards,
  planCapacity,
  type ReleasedCapacityPlan as CapacityPlan,
  type ReleasedMultiPoolPlan as MultiPoolPlan,
  type ReleasedMultiPoolReport as MultiPoolReport,
  type ReleasedSinglePoolPlan as SinglePoolPlan,
  type ReleasedSinglePoolReport as SinglePoolReport,
  runExperiment,
  writeResult,
} from "./library/calls.ts";
export {
  compareDrill,
  type DrillOptions,
  planDesign,
  writeDrillSheet,
} from "./library/decisions.ts";
export { type Divergence, firstDivergence } from "./outages/divergence.ts";
export type { ClusterOptions, PlacedPod } from "./placement/cluster.ts";
export { PlacementCluster } from "./placement/cluster.ts";
export type { Outcome, Placement, ScheduleResult } from "./placement/schedule.ts";
export { schedulePending } from "./placement/schedule.ts";
export type { ScheduledChanges } from "./placement/schedule-after-changes.ts";
export { scheduleAfterChanges } from "./placement/schedule-after-changes.ts";
export type {
  ChangedSnapshot as ChangedCluster,
  SnapshotChanges as ClusterChanges,
} from "./placement/what-if.ts";
export { whatIf } from "./placement/what-if.ts";
export * from "./policies/authoring.ts";
export { loadPolicy, PolicyFileError } from "./policies/load.ts";
export { PolicyDefinitionError } from "./policies/policy-checks.ts";
export { defaultProfile } from "./policies/profiles.ts";
export { POLICY_REGISTRY, registryWith } from "./policies/registry.ts";
export { type BindingConstraint, bindingConstraints } from "./report/phrases/constraints.ts";
export type { Headline } from "./report/summary/types.ts";
export type { CompileOverrides, PlanRange } from "./scenario/compile/compile.ts";
export {
  type EtcdStudyOverrides,
  type LoadedEtcdStudy,
  loadEtcdStudy,
} from "./scenario/etcd-study/etcd-study.ts";
export { type StarterOptions, type StarterScenario, starterScenario } from "./scenario/init/starter.ts";
export {
  etcdStudyJsonSchema,
  scenarioJsonSchema,
  studyJsonSchema,
} from "./scenario/json-schema.ts";
export type { Objective } from "./scenario/objectives.ts";
export { type ParsedScenario, parseScenario, type ScenarioFile } from "./scenario/scenario.ts";
export type { Scenario } from "./scenario/schema/scenario.ts";
export type { Change } from "./snapshot/changes.ts";
export { applyChanges } from "./snapshot/changes.ts";
export type { ExplainOptions, Explanation, Preemption } from "./snapshot/explain.ts";
export { Explainer } from "./snapshot/explain.ts";
export type { Headroom } from "./snapshot/headroom.ts";
export { headroomFor } from "./snapshot/headroom.ts";
export { type AuditQuery, auditIsolation } from "./snapshot/isolation/audit.ts";
export {
  type ExportedIsolation,
  exportIsolation,
  type IsolationExportOptions,
} from "./snapshot/isolation/export.ts";
export type { NodeAnswer } from "./snapshot/node-answer.ts";
export { type AddressUsage, addressUsage } from "./snapshot/queries/addresses.ts";
export {
  type ExplainedSnapshot,
  type ExplainQuery,
  explainSnapshot,
} from "./snapshot/queries/explain-snapshot.ts";
export { explainPendingAt, type InspectedRun, nodeViews } from "./snapshot/queries/run-state.ts";
export {
  fitIntoSnapshot,
  type ScheduledSnapshot,
  type ScheduleQuery,
  scheduleSnapshot,
} from "./snapshot/queries/schedule-snapshot.ts";
export type { ReadObjects } from "./snapshot/read.ts";
export { readObjects } from "./snapshot/read.ts";
export type { Suggestion } from "./snapshot/suggestions.ts";
export type { ZoneUtilisation } from "./snapshot/utilisation.ts";
export { utilisationOf } from "./snapshot/utilisation.ts";
