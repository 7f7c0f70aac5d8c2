/**
 * Takes the sampled placements of a scenario on the worker pool, and prepares their screening.
 *
 * It first simulates the start of each own run up to the failure, which gives the own placements and a started cluster. The
 * sampler (placement/sampling) then rebuilds that cluster many times, and takes the copies through each history.
 */

import { range } from "d3-array";
import { present } from "../../base/assert.ts";
import type { ScaleDown } from "../../base/metrics/cluster-state.ts";
import { PolicyRunError } from "../../base/policy-run-error.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { outcomesOf } from "../../experiments/runner/concurrency.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";
import { workOfRuns } from "../../experiments/runner/work-estimate.ts";
import { LABEL_HOSTNAME } from "../../kube/api/well-known.ts";
import { actualPlacement, type SampledPlacement, simplestFirst } from "../../placement/sampling/samples.ts";
import type { SimulatedRepair } from "../../placement/sampling/simulated-repairs.ts";
import type { StartedCluster } from "../../placement/sampling/started-cluster.ts";
import type { LostNodes, SamplingResult, SamplingTask } from "../../placement/sampling/task.ts";
import { ChallengeStopped, FailedTrial } from "./errors.ts";
import type { KeptSamples } from "./kept-samples.ts";
import { type Division, placeOfLoss } from "./places.ts";
import { Screening } from "./screening.ts";

/** The placements of a new cluster, or those after a history, such as an upgrade. */
export type SearchPass = "inNewCluster" | "afterHistory";

/**
 * The passes for which samples are wanted, each with the divisions for which it will screen them. A shortage takes a copy of
 * the cluster, so only those after the losses of their places are worked out.
 */
export type WantedSamples = Readonly<Partial<Record<SearchPass, readonly Division[]>>>;

export interface ScreenedSamples {
  /** Those with the simplest history come first. */
  readonly samples: readonly SampledPlacement[];
  readonly repairs: readonly SimulatedRepair[];
}

export interface PlacementSampler {
  /** The placements of the scenario's own runs, one for each round. */
  readonly ownPlacements: readonly SampledPlacement[];
  readonly screening: Screening;
  /** A history begins with a new cluster, so one call for both passes is cheaper than two. The samples are the same. */
  take(wanted: WantedSamples): Promise<ScreenedSamples>;
}

export interface SamplingOptions {
  readonly atUs: Micros;
  readonly pool: PoolOptions;
  /** The replicas that the autoscaled workloads have had before. */
  readonly scaledFrom?: readonly ScaleDown[] | undefined;
  /** Set if the same scenario will be searched under other losses too. */
  readonly keptSamples?: KeptSamples | undefined;
  /** Works out the shortage after every loss, even if no pass reads it. */
  readonly unoptimised?: boolean | undefined;
}

/** All samples together take about as long as this many runs. */
const RUNS_PER_SAMPLING = 10;

/** The samples are divided into at most this many jobs, because each job builds the cluster again. */
const PARTS_MAX = 20;

export async function startSampler(
  { compiled, objectives }: Version,
  { atUs, pool, scaledFrom = [], keptSamples, unoptimised }: SamplingOptions,
  rounds: number,
): Promise<PlacementSampler> {
  const { model, policies } = compiled;
  const policy = present(policies[0], "a version has a policy");
  const task: SamplingTask = { kind: "sampling", model, policy, atUs };
  // A policy file can keep state between samples, which must depend neither on the number of workers nor on an earlier search.
  const kept = policy.file === undefined && !unoptimised ? keptSamples : undefined;
  const parts = policy.file === undefined ? Math.max(1, Math.min(PARTS_MAX, pool.workers)) : 1;
  const sample = (asked: SamplingTask, jobCount: number, runCount: number): Promise<SamplingResult[]> => {
    const run = () => runSampling(asked, jobCount, workOfRuns(compiled, runCount), pool);
    return kept?.resultsOf(asked, jobCount, run) ?? run();
  };
  const startedIn = ({ started }: SamplingResult) => present(started, "a job starts its round");
  const startedByRound = (await sample(task, rounds, rounds)).map(startedIn);
  const firstRound = present(startedByRound[0], "there is a first round");
  const screening = new Screening(model, objectives, withScaleDowns(firstRound, scaledFrom, model));
  // A run after a history is never shown, so it can only put at risk what is required.
  const canBeAtRisk = objectives.length > 0 || model.requirements !== undefined;

  const take: PlacementSampler["take"] = async ({ inNewCluster, afterHistory }) => {
    const hasHistory = canBeAtRisk && afterHistory !== undefined;
    if (inNewCluster === undefined && !hasHistory) return { samples: [], repairs: [] };
    const needsRepairs = hasHistory && firstRound.some((cluster) => cluster.model.siteRepairs);
    const [repaired = firstRound] = needsRepairs
      ? (await sample({ ...task, simulatesRepairs: true }, 1, 1)).map(startedIn)
      : [];
    const started = withScaleDowns(repaired, scaledFrom, model);
    const lostNodes = (divisions: readonly Division[] = []) =>
      lostNodesOf(divisions, model, kept !== undefined);
    const from: SamplingTask["from"] = {
      started,
      parts,
      hasHistory,
      omitsNewClusters: inNewCluster === undefined,
      countsPods: screening.countsPods,
      countedPods: screening.countedPods,
      ...(!unoptimised && {
        shortages: { inNewCluster: lostNodes(inNewCluster), afterHistory: lostNodes(afterHistory) },
      }),
    };
    const results = await sample({ ...task, from }, parts, RUNS_PER_SAMPLING);
    return {
      samples: simplestFirst(inOrderOfSteps(results)),
      repairs: started.flatMap(({ repairs = [] }) => repairs),
    };
  };
  return { ownPlacements: startedByRound.map(actualPlacement), screening, take };
}

/** Returns the result of each job. It throws an error of a policy file again in this thread. */
export async function runSampling(
  task: SamplingTask,
  jobCount: number,
  workInStarts: number | undefined,
  pool: PoolOptions,
): Promise<SamplingResult[]> {
  const load = () => import("../../placement/sampling/task.ts");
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

/** With `servesOtherLosses`, it has every centre, site or rack if it has one. For single nodes, that would cost more than it saves. */
function lostNodesOf(
  divisions: readonly Division[],
  { topology }: Model,
  servesOtherLosses: boolean,
): LostNodes {
  const nodes = topology.nodes.map(({ name }) => name);
  const lostNodes = new Map<string, Set<string>>();
  for (const [topologyKey, divisionsOfLabel] of Map.groupBy(divisions, (division) => division.topologyKey)) {
    const canBeLost = (node: string): boolean =>
      (servesOtherLosses && topologyKey !== LABEL_HOSTNAME) ||
      divisionsOfLabel.some((division) => placeOfLoss({ topologyKey, node }, division) !== undefined);
    lostNodes.set(topologyKey, new Set(nodes.filter(canBeLost)));
  }
  return lostNodes;
}
