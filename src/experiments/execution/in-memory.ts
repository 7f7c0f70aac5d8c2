/** Runs an experiment with its challenge, but without a journal or result files. */
import { type RunProgress, runPlan } from "../runner/runner.ts";
import type { Experiment, ExperimentEvaluation, FollowUpOptions } from "./kind.ts";

export interface InMemoryOptions extends FollowUpOptions {
  /** Called as each run ends, and from time to time during a long run. */
  readonly onProgress?: (progress: RunProgress) => void;
}

/** Throws if a run fails. */
export async function evaluateInMemory<Details, Setup, Result>(
  experiment: Experiment<Details, Setup, Result>,
  options: InMemoryOptions,
): Promise<Omit<ExperimentEvaluation<Details>, "write">> {
  const { kind, head, setup, plan } = experiment;
  const { onProgress, ...runner } = options;
  const { onCertainFail } = runner;
  const watch = onCertainFail && experiment.watchRuns?.({ onRow: () => {}, onCertainFail });
  const outcomes = await runPlan(plan, {
    ...runner,
    onProgress: (progress, run) => {
      if (run.status === "done") watch?.runEnded(run.read());
      onProgress?.(progress);
    },
    ...(onProgress && { onRunning: onProgress }),
  });
  for (const outcome of outcomes) {
    if (outcome.status !== "failed") continue;
    const { repeat, error } = kind.describeFailure(setup, outcome, head);
    throw new Error(repeat === undefined ? error : `${repeat}: ${error}`);
  }
  options.signal?.throwIfAborted();
  const assessed = (await experiment.followUp?.(outcomes, runner)) ?? setup;
  options.signal?.throwIfAborted();
  const { details, verdicts, warnings } = kind.evaluate(assessed, outcomes, head);
  return { details, verdicts, warnings: [...new Set([...experiment.warnings, ...warnings])] };
}
