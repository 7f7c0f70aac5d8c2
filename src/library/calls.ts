/** The functions of the library whose results docs/reference/library.md shows in another form than the simulator's. */

import {
  type AssessedFiles as Assessed,
  type AssessFilesOptions,
  assessFiles,
} from "../app/experiments/assess.ts";
import * as merge from "../app/experiments/merge.ts";
import type * as open from "../app/experiments/open.ts";
import * as planning from "../app/experiments/plan.ts";
import * as scenarioFiles from "../app/experiments/scenario-files.ts";
import { PLAN_REPORT } from "../assessment/released-reasons.ts";
import type { Replication } from "../base/metrics/replication.ts";
import { type Former, withCurrentNames, withFormerNames } from "../base/translation.ts";
import type * as multiPool from "../capacity/multi-pool-report.ts";
import type { PlanHooks, PlanOptions } from "../capacity/plan-options.ts";
import type * as singlePool from "../capacity/single-pool.ts";
import * as execution from "../experiments/execution/execute.ts";
import type { WritableRun } from "../experiments/results/run-table.ts";
import * as experiment from "../experiments/runner/experiment.ts";
import { SCENARIO_ANSWER } from "../report/summary/released-summary.ts";
import type { Headline } from "../report/summary/types.ts";
import * as compiler from "../scenario/compile/compile.ts";
import * as starter from "../scenario/init/starter.ts";

// The manual calls the scenario of a result `study`. An `answer` is the one of --json, and a plan's `report` that of plan.json.
const COMPILED = { compiled: "study" } as const;
const RESULT = { header: "study" } as const;
const EXECUTION = { details: { result: RESULT, answer: SCENARIO_ANSWER } } as const;
const PLAN = { report: PLAN_REPORT } as const;

export type CompiledScenario = Former<compiler.CompiledScenario, typeof COMPILED>;
export type ExperimentResult<Run = Replication> = Former<experiment.ExperimentResult<Run>, typeof RESULT>;
export type Execution<Details> = Former<execution.Execution<Details>, typeof EXECUTION> & {
  /** It is absent if `details` is. */
  readonly verdict?: Headline;
};
export type AssessedFiles = Former<Assessed, typeof EXECUTION>;
export type ExperimentDetails = Former<open.ExperimentDetails, typeof EXECUTION.details>;
export type ReleasedSinglePoolPlan = Former<singlePool.SinglePoolPlan, typeof PLAN>;
export type ReleasedSinglePoolReport = ReleasedSinglePoolPlan["report"];
export type ReleasedMultiPoolPlan = Former<multiPool.MultiPoolPlan, typeof PLAN>;
export type ReleasedMultiPoolReport = ReleasedMultiPoolPlan["report"];
export type ReleasedCapacityPlan = ReleasedSinglePoolPlan | ReleasedMultiPoolPlan;

export function compile(...args: Parameters<typeof compiler.compile>): CompiledScenario {
  return withFormerNames(compiler.compile(...args), COMPILED);
}

export function loadScenario(...args: Parameters<typeof compiler.loadScenario>) {
  return withFormerNames(compiler.loadScenario(...args), COMPILED);
}

export function compileStarter(...args: Parameters<typeof starter.compileStarter>) {
  return withFormerNames(starter.compileStarter(...args), COMPILED);
}

export async function runExperiment(
  ...args: Parameters<typeof experiment.runExperiment>
): Promise<ExperimentResult> {
  return withFormerNames(await experiment.runExperiment(...args), RESULT);
}

export function writeResult(
  directory: string,
  result: ExperimentResult<WritableRun>,
  options: scenarioFiles.WriteOptions,
) {
  return scenarioFiles.writeResult(directory, withCurrentNames(result, RESULT), options);
}

export async function assess(
  files: string | readonly string[],
  options?: AssessFilesOptions,
): Promise<AssessedFiles> {
  return withFormerNames(await assessFiles(files, options), EXECUTION);
}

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
  return { ...(answer && { verdict: answer.verdict }), ...withFormerNames(ended, EXECUTION) };
}

export async function planCapacity(
  file: string,
  options: PlanOptions,
  hooks: PlanHooks,
): Promise<ReleasedCapacityPlan & { readonly verdict: Headline }> {
  const plan = await planning.planCapacity(file, options, hooks);
  return { verdict: planning.planVerdict(plan), ...withFormerNames(plan, PLAN) };
}
