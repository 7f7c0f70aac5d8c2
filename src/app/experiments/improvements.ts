/** Runs the search of `seatrial run --try-fixes` after the scenario's own runs. */

import type { CompactRun, Replication } from "../../base/metrics/replication.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import type { OpenedScenario, ValidatedScenario } from "../../experiments/input/open-scenario.js";
import { scenarioPlan } from "../../experiments/runner/experiment.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import { runPlan } from "../../experiments/runner/runner.js";
import { compareTableOrder, planRuns, type RunOutcome } from "../../experiments/runner/runs.js";
import { EditedFiles } from "../../remedies/improvements/files.js";
import { runsUnder } from "../../remedies/improvements/screening.js";
import { CHANGES_MAX, findImprovements, type Simulate } from "../../remedies/improvements/search.js";
import type { Improvements } from "../../remedies/improvements/types.js";
import { versionResults } from "../../remedies/improvements/version-results.js";

type Scenario = Pick<ValidatedScenario, "compiled" | "objectives">;

/** `outcomes` are the completed runs of the unchanged scenario. */
export function tryFixes(
  opened: OpenedScenario,
  original: Scenario,
  outcomes: readonly RunOutcome<CompactRun>[],
  { progressOf, ...runner }: FollowUpOptions,
  screens = true,
): Promise<Improvements> {
  const isEachFailure = opened.options.eachFailure === true;
  const simulate: Simulate = (scenario, count) => {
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
      return failed === undefined
        ? versionResults(scenario, ended, isEachFailure)
        : { error: failed.error.split("\n", 1).join() };
    };
  };
  return keepingWorkers(() =>
    findImprovements(
      new EditedFiles(opened),
      versionResults(original, outcomes, isEachFailure),
      simulate,
      screens,
    ),
  );
}

function compact({ pods: _pods, nodes: _nodes, events: _events, ...run }: Replication): CompactRun {
  return run;
}
