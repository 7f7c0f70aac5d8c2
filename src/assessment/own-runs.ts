/**
 * Gets a scenario's own runs, which are those that `seatrial run` makes before any challenge.
 *
 * `run` and `compare` have executed them already, because their runs can be divided into shards. A search has not, and
 * often needs only some: the search for fixes repeats the failures that were missed, and the search for designs starts with
 * one run of each. A plan can also ask for more runs than the scenario has, until its objectives are decided.
 */

import { assert, present } from "../base/assert.ts";
import type { CompactRun, Replication } from "../base/metrics/replication.ts";
import type { ScenarioModel } from "../cluster/model/model.ts";
import type { FollowUpOptions } from "../experiments/execution/kind.ts";
import type { Version } from "../experiments/input/derived-scenario.ts";
import {
  type ExperimentResult,
  type NamedRun,
  resultOf,
  scenarioOutcome,
  scenarioPlan,
} from "../experiments/runner/experiment.ts";
import { type RunPlanOptions, runPlan } from "../experiments/runner/runner.ts";
import { compareTableOrder, planRuns, type RunOutcome } from "../experiments/runner/runs.ts";
import { replicationsFor } from "../scenario/compile/failures.ts";
import { Assessment } from "./assessment.ts";
import type { Purpose } from "./depth.ts";
import { replicationsNeeded } from "./judgement/certainty.ts";

export interface RunnableScenario<Run> extends Version {
  readonly purpose: Purpose;
  /** The policy to assess. The default is the first. */
  readonly policy?: string;
  /** The runs that the caller has. They are not simulated again. */
  readonly outcomes?: readonly RunOutcome<Run>[];
  /** What to simulate, for a scenario with one policy. If it is absent, nothing is simulated, and `outcomes` are all the runs. */
  readonly runs?: RunsToSimulate<Run>;
}

export interface RunsToSimulate<Run>
  extends Pick<RunPlanOptions<Run>, "journal" | "onProgress" | "onRunning"> {
  /** Reduces a run to what the caller reads: {@link compactRun} or {@link wholeRun}. */
  readonly keep: (run: Replication) => Run;
  /** The numbers of the runs to judge. The default is all that the scenario has. */
  readonly replications?: readonly number[];
  /**
   * The precision of `--until`. Runs are added while an objective is undecided, and the half-width of its confidence interval
   * is more than this fraction of the interval's midpoint.
   */
  readonly until?: number | undefined;
  /** Returns the command that repeats a run which has ended in an error. */
  readonly repeatCommand?: (run: NamedRun) => string;
  /** Called once all runs have ended. With a journal, `ended` holds no results in memory, so a caller can keep it. */
  readonly onEnded?: (ended: readonly RunOutcome<Run>[], compiled: ScenarioModel) => void;
}

export interface OwnRunResults<Run> {
  /** The scenario under the assessed policy, with the replications that `until` has added. */
  readonly compiled: ScenarioModel;
  readonly ended: readonly RunOutcome<Run>[];
  /** It is a function, because reading the runs from a journal takes time, and a shard only stores the challenge. */
  readonly readResult: () => ExperimentResult<Run>;
}

/** Returns undefined if it was interrupted. */
export async function ownRunsOf<Run extends CompactRun>(
  subject: RunnableScenario<Run>,
  options: FollowUpOptions,
): Promise<OwnRunResults<Run> | undefined> {
  const { objectives, purpose, outcomes = [], runs: request } = subject;
  if (request === undefined) return givenRuns(subject);
  assert(subject.compiled.policies.length === 1, "a search simulates one policy");

  let { compiled } = subject;
  for (;;) {
    const ended = await simulateMissing(compiled, outcomes, request, options);
    if (ended.some(({ status }) => status === "skipped")) return undefined;
    const result = resultOf(compiled, ended.map(scenarioOutcome), request.repeatCommand);
    const needed =
      request.until === undefined || !result.complete
        ? 0
        : replicationsNeeded(
            new Assessment({ compiled, objectives, purpose }, () => result).certainty.undecided,
            request.until,
            compiled.replications,
          );
    if (needed <= compiled.replications) {
      request.onEnded?.(ended, compiled);
      return { compiled, ended, readResult: () => result };
    }
    compiled = { ...compiled, replications: replicationsFor(needed, compiled.model.failures) };
  }
}

/** Drops the tables of pods, nodes and events, which are most of a run's size. */
export function compactRun({ pods: _pods, nodes: _nodes, events: _events, ...run }: Replication): CompactRun {
  return run;
}

/** A plan reads which pods are Pending, and where the others are. */
export function wholeRun(run: Replication): Replication {
  return run;
}

function givenRuns<Run extends CompactRun>({
  compiled: all,
  policy: name,
  outcomes = [],
}: RunnableScenario<Run>): OwnRunResults<Run> {
  const policyIndex = all.policies.findIndex((policy) => name === undefined || policy.name === name);
  const compiled = { ...all, policies: [present(all.policies[policyIndex], "a scenario has the policy")] };
  const ofPolicy = outcomes
    .filter((outcome) => outcome.policyIndex === policyIndex)
    .map((outcome) => ({ ...outcome, policyIndex: 0 }));
  return { compiled, ended: outcomes, readResult: () => resultOf(compiled, ofPolicy.map(scenarioOutcome)) };
}

/** Returns the requested runs, in the order of their numbers. */
async function simulateMissing<Run>(
  compiled: ScenarioModel,
  known: readonly RunOutcome<Run>[],
  { keep, replications, journal, onProgress, onRunning }: RunsToSimulate<Run>,
  { progressOf: _, ...runner }: FollowUpOptions,
): Promise<RunOutcome<Run>[]> {
  const wanted = new Set(replications ?? planRuns(1, compiled.replications).map((run) => run.replication));
  const reused = known.filter(({ replication }) => wanted.has(replication));
  for (const { replication } of reused) wanted.delete(replication);
  if (wanted.size === 0) return reused.sort(compareTableOrder);
  const missing = Array.from(wanted, (replication) => ({ policyIndex: 0, replication }));
  const simulated = await runPlan(scenarioPlan(compiled, missing, keep), {
    ...runner,
    ...(journal && { journal }),
    ...(onProgress && { onProgress }),
    ...(onRunning && { onRunning }),
  });
  return [...reused, ...simulated].sort(compareTableOrder);
}
