/** Connects `assess` to a plan: its journal, its progress, and the way in which it stops. Every search for node counts uses it. */

import { assess } from "../assessment/assess.ts";
import type { Assessment } from "../assessment/assessment.ts";
import { type RunsToSimulate, wholeRun } from "../assessment/own-runs.ts";
import { assert } from "../base/assert.ts";
import type { Replication } from "../base/metrics/replication.ts";
import type { Version } from "../experiments/input/derived-scenario.ts";
import { type ExperimentResult, resultOf, scenarioOutcome } from "../experiments/runner/experiment.ts";
import type { PlanJournal } from "./plan-journal.ts";
import { isAborted, measuresResponseTimes, type PlanHooks, PlanStopped, poolOf } from "./plan-options.ts";

export interface RunBatch extends Pick<RunsToSimulate<Replication>, "until" | "repeatCommand"> {
  readonly execution: PlanHooks;
  /** The plan's results folder. */
  readonly folder: string;
  readonly journal: PlanJournal<Replication>;
  /** Names the batch in progress reports. */
  readonly label: string;
  /** Called with the runs, also if one of them failed. They are read from the journal, so a late reader needs no memory until then. */
  readonly save?: (readResult: () => ExperimentResult) => void;
}

/** Throws {@link PlanStopped} if it is aborted, or if a run ends in an error, which says nothing about the counts. */
export async function assessCounts(
  { compiled, objectives }: Version,
  { execution, folder, journal, label, save, ...request }: RunBatch,
): Promise<Assessment<Replication>> {
  // An interrupted search can return other counts than a whole one, whose runs must not get into the journal.
  if (isAborted(execution)) throw new PlanStopped(folder);
  const onProgress = execution.onSimulating?.(label);
  let readResult: (() => ExperimentResult) | undefined;
  const runs: RunsToSimulate<Replication> = {
    ...request,
    keep: wholeRun,
    journal: journal.nextBatch(),
    onProgress: (progress, run) => onProgress?.({ ...progress, outcome: scenarioOutcome(run) }),
    onEnded: (ended, asRun) => {
      readResult = () => resultOf(asRun, ended.map(scenarioOutcome), request.repeatCommand);
    },
  };
  // Saved runs show all their metrics.
  const responseTimes = save !== undefined || measuresResponseTimes(objectives, execution);
  const options = { ...compiled.options, pendingReasons: true, responseTimes };
  const subject = { compiled: { ...compiled, options }, objectives, purpose: "plan", runs } as const;
  const assessment = await assess(subject, "runs", poolOf(execution));
  if (assessment === undefined || isAborted(execution)) throw new PlanStopped(folder);

  const { failed, complete, replications } = assessment.ownRuns;
  execution.onFailedRuns?.(failed);
  if (readResult !== undefined) save?.(readResult);
  if (failed.length > 0) throw new PlanStopped(folder);
  assert(complete && replications.length > 0, "counts are judged by all their runs");
  return assessment;
}
