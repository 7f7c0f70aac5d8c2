/** Implements `seatrial compare --until`, which adds replications until the ranking of the policies is settled. */
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { placeholdersOf } from "../../scenario/compile/wait-subjects.ts";
import { BadInput } from "../input/bad-input.ts";
import { isRankingSettled } from "../results/rankings.ts";
import type { CompactResult } from "../runner/experiment.ts";
import type { RunPlan } from "../runner/runner.ts";
import { planRuns } from "../runner/runs.ts";
import { separateFailuresOf } from "../statistics/failure-runs.ts";
import { type MeasuredRun, summarise } from "../statistics/summary.ts";

/** With fewer runs, a variance that is low by chance would often stop the comparison too early. */
const REPLICATIONS_MIN = 10;
/** The tables of all runs stay in memory until they are written. */
const REPLICATIONS_MAX = 200;

/**
 * Doubles the replications while the ranking is not settled. Each decision rests on all runs up to its number, so it
 * does not depend on the order in which runs end, or on whether they come from a journal.
 */
export function untilSettled<Run extends MeasuredRun>(
  plan: RunPlan<"cluster", Run>,
  scenario: ScenarioModel,
  precision: number,
): RunPlan<"cluster", Run> {
  const policies = scenario.policies.map(({ name }) => name);
  if (policies.length < 2) throw new BadInput(["--until: expected at least two policies to compare, got 1"]);
  if (scenario.model.failures.filter(({ separateRuns, isAdded }) => separateRuns && !isAdded).length > 1)
    throw new BadInput(["--until: expected failures without separateRuns; raise --replications instead"]);
  const turns = turnCountOf(scenario);
  return {
    ...plan,
    shardByVariant: true,
    runs(variant, findRun) {
      let count = Math.max(scenario.replications / turns, REPLICATIONS_MIN);
      for (; ; count = Math.min(2 * count, REPLICATIONS_MAX)) {
        const runs = planRuns(policies.length, count * turns);
        const results = runs.flatMap((run) => {
          const ended = findRun({ variant, ...run });
          return ended?.status === "done" ? [ended.read()] : [];
        });
        if (results.length < runs.length || count >= REPLICATIONS_MAX) return runs;
        if (isSettled(scenario, results, precision)) return runs;
      }
    },
  };
}

export function unsettledWarnings(
  scenario: ScenarioModel,
  result: CompactResult,
  precision: number,
): string[] {
  if (!result.complete || isSettled(scenario, result.replications, precision)) return [];
  return [
    `--until adds replications only up to ${REPLICATIONS_MAX}, and the ranking is not settled; raise --replications for more`,
  ];
}

function turnCountOf({ model }: ScenarioModel): number {
  return Math.max(1, separateFailuresOf(model).length);
}

/** The first turn decides. It has the file's own runs, and any others have the failures that were added for its objectives. */
function isSettled(scenario: ScenarioModel, runs: readonly MeasuredRun[], precision: number): boolean {
  const { model, policies, declaredMetrics = [] } = scenario;
  const names = policies.map(({ name }) => name);
  const turns = turnCountOf(scenario);
  const ofFirstTurn = runs.filter(({ replication }) => replication % turns === 0);
  const summary = summarise(names, ofFirstTurn).rows;
  return isRankingSettled(names, summary, declaredMetrics, placeholdersOf(model), precision);
}
