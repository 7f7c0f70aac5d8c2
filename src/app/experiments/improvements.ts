/** Runs the search of `seatrial run --try-fixes` after the scenario's own runs. */

import { type Assessment, assess, type Subject } from "../../assessment/assess.js";
import type { CompactRun, Replication } from "../../base/metrics/replication.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import { scenarioPlan } from "../../experiments/runner/experiment.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import { runPlan } from "../../experiments/runner/runner.js";
import { compareTableOrder, planRuns, type RunOutcome } from "../../experiments/runner/runs.js";
import {
  comparedAs,
  effectsBetween,
  missedIn,
  type VersionResults,
} from "../../remedies/improvements/effects.js";
import { EditedFiles } from "../../remedies/improvements/files.js";
import { runsUnder } from "../../remedies/improvements/screening.js";
import { CHANGES_MAX, findImprovements, type Simulate } from "../../remedies/improvements/search.js";
import type { Improvements } from "../../remedies/improvements/types.js";
import { versionResults } from "../../remedies/improvements/version-results.js";

/** `outcomes` are the completed runs of the unchanged scenario. Without its assessment, no change gets one either. */
export function tryFixes(
  { opened, outcomes = [], ...original }: Subject,
  challenged: Assessment | undefined,
  { progressOf, ...runner }: FollowUpOptions,
  screens = true,
): Promise<Improvements> {
  const isEachFailure = opened.options.eachFailure === true && opened.options.failure === undefined;
  const before = versionResults(original, outcomes, isEachFailure, challenged);
  const simulate: Simulate = (scenario, count, files) => {
    const { compiled } = scenario;
    const ended: RunOutcome<CompactRun>[] = [];
    return async (failures) => {
      const isWanted = failures && runsUnder(failures, { model: compiled.model, isEachFailure });
      const isDone = new Set(ended.map(({ replication }) => replication));
      const runs = planRuns(1, compiled.replications).filter(
        ({ replication }) => !isDone.has(replication) && (isWanted?.(replication) ?? true),
      );
      const onProgress = progressOf?.(`change ${count} of at most ${CHANGES_MAX}`);
      const options = { ...runner, ...(onProgress && { onProgress, onRunning: onProgress }) };
      ended.push(...(await runPlan(scenarioPlan(compiled, runs, compact), options)));
      ended.sort(compareTableOrder);
      if (ended.some(({ status }) => status === "skipped")) return undefined;
      const failed = ended.find((run) => run.status === "failed");
      if (failed !== undefined) return { error: failed.error.split("\n", 1).join() };
      const after = versionResults(scenario, ended, isEachFailure);
      // A screening recommends nothing, so it needs no challenge.
      const doubtful = challenged && !failures ? doubtfulFailures(before, after, challenged) : [];
      if (doubtful.length === 0) return after;
      const assessed = await assess({ ...scenario, opened: files.edited(), outcomes: ended }, "change", {
        ...options,
        isWanted: ({ name }) => doubtful.includes(comparedAs(name, after)),
      });
      if (assessed?.omission?.kind === "policyError") return { error: assessed.omission.error };
      return assessed && versionResults(scenario, ended, isEachFailure, assessed);
    };
  };
  return keepingWorkers(() => findImprovements(new EditedFiles(opened), before, simulate, screens));
}

/** Returns the failures under which a change may only seem to help, because its own runs had lucky placements. */
function doubtfulFailures(
  before: VersionResults,
  after: VersionResults,
  { chosenRuns }: Assessment,
): string[] {
  if (missedIn(after) === 0 && missedIn(before) > 0)
    return after.model.failures.map(({ name }) => comparedAs(name, after));
  return [
    ...chosenRuns.map(({ failure }) => comparedAs(failure, before)),
    ...effectsBetween(before, after).better.flatMap(
      ({ measure, failure }) => (measure === "objective" && failure) || [],
    ),
  ];
}

function compact({ pods: _pods, nodes: _nodes, events: _events, ...run }: Replication): CompactRun {
  return run;
}
