/** Simulates and evaluates node counts for both searches, and adds replications while the result is undecided. */

import type { FailureSummaryRow, Undecided } from "../assessment/judgement/certainty.js";
import { undecidedOf } from "../assessment/judgement/certainty.js";
import { assert } from "../base/assert.js";
import type { Replication } from "../base/metrics/replication.js";
import type { ScenarioModel } from "../cluster/model/model.js";
import {
  type ExperimentOptions,
  type ExperimentResult,
  resultOf,
  scenarioOutcome,
  scenarioPlan,
} from "../experiments/runner/experiment.js";
import { objectiveContext } from "../experiments/runner/objective-context.js";
import { evaluateObjectives, type Verdict } from "../experiments/runner/objectives.js";
import { type Journal, runPlan } from "../experiments/runner/runner.js";
import { planRuns } from "../experiments/runner/runs.js";
import { rowsByFailure, separateFailuresOf } from "../experiments/statistics/failure-runs.js";
import { replicationsFor } from "../scenario/compile/failures.js";
import type { Objective } from "../scenario/objectives.js";
import type { PlanJournal } from "./plan-journal.js";
import { isAborted, type PlanHooks, PlanStopped, poolOf } from "./plan-options.js";

export interface EvaluatedRuns {
  readonly result: ExperimentResult;
  readonly verdicts: readonly Verdict[];
  readonly undecided: readonly Undecided[];
  /** The statistics that the verdicts rest on. */
  readonly summary: readonly FailureSummaryRow[];
}

/**
 * Replications are added only up to this total. An objective that is still undecided at that point is
 * reported as undecided.
 */
const REPLICATIONS_MAX = 5_000;

export interface RunBatch extends Pick<ExperimentOptions, "repeatCommand"> {
  readonly execution: PlanHooks;
  /** The plan's results folder. */
  readonly folder: string;
  readonly journal: PlanJournal<Replication>;
  /** Names the batch in progress reports. */
  readonly label: string;
  readonly until: number | undefined;
  /** Called with the runs, also if one of them failed. They are read from the journal, so a late reader needs no memory until then. */
  readonly save?: (readResult: () => ExperimentResult) => void;
}

/** Throws {@link PlanStopped} if it is aborted, or if a run ends in an error, which says nothing about the counts. */
export async function simulateCounts(
  scenario: ScenarioModel,
  objectives: readonly Objective[],
  { execution, folder, journal, label, until, save, ...repeat }: RunBatch,
): Promise<EvaluatedRuns> {
  // An interrupted search can return other counts than a whole one, whose runs must not get into the journal.
  if (isAborted(execution)) throw new PlanStopped(folder);
  const onProgress = execution.onSimulating?.(label);
  const runs = await runUntilDecided(scenario, objectives, until, journal.nextBatch(), {
    ...poolOf(execution),
    ...repeat,
    ...(onProgress && { onProgress }),
  });
  if (isAborted(execution)) throw new PlanStopped(folder);
  execution.onFailedRuns?.(runs.result.failed);
  save?.(runs.readResult);
  if (runs.result.failed.length > 0) throw new PlanStopped(folder);
  assert(runs.result.complete && runs.result.replications.length > 0, "counts are judged by all their runs");
  return runs;
}

/**
 * Runs a scenario with one policy and evaluates its objectives. An objective is undecided if the confidence
 * interval of its metric contains the objective's limit. If `until` is set, replications are added while an
 * undecided objective has an interval whose half-width is more than `until` times its midpoint.
 */
async function runUntilDecided(
  scenario: ScenarioModel,
  objectives: readonly Objective[],
  until: number | undefined,
  journal: Journal<Replication>,
  options: ExperimentOptions,
): Promise<EvaluatedRuns & { readonly readResult: () => ExperimentResult }> {
  let compiled = { ...scenario, options: { ...scenario.options, pendingReasons: true } };
  const failures = separateFailuresOf(scenario.model);
  for (;;) {
    const readResult = await runMissing(compiled, journal, options);
    const result = readResult();
    const { policies, replications } = result.header;
    const verdicts = evaluateObjectives(
      objectives,
      policies,
      result.summary,
      objectiveContext(scenario.model, result.replications),
    );
    const summary = result.summary
      .filter(({ metric }) => metric === "failureRto" || objectives.some((one) => one.metric === metric))
      .flatMap((row): FailureSummaryRow[] =>
        failures.length > 1
          ? Array.from(rowsByFailure(row, failures), ([failure, own]) => ({ ...own, failure }))
          : [row],
      );
    const undecided = undecidedOf(verdicts, summary, Math.max(1, failures.length));
    const needed = until === undefined ? 0 : replicationsNeeded(undecided, until, replications);
    if (!result.complete || needed <= replications)
      return { result, readResult, verdicts, undecided, summary };
    compiled = { ...compiled, replications: replicationsFor(needed, scenario.model.failures) };
  }
}

/** Runs the replications that the journal lacks, and returns a function that reads the result of all. */
async function runMissing(
  compiled: ScenarioModel,
  journal: Journal<Replication>,
  { onProgress, repeatCommand, ...pool }: ExperimentOptions,
): Promise<() => ExperimentResult> {
  const outcomes = await runPlan(
    scenarioPlan(compiled, planRuns(1, compiled.replications), (run) => run),
    {
      ...pool,
      journal,
      onProgress: (progress, run) => onProgress?.({ ...progress, outcome: scenarioOutcome(run) }),
    },
  );
  return () => resultOf(compiled, outcomes.map(scenarioOutcome), repeatCommand);
}

/**
 * Returns the total number of replications to aim for next, or 0 if no more are needed. The total at most
 * doubles in one step, because the variance of a few runs is only a rough estimate.
 */
function replicationsNeeded(undecided: readonly Undecided[], until: number, replications: number): number {
  const wide = undecided.filter(({ low, high }) => high - low > until * Math.abs(high + low));
  if (wide.length === 0) return 0;
  const needed = Math.max(...wide.map((one) => one.replications));
  return Math.min(needed, 2 * replications, REPLICATIONS_MAX);
}
