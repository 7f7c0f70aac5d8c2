/** The functions and types of the library whose data has former names. Each translates, and calls the real one. */

import * as assessment from "../app/experiments/assess.js";
import * as etcd from "../app/experiments/etcd.js";
import * as merge from "../app/experiments/merge.js";
import type * as open from "../app/experiments/open.js";
import * as planning from "../app/experiments/plan.js";
import * as scenarioFiles from "../app/experiments/scenario-files.js";
import * as worst from "../app/experiments/worst.js";
import type { Replication } from "../base/metrics/replication.js";
import { type Former, returning, taking, withCurrentNames, withFormerNames } from "../base/translation.js";
import type * as multiPool from "../capacity/multi-pool-report.js";
import type * as planOptions from "../capacity/plan-options.js";
import type * as singlePool from "../capacity/single-pool.js";
import type * as model from "../cluster/model/model.js";
import * as simulation from "../cluster/simulate.js";
import type * as etcdModel from "../etcd/standalone/model.js";
import * as etcdRun from "../etcd/standalone/run.js";
import * as execution from "../experiments/execution/execute.js";
import type * as csv from "../experiments/results/csv.js";
import type * as etcdResult from "../experiments/results/etcd-result.js";
import * as etcdTables from "../experiments/results/etcd-tables.js";
import type { WritableRun } from "../experiments/results/run-table.js";
import * as experiment from "../experiments/runner/experiment.js";
import * as divergence from "../outages/divergence.js";
import type { Headline } from "../report/summary/types.js";
import * as compiler from "../scenario/compile/compile.js";
import * as etcdStudy from "../scenario/etcd-study/etcd-study.js";
import * as starter from "../scenario/init/starter.js";
import * as parser from "../scenario/scenario.js";
import type * as schema from "../scenario/schema/scenario.js";
import * as runState from "../snapshot/queries/run-state.js";
import * as NAMES from "./former-names.js";

export type Scenario = Former<schema.Scenario, typeof NAMES.SCENARIO>;
export type ScenarioFile = Former<parser.ScenarioFile, typeof NAMES.SCENARIO_FILE>;
export type ParsedScenario = Former<parser.ParsedScenario, typeof NAMES.PARSED>;
export type CompiledScenario = Former<compiler.CompiledScenario, typeof NAMES.COMPILED>;
export type Model = Former<model.Model, typeof NAMES.MODEL>;
export type ScenarioModel = Former<model.ScenarioModel, typeof NAMES.SCENARIO_MODEL>;
export type InspectedRun = Former<runState.InspectedRun, typeof NAMES.WITH_MODEL>;
export type ExperimentResult<Run = Replication> = Former<
  experiment.ExperimentResult<Run>,
  typeof NAMES.RESULT
>;
export type Execution<Details> = Former<execution.Execution<Details>, typeof NAMES.EXECUTION> & {
  /** It is absent if `details` is. */
  readonly verdict?: Headline;
};
export type AssessedFiles = Former<assessment.AssessedFiles, typeof NAMES.EXECUTION>;
export type ExperimentDetails = Former<open.ExperimentDetails, typeof NAMES.EXECUTION.details>;
export type WorstCase = Former<worst.WorstCaseResult, typeof NAMES.WORST_CASE>;
export type ReleasedSinglePoolPlan = Former<singlePool.SinglePoolPlan, typeof NAMES.CAPACITY_PLAN>;
export type ReleasedSinglePoolReport = ReleasedSinglePoolPlan["report"];
export type ReleasedMultiPoolPlan = Former<multiPool.MultiPoolPlan, typeof NAMES.CAPACITY_PLAN>;
export type ReleasedMultiPoolReport = ReleasedMultiPoolPlan["report"];
export type ReleasedCapacityPlan = ReleasedSinglePoolPlan | ReleasedMultiPoolPlan;
export type EtcdVariant = Former<etcdModel.EtcdVariant, typeof NAMES.ETCD_VARIANT>;
export type EtcdStudyModel = Former<etcdModel.EtcdStudyModel, typeof NAMES.ETCD_STUDY>;
export type LoadedEtcdStudy = Former<etcdStudy.LoadedEtcdStudy, typeof NAMES.WITH_ETCD_STUDY>;
export type EtcdExperimentResult = Former<etcdResult.EtcdExperimentResult, typeof NAMES.WITH_ETCD_STUDY>;

