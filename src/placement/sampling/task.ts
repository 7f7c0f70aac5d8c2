/** The jobs that start a cluster and sample its placements, in any thread. */

import { PolicyRunError } from "../../base/policy-run-error.ts";
import { registryFor } from "../../experiments/runner/simulate-cluster.ts";
import { type JobContext, PLAIN_CONTEXT } from "../../experiments/runner/worker-messages.ts";
import { type RehearsedOperation, rehearsedOperations } from "./operations.ts";
import { type SampledPlacement, type SampleOptions, samplingSteps, startedIn } from "./samples.ts";
import { withSimulatedRepairs } from "./simulated-repairs.ts";
import type { StartedCluster } from "./started-cluster.ts";

/** The nodes whose loss needs a shortage, by the label that they share with the other lost nodes. */
export type LostNodes = ReadonlyMap<string, ReadonlySet<string>>;

export interface SamplingTask extends Pick<SampleOptions, "model" | "policy" | "atUs"> {
  readonly kind: "sampling";
  /** Set if the job starts the clusters only to rehearse their ordinary operations. */
  readonly rehearsesOperations?: true;
  /** Set if the job of the first round also simulates the stated repairs of sites. */
  readonly simulatesRepairs?: boolean;
  /** Without it, a job starts the clusters of one round. With it, a job runs one of `parts` parts of the steps. */
  readonly from?: Pick<SampleOptions, "hasHistory" | "omitsNewClusters" | "countsPods" | "countedPods"> & {
    readonly started: readonly StartedCluster[];
    readonly parts: number;
    readonly shortages?: { readonly inNewCluster: LostNodes; readonly afterHistory: LostNodes };
  };
}

export interface SamplingResult {
  readonly started?: readonly StartedCluster[];
  /** For each cluster. */
  readonly operations?: readonly (readonly RehearsedOperation[])[];
  /** By the number of the step. */
  readonly samples?: ReadonlyMap<number, readonly SampledPlacement[]>;
  /** An error loses its class on the way to another thread. */
  readonly policyError?: Pick<PolicyRunError, "file" | "line" | "message" | "stack">;
}

/** Each call of `blocking` may start a thread that watches for Ctrl-C, which is slow beside one step on a small cluster. */
const STEPS_PER_BLOCK = 20;

export async function runJob(
  { from, ...task }: SamplingTask,
  job: number,
  { blocking }: JobContext = PLAIN_CONTEXT,
): Promise<SamplingResult> {
  const options = { ...task, registry: await registryFor(task.policy) };
  try {
    if (task.rehearsesOperations) {
      const scheduler = { profiles: task.policy.profiles, registry: options.registry };
      const rehearse = () =>
        startedIn(options, job).map((started) => rehearsedOperations(started, scheduler));
      return { operations: await blocking(rehearse) };
    }
    if (from === undefined) {
      const started = await blocking(() => startedIn(options, job));
      const needsRepairs =
        task.simulatesRepairs && job === 0 && started.some(({ model }) => model.siteRepairs);
      return {
        started: needsRepairs ? await blocking(() => withSimulatedRepairs(started, options)) : started,
      };
    }
    const { started, parts, shortages } = from;
    const needsShortage: SampleOptions["needsShortage"] =
      shortages &&
      (({ topologyKey, node }, history) =>
        (history === "new" ? shortages.inNewCluster : shortages.afterHistory).get(topologyKey)?.has(node) ===
        true);
    const steps = await blocking(() => samplingSteps(started, { ...options, ...from, needsShortage }));
    const samples = new Map<number, SampledPlacement[]>();
    const ofJob = [...steps.entries()].filter(([index]) => index % parts === job);
    for (let first = 0; first < ofJob.length; first += STEPS_PER_BLOCK)
      await blocking(() => {
        for (const [index, step] of ofJob.slice(first, first + STEPS_PER_BLOCK)) samples.set(index, step());
      });
    return { samples };
  } catch (error) {
    if (!(error instanceof PolicyRunError)) throw error;
    const { file, line, message, stack = "" } = error;
    return { policyError: { file, line, message, stack } };
  } finally {
    for (const factory of options.registry.values()) factory.close?.();
  }
}
