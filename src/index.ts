/**
 * The public API of Seatrial (docs/reference/library.md). It has one function for each step from a scenario
 * file to result tables (parseScenario, compile, simulate, summarise, writeResult), the analyses behind the
 * commands, and everything that policy files import.
 */

export type { AssessFilesOptions as AssessOptions } from "./app/experiments/assess.js";
export { type CheckExecution, type CheckManifestsOptions, checkManifests } from "./app/experiments/check.js";
export { type CheckFormat, formatCheck } from "./app/experiments/check-folder.js";
export { type ClusterJobOptions, clusterJob } from "./app/experiments/cluster-job.js";
export { type EtcdExperimentOptions, runEtcdExperiment } from "./app/experiments/etcd.js";
export { type InitializedScenario, type InitOptions, initScenario } from "./app/experiments/init/init.js";
export { type OpenExperimentOptions, openExperiment } from "./app/experiments/open.js";
export type { WriteOptions } from "./app/experiments/scenario-files.js";
export { type ValidatedFile, validateFiles } from "./app/experiments/validate.js";
export {
  searchWorstCase,
  type WorstCaseOptions,
  type WorstCaseResult as WorstCase,
} from "./app/experiments/worst.js";
export type { Finding, Fix } from "./base/check/result.js";
export type { CheckReview } from "./base/check/review.js";
export type {
  EventRow,
  FailureRow,
  MetricValue,
  PodRow,
  Replication,
  SeriesTable,
  StageName,
} from "./base/metrics/replication.js";
export { STAGES } from "./base/metrics/replication.js";
export type { ProblemFacts as Problem, Severity } from "./base/problem.js";
export type {
  CapacityResult,
  CapacitySearch,
  CountCheck as CapacityVerdict,
  Evaluation,
} from "./capacity/bisection.js";
export { findCapacity } from "./capacity/bisection.js";
export type { DesignPlan } from "./capacity/designs/plan-designs.js";
export { type PlanHooks as PlanExecution, type PlanOptions, PlanStopped } from "./capacity/plan-options.js";
export { checkJsonSchema } from "./check/config.js";
export type { Model, PolicyModel, RunOptions, ScenarioModel } from "./cluster/model/model.js";
export { simulate } from "./cluster/simulate.js";
export type { EtcdStudyModel, EtcdVariant } from "./etcd/standalone/model.js";
export type { EtcdReplication } from "./etcd/standalone/results.js";
export { runEtcdVariant } from "./etcd/standalone/run.js";
export type { ExecuteOptions } from "./experiments/execution/execute.js";
export type { Experiment, RunError, VariantVerdict } from "./experiments/execution/kind.js";
export { importOpenb, type OpenbImportOptions } from "./experiments/import/openb.js";
export { importSnapshot, type SnapshotImportOptions } from "./experiments/import/snapshot.js";
export { type ImportedTrace, importTrace, type TraceImportOptions } from "./experiments/import/trace.js";
export type { ImportedScenario } from "./experiments/import/write-scenario.js";
export { BadInput } from "./experiments/input/bad-input.js";
export type { EtcdExperimentResult } from "./experiments/results/etcd-result.js";
export { writeEtcdResult } from "./experiments/results/etcd-tables.js";
export type {
  ExperimentHeader,
  ExperimentOptions,
  FailedScenarioRun,
  NamedRun,
  Progress,
  ScenarioOutcome,
} from "./experiments/runner/experiment.js";
export { objectiveContext } from "./experiments/runner/objective-context.js";
export type { Verdict } from "./experiments/runner/objectives.js";
export { evaluateObjectives } from "./experiments/runner/objectives.js";
export type { RunProgress } from "./experiments/runner/runner.js";
export type { RunIndex, Shard } from "./experiments/runner/runs.js";
export type { Difference, Observation, SampleStatistics } from "./experiments/statistics/statistics.js";
export type { ComparisonRow, Summary, SummaryRow } from "./experiments/statistics/summary.js";
export { summarise } from "./experiments/statistics/summary.js";
export type { FileSource } from "./kube/read/files.js";
export { fileSource } from "./kube/read/files.js";
export { formatProblem, Problems } from "./kube/read/problems.js";
export { TRACE_FORMATS } from "./kube/traces/formats.js";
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
} from "./library/calls.js";
export {
  compareDrill,
  type DrillOptions,
  planDesign,
  writeDrillSheet,
} from "./library/decisions.js";
export { type Divergence, firstDivergence } from "./outages/divergence.js";
export type { ClusterOptions, PlacedPod } from "./placement/cluster.js";
export { PlacementCluster } from "./placement/cluster.js";
export type { Outcome, Placement, ScheduleResult } from "./placement/schedule.js";
export { schedulePending } from "./placement/schedule.js";
export type { ScheduledChanges } from "./placement/schedule-after-changes.js";
export { scheduleAfterChanges } from "./placement/schedule-after-changes.js";
export type {
  ChangedSnapshot as ChangedCluster,
  SnapshotChanges as ClusterChanges,
} from "./placement/what-if.js";
export { whatIf } from "./placement/what-if.js";
export * from "./policies/authoring.js";
export { loadPolicy, PolicyFileError } from "./policies/load.js";
export { PolicyDefinitionError } from "./policies/policy-checks.js";
export { defaultProfile } from "./policies/profiles.js";
export { POLICY_REGISTRY, registryWith } from "./policies/registry.js";
export { type BindingConstraint, bindingConstraints } from "./report/phrases/constraints.js";
export type { Headline } from "./report/summary/types.js";
export type { CompileOverrides, PlanRange } from "./scenario/compile/compile.js";
export {
  type EtcdStudyOverrides,
  type LoadedEtcdStudy,
  loadEtcdStudy,
} from "./scenario/etcd-study/etcd-study.js";
export { type StarterOptions, type StarterScenario, starterScenario } from "./scenario/init/starter.js";
export {
  etcdStudyJsonSchema,
  scenarioJsonSchema,
  studyJsonSchema,
} from "./scenario/json-schema.js";
export type { Objective } from "./scenario/objectives.js";
export { type ParsedScenario, parseScenario, type ScenarioFile } from "./scenario/scenario.js";
export type { Scenario } from "./scenario/schema/scenario.js";
export type { Change } from "./snapshot/changes.js";
export { applyChanges } from "./snapshot/changes.js";
export type { ExplainOptions, Explanation, Preemption } from "./snapshot/explain.js";
export { Explainer } from "./snapshot/explain.js";
export type { Headroom } from "./snapshot/headroom.js";
export { headroomFor } from "./snapshot/headroom.js";
export { type AuditQuery, auditIsolation } from "./snapshot/isolation/audit.js";
export {
  type ExportedIsolation,
  exportIsolation,
  type IsolationExportOptions,
} from "./snapshot/isolation/export.js";
export type { NodeAnswer } from "./snapshot/node-answer.js";
export { type AddressUsage, addressUsage } from "./snapshot/queries/addresses.js";
export {
  type ExplainedSnapshot,
  type ExplainQuery,
  explainSnapshot,
} from "./snapshot/queries/explain-snapshot.js";
export { explainPendingAt, type InspectedRun, nodeViews } from "./snapshot/queries/run-state.js";
export {
  fitIntoSnapshot,
  type ScheduledSnapshot,
  type ScheduleQuery,
  scheduleSnapshot,
} from "./snapshot/queries/schedule-snapshot.js";
export type { ReadObjects } from "./snapshot/read.js";
export { readObjects } from "./snapshot/read.js";
export type { Suggestion } from "./snapshot/suggestions.js";
export type { ZoneUtilisation } from "./snapshot/utilisation.js";
export { utilisationOf } from "./snapshot/utilisation.js";