export const parseScenario = returning(parser.parseScenario, NAMES.PARSED);
export const compile = returning(taking(compiler.compile, NAMES.SCENARIO_FILE), NAMES.COMPILED);
export const loadScenario = returning(compiler.loadScenario, NAMES.COMPILED);
export const compileStarter = returning(starter.compileStarter, NAMES.COMPILED);
export const simulate = taking(simulation.simulate, NAMES.MODEL);
export const runExperiment = returning(taking(experiment.runExperiment, NAMES.SCENARIO_MODEL), NAMES.RESULT);
export const firstDivergence = taking(divergence.firstDivergence, NAMES.SCENARIO_MODEL);
export const explainPendingAt = taking(runState.explainPendingAt, NAMES.WITH_MODEL);
export const nodeViews = taking(runState.nodeViews, NAMES.WITH_MODEL);
export const searchWorstCase = returning(worst.searchWorstCase, NAMES.WORST_CASE);
export const assess = returning(assessment.assessFiles, NAMES.EXECUTION);
export const loadEtcdStudy = returning(etcdStudy.loadEtcdStudy, NAMES.WITH_ETCD_STUDY);
export const runEtcdVariant = taking(etcdRun.runEtcdVariant, NAMES.ETCD_STUDY);
export const runEtcdExperiment = returning(
  taking(etcd.runEtcdExperiment, NAMES.ETCD_STUDY),
  NAMES.WITH_ETCD_STUDY,
);

export async function executeExperiment<Details, Setup, Result>(
  ...args: Parameters<typeof execution.executeExperiment<Details, Setup, Result>>
): Promise<Execution<Details>> {
  return withVerdict(await execution.executeExperiment(...args));
}

export function mergeShards(...args: Parameters<typeof merge.mergeShards>) {
  return withVerdict(merge.mergeShards(...args));
}

function withVerdict<Details>(ended: execution.Execution<Details>): Execution<Details> {
  // A program can define a kind of experiment, whose details have no answer.
  const { answer } = (ended.details ?? {}) as Partial<open.ExperimentDetails>;
  return { ...(answer && { verdict: answer.verdict }), ...withFormerNames(ended, NAMES.EXECUTION) };
}

export function writeResult(
  directory: string,
  result: ExperimentResult<WritableRun>,
  options: scenarioFiles.WriteOptions,
) {
  return scenarioFiles.writeResult(directory, withCurrentNames(result, NAMES.RESULT), options);
}

export function writeEtcdResult(
  directory: string,
  result: EtcdExperimentResult,
  version: string,
  inputs?: Omit<csv.ExperimentInputs, "policies">,
) {
  return etcdTables.writeEtcdResult(
    directory,
    withCurrentNames(result, NAMES.WITH_ETCD_STUDY),
    version,
    inputs,
  );
}

export interface PlanExecution extends Omit<planOptions.PlanHooks, "onSearch"> {
  /** Called once before the search over a single pool starts. */
  readonly onSearch?: (range: compiler.PlanRange, compiled: ScenarioModel) => void;
}

export async function planCapacity(
  file: string,
  options: planOptions.PlanOptions,
  hooks: PlanExecution,
): Promise<ReleasedCapacityPlan & { readonly verdict: Headline }> {
  const plan = await planning.planCapacity(file, options, {
    ...hooks,
    onSearch: (range, compiled) => hooks.onSearch?.(range, withFormerNames(compiled, NAMES.SCENARIO_MODEL)),
  });
  return { verdict: planning.planVerdict(plan), ...withFormerNames(plan, NAMES.CAPACITY_PLAN) };
}
