/**
 * The public API of Seatrial (docs/reference/library.md). It has one function for each step from a scenario
 * file to result tables (parseScenario, compile, simulate, summarise, writeResult), the analyses behind the
 * commands, and everything that policy files import.
 */

export type {
  CapacityResult,
  CapacitySearch,
  CountCheck as CapacityVerdict,
  Evaluation,
} from "./analysis/capacity/bisection.js";
export { findCapacity } from "./analysis/capacity/bisection.js";
export type { MultiPoolPlan, MultiPoolReport } from "./analysis/capacity/multi-pool.js";
export type { CapacityPlan } from "./analysis/capacity/plan-capacity.js";
export { type PlanOptions, PlanStopped } from "./analysis/capacity/plan-options.js";
export type { SinglePoolPlan, SinglePoolReport } from "./analysis/capacity/single-pool.js";
export { checkJsonSchema } from "./analysis/check/config.js";
export { type BindingConstraint, bindingConstraints } from "./analysis/diagnosis/constraints.js";
export type { ExecuteOptions } from "./analysis/experiments/execute.js";
export type { Experiment, RunError, VariantVerdict } from "./analysis/experiments/kind.js";
export { type InitializedScenario, type InitOptions, initScenario } from "./analysis/import/init.js";
export { importOpenb, type OpenbImportOptions } from "./analysis/import/openb.js";
export { importSnapshot, type SnapshotImportOptions } from "./analysis/import/snapshot.js";
export { type ImportedTrace, importTrace, type TraceImportOptions } from "./analysis/import/trace.js";
export type { ImportedScenario } from "./analysis/import/write-scenario.js";
export { BadInput } from "./analysis/input/bad-input.js";
export { type AddressUsage, addressUsage } from "./analysis/inspect/addresses.js";
export { type ValidatedFile, validateFiles } from "./analysis/inspect/validate.js";
export { type AuditQuery, auditIsolation } from "./analysis/isolation/audit.js";
export {
  type ExportedIsolation,
  exportIsolation,
  type IsolationExportOptions,
} from "./analysis/isolation/export.js";
export type {
  ExperimentHeader,
  ExperimentOptions,
  FailedScenarioRun,
  NamedRun,
  Progress,
  ScenarioOutcome,
} from "./analysis/runner/experiment.js";
export type { Verdict } from "./analysis/runner/objectives.js";
export { evaluateObjectives } from "./analysis/runner/objectives.js";
export type { RunProgress } from "./analysis/runner/runner.js";
export type { RunIndex, Shard } from "./analysis/runner/runs.js";
export type { Divergence } from "./analysis/search/divergence.js";
export type { WorstCaseOptions } from "./analysis/search/worst.js";
export type { Change } from "./analysis/snapshot/changes.js";
export { applyChanges } from "./analysis/snapshot/changes.js";
export type { ClusterOptions, PlacedPod } from "./analysis/snapshot/cluster.js";
export { PlacementCluster } from "./analysis/snapshot/cluster.js";
export type { ExplainOptions, Explanation, Preemption } from "./analysis/snapshot/explain.js";
export { Explainer } from "./analysis/snapshot/explain.js";
export type { Headroom } from "./analysis/snapshot/headroom.js";
export { headroomFor } from "./analysis/snapshot/headroom.js";
export type { NodeAnswer } from "./analysis/snapshot/node-answer.js";
export {
  type ExplainedSnapshot,
  type ExplainQuery,
  explainSnapshot,
} from "./analysis/snapshot/queries/explain-snapshot.js";
export {
  fitIntoSnapshot,
  type ScheduledSnapshot,
  type ScheduleQuery,
  scheduleSnapshot,
} from "./analysis/snapshot/queries/schedule-snapshot.js";
export type { ReadObjects } from "./analysis/snapshot/read.js";
export { readObjects } from "./analysis/snapshot/read.js";
export type { Outcome, Placement, ScheduleResult } from "./analysis/snapshot/schedule.js";
export { schedulePending } from "./analysis/snapshot/schedule.js";
export type { ScheduledChanges } from "./analysis/snapshot/schedule-after-changes.js";
export { scheduleAfterChanges } from "./analysis/snapshot/schedule-after-changes.js";
export type { Suggestion } from "./analysis/snapshot/suggestions.js";
export type { ZoneUtilisation } from "./analysis/snapshot/utilisation.js";
export { utilisationOf } from "./analysis/snapshot/utilisation.js";
export type {
  ChangedSnapshot as ChangedCluster,
  SnapshotChanges as ClusterChanges,
} from "./analysis/snapshot/what-if.js";
export { whatIf } from "./analysis/snapshot/what-if.js";
export type { Difference, Observation, SampleStatistics } from "./analysis/statistics/statistics.js";
export type { ComparisonRow, Summary, SummaryRow } from "./analysis/statistics/summary.js";
export { summarise } from "./analysis/statistics/summary.js";
export { type CheckExecution, type CheckManifestsOptions, checkManifests } from "./app/experiments/check.js";
export { type CheckFormat, formatCheck } from "./app/experiments/check-folder.js";
export { type ClusterJobOptions, clusterJob } from "./app/experiments/cluster-job.js";
export type { EtcdExperimentOptions } from "./app/experiments/etcd.js";
export { type OpenExperimentOptions, openExperiment } from "./app/experiments/open.js";
export type { WriteOptions } from "./app/experiments/scenario-files.js";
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
export type { PolicyModel, RunOptions } from "./cluster/model/model.js";
export type { EtcdReplication } from "./etcd/standalone/results.js";
export type { FileSource } from "./kube/read/files.js";
export { fileSource } from "./kube/read/files.js";
export type { Problem, Severity } from "./kube/read/problems.js";
export { formatProblem, Problems } from "./kube/read/problems.js";
export { TRACE_FORMATS } from "./kube/traces/formats.js";
export {
  type CompiledScenario,
  compile,
  compileStarter,
  type EtcdExperimentResult,
  type EtcdStudyModel,
  type EtcdVariant,
  type Execution,
  type ExperimentDetails,
  type ExperimentResult,
  executeExperiment,
  explainPendingAt,
  firstDivergence,
  type InspectedRun,
  type LoadedEtcdStudy,
  loadEtcdStudy,
  loadScenario,
  type Model,
  mergeShards,
  nodeViews,
  type ParsedScenario,
  type PlanExecution,
  parseScenario,
  planCapacity,
  runEtcdExperiment,
  runEtcdVariant,
  runExperiment,
  type Scenario,
  type ScenarioFile,
  type ScenarioModel,
  searchWorstCase,
  simulate,
  type WorstCase,
  writeEtcdResult,
  writeResult,
} from "./library/calls.js";
export * from "./policies/authoring.js";
export { loadPolicy, PolicyFileError } from "./policies/load.js";
export { PolicyDefinitionError } from "./policies/policy.js";
export { defaultProfile } from "./policies/profiles.js";
export { POLICY_REGISTRY, registryWith } from "./policies/registry.js";
export type { CompileOverrides, PlanRange } from "./scenario/compile/compile.js";
export type { EtcdStudyOverrides } from "./scenario/etcd-study/etcd-study.js";
export { type StarterOptions, type StarterScenario, starterScenario } from "./scenario/init/starter.js";
export {
  etcdStudyJsonSchema,
  scenarioJsonSchema,
  studyJsonSchema,
} from "./scenario/json-schema.js";
export type { Objective } from "./scenario/objectives.js";

