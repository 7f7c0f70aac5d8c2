/** Samples the placements of one version of the files, as far as its objectives can depend on them. */
import { range } from "d3-array";
import { present } from "../../base/assert.js";
import { PolicyRunError } from "../../base/policy-run-error.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import type { Model } from "../../cluster/model/model.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import { outcomesOf } from "../../experiments/runner/concurrency.js";
import type { PoolOptions } from "../../experiments/runner/pool.js";
import { workOfRuns } from "../../experiments/runner/work-estimate.js";
import { actualPlacement, type SampledPlacement, simplestFirst } from "../../placement/sampling/samples.js";
import type { LostNodes, SamplingResult, SamplingTask } from "../../placement/sampling/task.js";
import { ChallengeStopped, FailedTrial } from "./errors.js";
import { type Division, placeOfLoss, Screening } from "./exposures.js";

interface ScreenedSamples {
  /** The placements of the scenario's own runs. */
  readonly own: readonly SampledPlacement[];
  readonly samples: readonly SampledPlacement[];
  readonly screening: Screening;
}

/** The divisions for which the samples will be screened. */
export interface Screened {
  readonly inNewCluster: readonly Division[];
  readonly afterHistory: readonly Division[];
}

/** All samples together take about as long as this many runs. */
const RUNS_PER_SAMPLING = 10;
/** Each part builds the cluster again. */
const PARTS_MAX = 20;

/** Without `screened`, the samples serve any division. */
export async function screenedSamples(
  { compiled, objectives }: Version,
  { atUs, pool }: { readonly atUs: Micros; readonly pool: PoolOptions },
  rounds: number,
  screened?: Screened,
): Promise<ScreenedSamples> {
  const { model, policies } = compiled;
  const policy = present(policies[0], "a version has a policy");
  const run = async (jobCount: number, runCount: number, from?: SamplingTask["from"]) => {
    const task = { kind: "sampling", model, policy, atUs, ...(from && { from }) } as const;
    return runSampling(task, jobCount, workOfRuns(compiled, runCount), pool);
  };
  const starts = (await run(rounds, rounds)).map((one) => present(one.started, "a job starts its round"));
  const started = present(starts[0], "there is a first round");
  const screening = new Screening(model, objectives, started);
  // A policy file can keep state between samples, which must not depend on the number of workers.
  const parts = policy.file === undefined ? Math.max(1, Math.min(PARTS_MAX, pool.workers)) : 1;
  const results = await run(parts, RUNS_PER_SAMPLING, {
    started,
    parts,
    // History changes no figure, and can only put at risk what is required.
    hasHistory: objectives.length > 0 || model.requirements !== undefined,
    countsPods: screening.countsPods,
    ...(screened && {
      shortages: {
        inNewCluster: lostNodesOf(screened.inNewCluster, model),
        afterHistory: lostNodesOf(screened.afterHistory, model),
      },
    }),
  });
  const steps = results.flatMap(({ samples }) => [...present(samples, "a part has samples")]);
  const samples = steps.sort(([a], [b]) => a - b).flatMap(([, own]) => own);
  return { own: starts.map(actualPlacement), samples: simplestFirst(samples), screening };
}

export async function runSampling(
  task: SamplingTask,
  jobCount: number,
  workInStarts: number | undefined,
  pool: PoolOptions,
): Promise<SamplingResult[]> {
  const load = () => import("../../placement/sampling/task.js");
  const set = { bundle: "sampling", load, endsWorkers: task.policy.file !== undefined, workInStarts };
  const outcomes = await outcomesOf<SamplingTask, number, SamplingResult>(task, range(jobCount), set, pool);
  return outcomes.map((outcome) => {
    if (outcome.status !== "done")
      throw outcome.status === "failed" ? new FailedTrial(outcome.error) : new ChallengeStopped();
    const { policyError: error } = outcome.result;
    if (error) throw Object.assign(new PolicyRunError(error.file, [error.line], error.message), error);
    return outcome.result;
  });
}

function lostNodesOf(divisions: readonly Division[], { topology }: Model): LostNodes {
  const names = topology.nodes.map(({ name }) => name);
  const byLabel = groupedBy(divisions, ({ topologyKey }) => topologyKey);
  return new Map(
    Array.from(byLabel, ([topologyKey, own]) => [
      topologyKey,
      new Set(
        names.filter((node) => own.some((one) => placeOfLoss({ topologyKey, node }, one) !== undefined)),
      ),
    ]),
  );
}
