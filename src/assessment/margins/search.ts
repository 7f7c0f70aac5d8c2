/**
 * Finds the margins of `seatrial run --margins`: how far each input may get worse before a met objective is missed.
 *
 * A PASS rests on inputs that are partly guesses, such as the time in which a pod starts. A margin tells the user how wrong
 * one of them may be. For each objective that is met:
 * 1. Its runs are divided into the smallest groups that can miss it (groups.ts).
 * 2. The outages of these runs (outage.ts) show which inputs took part (inputs/table.ts). No other input gets a margin.
 * 3. Each of these inputs is raised, alone, until a group misses the objective (input-margin.ts).
 *    That includes every run that could have failed the verdict: those in the scenario's other states, such as the peak of its
 *    traffic (states.ts), and those of the challenge on the placements of a new cluster.
 *
 * For example, the only pod of `web` recovers from the loss of its node in 354 seconds, and the objective is 420
 * (test/answers/run/margin-of-the-timers). The outage waits for the node's grace period of 50 seconds, and for the start of
 * a pod. The objective still holds with a grace period of 114 seconds, or with pods that start 64 seconds later.
 */

import { present } from "../../base/assert.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { objectiveContext } from "../../experiments/runner/objective-context.ts";
import { evaluateObjectives } from "../../experiments/runner/objectives.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";
import { summarise } from "../../experiments/statistics/summary.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { isTested } from "../judgement/judge.ts";
import { judgeVerdicts } from "../judgement/judge-scenario.ts";
import { fails } from "../label.ts";
import { groupsOf, type MarginGroup } from "./groups.ts";
import { expectedRuns, marginOf, type SimulateWorseInput } from "./input-margin.ts";
import { inputValueOf, type MarginInputRow } from "./inputs/row.ts";
import { inputsOf } from "./inputs/table.ts";
import { outageIn } from "./outage.ts";
import { samplesOf } from "./samples.ts";
import { type MarginStates, type ObjectiveStates, statesFor } from "./states.ts";
import type { Margin, ObjectiveMargins } from "./types.ts";

/** The user's scenario, with its own runs and those on chosen placements. */
export interface UnchangedScenario {
  readonly compiled: ScenarioModel;
  readonly spec: ScenarioSpec;
  readonly objectives: readonly Objective[];
  readonly runs: readonly CompactRun[];
  /** The challenge's other trials on new clusters. They went no worse than `runs`, but can with a worse input. */
  readonly ordinaryRuns?: readonly CompactRun[];
  readonly states?: MarginStates | undefined;
}

export interface MarginSearchOptions extends Pick<PoolOptions, "workers"> {
  /** Called at the start and after each input, with the runs that the remaining inputs are expected to take. */
  readonly onEstimate?: (runsLeft: number) => void;
}

interface MetObjective {
  readonly objective: Objective;
  readonly groups: readonly MarginGroup[];
  /** Those of `ordinaryRuns`, which only confirm a margin. */
  readonly ordinaryGroups: readonly MarginGroup[];
  readonly inputs: readonly MarginInputRow[];
}

/** The tightest margin comes first, both among the objectives and within each. */
export async function findMargins(
  original: UnchangedScenario,
  simulate: SimulateWorseInput,
  { onEstimate, ...pool }: MarginSearchOptions = { workers: 0 },
): Promise<ObjectiveMargins[]> {
  const met = metObjectives(original);
  const runsOf = (input: MarginInputRow, { groups, ordinaryGroups }: MetObjective): number =>
    expectedRuns(input, [...groups, ...ordinaryGroups]);
  let runsLeft = sumOf(met, (bounded) => sumOf(bounded.inputs, (input) => runsOf(input, bounded)));
  onEstimate?.(runsLeft);

  const results: ObjectiveMargins[] = [];
  for (const bounded of met) {
    const { objective, groups, ordinaryGroups, inputs } = bounded;
    const { model } = original.compiled;
    // All inputs share it. If it fails, the margin of each is unknown.
    let inStates: Promise<ObjectiveStates | undefined> | undefined;
    let exceptStates: ObjectiveStates["missed"] = [];
    const searched = await concurrently(inputs, pool, async (input) => {
      try {
        inStates ??= original.states && statesFor(objective, groups, model, original.states);
        const states = await inStates;
        exceptStates = states?.missed ?? [];
        return await marginOf(input, objective, { groups, ordinaryGroups, states }, simulate);
      } catch (error) {
        if (!(error instanceof BadInput)) throw error;
        return { ...inputValueOf(input), reason: error.message.split("\n", 1).join() };
      } finally {
        runsLeft -= runsOf(input, bounded);
        onEstimate?.(runsLeft);
      }
    });
    const margins = searched.filter((result): result is Margin => !("reason" in result));
    const unknown = searched.filter((result) => "reason" in result);
    margins.sort((a, b) => tightness(b) - tightness(a));
    results.push({ objective, margins, unknown, ...(exceptStates.length > 0 && { exceptStates }) });
  }
  return results.sort((a, b) => tightness(b.margins[0]) - tightness(a.margins[0]));
}

/** A margin without a known limit is looser than any with one, and having no margin ranks last. */
function tightness(margin: Margin | undefined): number {
  if (margin === undefined) return -2;
  return margin.missedAt === null ? -1 : margin.used;
}

function metObjectives({
  compiled,
  spec,
  objectives,
  runs,
  ordinaryRuns = [],
}: UnchangedScenario): MetObjective[] {
  const { model, policies } = compiled;
  const context = objectiveContext(model, runs);
  const policyNames = policies.map(({ name }) => name);
  const allVerdicts = evaluateObjectives(objectives, policyNames, summarise(policyNames, runs).rows, context);
  const allRuns = [...runs, ...ordinaryRuns];
  const allSamples = samplesOf(allRuns, model, objectives);
  const sampleOf = (run: CompactRun) => present(allSamples[allRuns.indexOf(run)], "each run has a sample");

  return [...Map.groupBy(allVerdicts, ({ objective }) => objective)]
    .filter(([, verdicts]) => verdicts.some(isTested) && !fails(judgeVerdicts(verdicts)))
    .map(([objective, verdicts]) => {
      const subjects = [...new Set(verdicts.map(({ of }) => of))];
      const groupsAmong = (someRuns: readonly CompactRun[]): MarginGroup[] =>
        groupsOf(objective, someRuns, context).map(({ failure, runs: runsOfGroup }) => {
          const outages = runsOfGroup.map((run) => outageIn(run, objective.metric, subjects));
          const services = outages.flatMap((outage) => outage.services);
          const samples = runsOfGroup.map(sampleOf);
          return { objective, failure, caches: context.caches, services, samples, outages };
        });
      const groups = groupsAmong(runs);
      const inputs = inputsOf({ ...compiled, spec, outages: groups.flatMap((group) => group.outages) });
      return { objective, groups, ordinaryGroups: groupsAmong(ordinaryRuns), inputs };
    });
}