// Deprecated names of release 0.1.0. They keep working, but the manual documents only the names above.

export type {
  /** @deprecated Use `CapacityVerdict`. */
  CountCheck as Judgement,
} from "./analysis/capacity/bisection.js";
export type {
  /** @deprecated Use `ExperimentHeader`. */
  ExperimentHeader as StudyHeader,
  /** @deprecated Use `FailedScenarioRun`. */
  FailedScenarioRun as FailedCell,
  /** @deprecated Use `NamedRun`. */
  NamedRun as NamedCell,
  /** @deprecated Use `ScenarioOutcome`. */
  ScenarioOutcome as CellOutcome,
} from "./analysis/runner/experiment.js";
export type {
  /** @deprecated Use `RunIndex`. */
  RunIndex as Cell,
} from "./analysis/runner/runs.js";
export type {
  /** @deprecated Use `ScheduledChanges`. */
  ScheduledChanges as PlayedOut,
} from "./analysis/snapshot/schedule-after-changes.js";
export {
  /** @deprecated Use `scheduleAfterChanges`. */
  scheduleAfterChanges as playOut,
} from "./analysis/snapshot/schedule-after-changes.js";
export type {
  /** @deprecated Use `ChangedCluster`. */
  ChangedSnapshot as Aftermath,
  /** @deprecated Use `ClusterChanges`. */
  SnapshotChanges as Doings,
} from "./analysis/snapshot/what-if.js";
export type {
  /** @deprecated Use `SampleStatistics`. */
  SampleStatistics as Figures,
} from "./analysis/statistics/statistics.js";
export type {
  /** @deprecated Use `EtcdVariant`. */
  EtcdVariant as StudyCell,
  /** @deprecated Use `ScenarioModel`. */
  ScenarioModel as StudyModel,
} from "./library/calls.js";
export {
  /** @deprecated Use `runEtcdVariant`. */
  runEtcdVariant as playCell,
} from "./library/calls.js";
export {
  /** @deprecated Use `POLICY_REGISTRY`. */
  POLICY_REGISTRY as SHELF,
  /** @deprecated Use `registryWith`. */
  registryWith as shelfWith,
} from "./policies/registry.js";
