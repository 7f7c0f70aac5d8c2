/**
 * Takes the sampled placements of a scenario on the worker pool, and prepares their screening.
 *
 * It first simulates the start of each own run up to the failure, which gives the own placements and a started cluster. The
 * sampler (placement/sampling) then rebuilds that cluster many times, and takes the copies through each history.
 */

import { range } from "d3-array";
import { present } from "../../base/assert.js";
import type { ScaleDown } from "../../base/metrics/cluster-state.js";
import { PolicyRunError } from "../../base/policy-run-error.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import type { Model } from "../../cluster/model/model.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import { outcomesOf } from "../../experiments/runner/concurrency.js";
import type { PoolOptions } from "../../experiments/runner/pool.js";
import { workOfRuns } from "../../experiments/runner/work-estimate.js";
import { actualPlacement, type SampledPlacement, simplestFirst } from "../../placement/sampling/samples.js";
import type { SimulatedRepair } from "../../placement/sampling/simulated-repairs.js";
import type { StartedCluster } from "../../placement/sampling/started-cluster.js";
import type { LostNodes, SamplingResult, SamplingTask } from "../../placement/sampling/task.js";
import { ChallengeStopped, FailedTrial } from "./errors.js";
import type { SearchPass } from "./passes.js";
import { type Division, placeOfLoss } from "./places.js";
import { Screening } from "./screening.js";

export interface ScreenedSamples {
  /** The placements of the scenario's own runs, one for each round. */
  readonly ownPlacements: readonly SampledPlacement[];
  /** Those with the simplest history come first. */
  readonly samples: readonly SampledPlacement[];
  readonly screening: Screening;
  readonly repairs: readonly SimulatedRepair[];
}

interface SamplingOptions {
  readonly atUs: Micros;
  readonly pool: PoolOptions;
  /** The replicas that the autoscaled workloads have had before. */
  readonly scaledFrom?: readonly ScaleDown[] | undefined;
}

/** All samples together take about as long as this many runs. */
const RUNS_PER_SAMPLING = 10;

/** The samples are divided into at most this many jobs, because each job builds the cluster again. */
const PARTS_MAX = 20;

/**
 * `divisions` are those for which each pass will screen the samples. A shortage takes a copy of the cluster, so only those after
 * the losses of their places are worked out. Without `divisions`, the samples serve any.
 */
export async function screenedSamples(
  { compiled, objectives }: Version,
  { atUs, pool, scaledFrom = [] }: SamplingOptions,
  rounds: number,
  divisions?: Readonly<Record<SearchPass, readonly Division[]>>,
): Promise<ScreenedSamples> {
  const { model, policies } = compiled;
  const policy = present(policies[0], "a version has a policy");
  // A run after a history is never shown, so it can only put at risk what is required.
  const hasHistory = objectives.length > 0 || model.requirements !== undefined;
  const task: SamplingTask = { kind: "sampling", model, policy, atUs, simulatesRepairs: hasHistory };
  const starts = await runSampling(task, rounds, workOfRuns(compiled, rounds), pool);
  const startedByRound = starts.map(({ started }) => present(started, "a job starts its round"));
  const started = withScaleDowns(present(startedByRound[0], "there is a first round"), scaledFrom, model);
  const screening = new Screening(model, objectives, started);

  // A policy file can keep state between samples, which must not depend on the number of workers.
  const parts = policy.file === undefined ? Math.max(1, Math.min(PARTS_MAX, pool.workers)) : 1;
  const from: SamplingTask["from"] = {
    started,
    parts,
    hasHistory,
    countsPods: screening.countsPods,
    ...(divisions && {
      shortages: {
        inNewCluster: lostNodesOf(divisions.inNewCluster, model),
        afterHistory: lostNodesOf(divisions.afterHistory, model),
      },
    }),
  };
  const results = await runSampling({ ...task, from }, parts, workOfRuns(compiled, RUNS_PER_SAMPLING), pool);
  return {
    ownPlacements: startedByRound.map(actualPlacement),
    samples: simplestFirst(inOrderOfSteps(results)),
    screening,
    repairs: started.flatMap(({ repairs = [] }) => repairs),
  };
}

/** Returns the result of each job. It throws an error of a policy file again in this thread. */
export async function runSampling(
  task: SamplingTask,
  jobCount: number,
  workInStarts: number | undefined,
  pool: PoolOptions,
): Promise<SamplingResult[]> {
  const load = () => import("../../placement/sampling/task.js");
  const jobSet = { bundle: "sampling", load, endsWorkers: task.policy.file !== undefined, workInStarts };
  const outcomes = await outcomesOf<SamplingTask, number, SamplingResult>(
    task,
    range(jobCount),
    jobSet,
    pool,
  );
  return outcomes.map((outcome) => {
    if (outcome.status !== "done")
      throw outcome.status === "failed" ? new FailedTrial(outcome.error) : new ChallengeStopped();
    const { policyError: error } = outcome.result;
    if (error) throw Object.assign(new PolicyRunError(error.file, [error.line], error.message), error);
    return outcome.result;
  });
}

function withScaleDowns(
  started: readonly StartedCluster[],
  scaledFrom: readonly ScaleDown[],
  model: Model,
): StartedCluster[] {
  return started.map((cluster, index) => {
    const name = model.clusters?.[index]?.name;
    const workloads = cluster.workloads.map((workload) => {
      const before = scaledFrom.find((entry) => entry.of === workload.name && entry.cluster === name);
      return before ? { ...workload, scaledFrom: before } : workload;
    });
    return { ...cluster, workloads };
  });
}

/** The order of the samples breaks the ties of the search, so it must not depend on how they were divided into jobs. */
function inOrderOfSteps(results: readonly SamplingResult[]): SampledPlacement[] {
  const steps = results.flatMap(({ samples }) => [...present(samples, "a part has samples")]);
  return steps.sort(([a], [b]) => a - b).flatMap(([, samplesOfStep]) => samplesOfStep);
}

function lostNodesOf(divisions: readonly Division[], { topology }: Model): LostNodes {
  const nodes = topology.nodes.map(({ name }) => name);
  const lostNodes = new Map<string, Set<string>>();
  for (const [topologyKey, divisionsOfLabel] of groupedBy(divisions, (division) => division.topologyKey)) {
    const canBeLost = (node: string): boolean =>
      divisionsOfLabel.some((division) => placeOfLoss({ topologyKey, node }, division) !== undefined);
    lostNodes.set(topologyKey, new Set(nodes.filter(canBeLost)));
  }
  return lostNodes;
}
