/** Runs one scenario under its policies and summarises the results in memory. */
import type { CompactRun, Replication } from "../../base/metrics/replication.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { type ComparisonRow, type SummaryRow, summarise } from "../statistics/summary.ts";
import { type RunnerOptions, type RunPlan, runPlan } from "./runner.ts";
import { planRuns, type RunIndex, type RunOutcome } from "./runs.ts";
import { parseErrorText } from "./worker-messages.ts";

/** The outcome of one run of a scenario. A run is skipped if the experiment was stopped before the run ended. */
export type ScenarioOutcome<Run = Replication> =
  | { readonly status: "done"; readonly cell: RunIndex; readonly replication: Run }
  | { readonly status: "failed"; readonly cell: RunIndex; readonly error: string }
  | { readonly status: "skipped"; readonly cell: RunIndex };

/** Reported after every run. */
export interface Progress {
  /** Runs that have completed or failed. */
  readonly finished: number;
  readonly total: number;
  readonly outcome: ScenarioOutcome;
}

export interface ExperimentOptions extends RunnerOptions {
  readonly onProgress?: (progress: Progress) => void;
  /** Returns the command that repeats a failed run. */
  readonly repeatCommand?: (run: NamedRun) => string;
}

export interface NamedRun {
  readonly policy: string;
  readonly replication: number;
  readonly seed: string;
}

/** A run that ended in an error, which is a bug in Seatrial or in the user's policy file. */
export interface FailedScenarioRun extends NamedRun {
  readonly error: string;
  /** How to repeat the run. */
  readonly repeat: string;
  /** The user's policy file, if the error was thrown in it. */
  readonly policyFile?: string;
}

export interface ExperimentHeader {
  readonly name: string;
  readonly seed: string;
  readonly kubernetesVersion?: string | undefined;
  /** The first policy is the baseline. */
  readonly policies: readonly string[];
  /** The planned number of replications for each policy. */
  readonly replications: number;
  readonly warmUpUs: number;
  /** With `finishJobs`, this is the end of the longest run. */
  readonly horizonUs: number;
  readonly finishJobs?: true;
}

/** The results of one scenario. `Run` is the type of the data that is kept for each completed run. */
export interface ExperimentResult<Run = Replication> {
  readonly header: ExperimentHeader;
  /** The outcome of each run, sorted by policy and then by replication. */
  readonly outcomes: readonly ScenarioOutcome<Run>[];
  /** The runs that completed, sorted by policy and then by replication. */
  readonly replications: readonly Run[];
  readonly failed: readonly FailedScenarioRun[];
  /** Whether every run completed. */
  readonly complete: boolean;
  readonly summary: readonly SummaryRow[];
  readonly comparison: readonly ComparisonRow[];
}

/** The part of a result that reports need. */
export type CompactResult = ExperimentResult<CompactRun>;

/** Runs every replication of every policy. Failed runs are listed in the result and do not reject the promise. */
export async function runExperiment(
  scenario: ScenarioModel,
  options: ExperimentOptions,
): Promise<ExperimentResult> {
  const { onProgress, repeatCommand, ...runner } = options;
  const runs = planRuns(scenario.policies.length, scenario.replications);
  let finished = 0;
  const outcomes = await runScenario(scenario, runs, {
    ...runner,
    onOutcome: (outcome) => onProgress?.({ finished: ++finished, total: runs.length, outcome }),
  });
  return resultOf(scenario, outcomes, repeatCommand);
}

/** Runs the given runs of a scenario and returns their outcomes in the same order. */
export async function runScenario(
  scenario: ScenarioModel,
  runs: readonly RunIndex[],
  { onOutcome, ...runner }: RunnerOptions & { readonly onOutcome?: (outcome: ScenarioOutcome) => void },
): Promise<ScenarioOutcome[]> {
  const plan = scenarioPlan(scenario, runs, (run) => run);
  const outcomes = await runPlan(plan, {
    ...runner,
    onProgress: (_, run) => onOutcome?.(scenarioOutcome(run)),
  });
  return outcomes.map(scenarioOutcome);
}

/** Describes a scenario's runs to the runner, as an experiment with a single variant. */
export function scenarioPlan<Run>(
  scenario: ScenarioModel,
  runs: readonly RunIndex[],
  keep: (run: Replication, index: RunIndex) => Run,
): RunPlan<"cluster", Run> {
  return {
    variantCount: 1,
    simulation: () => ({ kind: "cluster", ...scenario }),
    runs: () => runs,
    keep,
    endsWorkers: scenario.policies.some(({ file }) => file !== undefined),
  };
}

export function scenarioOutcome<Run>(run: RunOutcome<Run>): ScenarioOutcome<Run> {
  const cell = { policyIndex: run.policyIndex, replication: run.replication };
  switch (run.status) {
    case "done":
      return { status: "done", cell, replication: run.read() };
    case "failed":
      return { status: "failed", cell, error: run.error };
    case "skipped":
      return { status: "skipped", cell };
  }
}

/**
 * Builds the experiment's result from the outcomes, which must be sorted by policy and then by replication.
 */
export function resultOf<Run extends CompactRun>(
  scenario: ScenarioModel,
  outcomes: readonly ScenarioOutcome<Run>[],
  repeatCommand: (run: NamedRun) => string = describeRun,
): ExperimentResult<Run> {
  const policies = scenario.policies.map((policy) => policy.name);
  const replications = outcomes.flatMap((outcome) =>
    outcome.status === "done" ? [outcome.replication] : [],
  );
  const failed = outcomes.flatMap((outcome) =>
    outcome.status === "failed"
      ? [failedScenarioRun(scenario, outcome.cell, outcome.error, repeatCommand)]
      : [],
  );
  const { rows, comparison } = summarise(policies, replications);
  const { name, seed, kubernetesVersion, warmUpUs, horizonUs, finishJobs, earlyEnd } = scenario.model;
  return {
    header: {
      name,
      seed,
      kubernetesVersion,
      policies,
      replications: scenario.replications,
      warmUpUs,
      horizonUs: replications.reduce(
        (latest, { endUs = 0 }) => Math.max(latest, endUs),
        earlyEnd?.fromUs ?? horizonUs,
      ),
      ...(finishJobs && { finishJobs }),
    },
    outcomes,
    replications,
    failed,
    complete: replications.length === outcomes.length,
    summary: rows,
    comparison,
  };
}

export function failedScenarioRun(
  { policies, model }: ScenarioModel,
  { policyIndex, replication }: RunIndex,
  error: string,
  repeatCommand: (run: NamedRun) => string,
): FailedScenarioRun {
  const { name = `policy ${policyIndex}`, file } = policies[policyIndex] ?? {};
  const named = { policy: name, replication, seed: model.seed };
  return { ...named, error, repeat: repeatCommand(named), ...policyFileIfThrownIn(file, error) };
}

/** Attributes an error to the user's policy file if the top frame of its stack is in that file, or if the run did not advance. */
export function policyFileIfThrownIn(
  file: string | undefined,
  stack: string,
): { readonly policyFile?: string } {
  if (file === undefined) return {};
  const { topFrame, isLivelock } = parseErrorText(stack);
  const name = file.slice(Math.max(file.lastIndexOf("/"), file.lastIndexOf("\\")) + 1);
  return topFrame.includes(name) || isLivelock ? { policyFile: file } : {};
}

function describeRun({ policy, replication, seed }: NamedRun): string {
  return `policy "${policy}", replication ${replication}, seed "${seed}"`;
}
