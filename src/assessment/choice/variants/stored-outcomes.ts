/**
 * A study keeps only the metrics of a run, which do not show everything that a judgement needs, such as a lasting outage.
 * Each run therefore also stores its outcome, as JSON. That is a released format, which `merge` and `--resume` read.
 */

import type { CompactRun, MetricValue } from "../../../base/metrics/replication.ts";
import { withCurrentNames, withFormerNames } from "../../../base/translation.ts";
import type { StudyRun } from "../../../experiments/results/study-runs.ts";
import type { RunSummary } from "../../../experiments/runner/task.ts";
import type { MeasuredRun } from "../../../experiments/statistics/summary.ts";
import { migratedOutcome } from "../../../migration/study-shard.ts";
import type { TrialFacts } from "../../../outages/trial-facts.ts";
import type { PolicyOutcome } from "../../judgement/judge.ts";
import { outcomesOf } from "../../judgement/outcomes.ts";
import { WITH_STORED_REASONS } from "../../released-reasons.ts";

/** What is needed of a run to judge its variant. */
export type JudgedStudyRun = MeasuredRun & Pick<StudyRun, "outcomeJson">;

/** The verdicts are left out, because they need all runs of the variant. */
export function outcomeJsonOf({ series: _, ...run }: RunSummary | CompactRun, facts: TrialFacts): string {
  const outcomes = outcomesOf({ ...facts, runs: [run], verdicts: [] }, run.policy);
  const rtos = run.metrics.flatMap(({ metric, of, byFailure }) =>
    byFailure ? { metric, of, byFailure } : [],
  );
  return JSON.stringify(
    withFormerNames(outcomes, WITH_STORED_REASONS).map(({ verdicts: _none, ...outcome }) => ({
      ...outcome,
      ...(rtos.length > 0 && { rtos }),
    })),
  );
}

/** The table of metrics has no column for the parts of an RTO or a loss, so a run that was read from it gets them from its outcome. */
export function withStoredRtos(run: JudgedStudyRun): JudgedStudyRun {
  if (!run.outcomeJson?.includes('"rtos"')) return run;
  const [{ rtos = [] } = {}]: { rtos?: Partial<MetricValue>[] }[] = JSON.parse(run.outcomeJson);
  const metrics = run.metrics.map((value) => ({
    ...value,
    ...rtos.find(({ metric, of }) => metric === value.metric && of === value.of),
  }));
  return { ...run, metrics };
}

/** Returns undefined if the outcomes are unknown, as in a study that requires nothing. */
export function storedOutcomes({ outcomeJson }: Pick<StudyRun, "outcomeJson">): PolicyOutcome[] | undefined {
  if (outcomeJson === undefined) return undefined;
  const stored: Omit<PolicyOutcome, "verdicts">[] = withCurrentNames(
    JSON.parse(outcomeJson),
    WITH_STORED_REASONS,
  );
  return stored.map((outcome) => ({ ...migratedOutcome(outcome), verdicts: [] }));
}

/** Whether a failure occurred, or the outcomes are unknown. */
export function mayHaveFailed(run: Pick<StudyRun, "outcomeJson">): boolean {
  return storedOutcomes(run)?.some(({ failure }) => failure !== undefined) ?? true;
}
