/** Simulates one run. The result depends only on the arguments. */

import { assert } from "../base/assert.ts";
import type { Replication } from "../base/metrics/replication.ts";
import type { Micros } from "../base/units/time.ts";
import type { PluginFactory } from "../policies/framework/plugin.ts";
import { registryWith } from "../policies/registry.ts";
import { combinedMetrics } from "./applications/instances.ts";
import { Cluster } from "./cluster.ts";
import { ClusterSet } from "./cluster-set/cluster-set.ts";
import { withEtcdWriteLatency } from "./etcd/commit-latency.ts";
import { Invariants } from "./invariants/invariants.ts";
import { withInconsistencyWarnings } from "./invariants/result-invariants.ts";
import { TrafficInvariants } from "./invariants/traffic-invariants.ts";
import { openRecoveries } from "./manual-actions/open-recoveries.ts";
import type { Model, PolicyModel, RunOptions } from "./model/model.ts";
import type { PairedRuns, RunChange } from "./paired-runs.ts";
import { dataPodsOf, workloadPodsOf } from "./results/data-pods.ts";
import { withLossesByFailure } from "./results/losses-in-turn.ts";
import { randomnessOf } from "./results/randomness.ts";
import { modelForRun, roundOf, streamsForRun } from "./under-policy.ts";
import { singleStoreLosses } from "./volumes/stored-data.ts";
import { withVolumeLosses } from "./volumes/volume-losses.ts";
import type { WarmUp } from "./warm-up.ts";

/** The one cluster of a run, or the set of its clusters. */
export type Simulated = Cluster | ClusterSet;

/**
 * Simulates one replication of a model under one policy, up to the model's end time. `registry` must hold
 * every plugin that the policy names, and defaults to the built-in plugins. Throws an AssertionError if
 * Seatrial has a bug, and a LivelockError or StepLimitError if the run does not end.
 */
export function simulate(
  model: Model,
  policy: PolicyModel,
  replication: number,
  options: RunOptions = {},
  registry: ReadonlyMap<string, PluginFactory> = registryWith(),
  onProgress?: (fraction: number) => void,
): Replication {
  const cluster = runModel(model, policy, replication, options, registry, onProgress);
  return tablesOf(cluster, model, replication, pairedRunsOf(model, policy, replication, options, registry));
}

/** Returns the results of what {@link runModel} has simulated. Call it once. */
export function tablesOf(
  simulated: Simulated,
  model: Model,
  replication: number,
  paired?: PairedRuns,
): Replication {
  const tables = simulated.results(replication, paired);
  const randomness = randomnessOf(model, simulated.core.streams.used());
  const dataPods = clustersIn(simulated).flatMap((cluster) => dataPodsOf(model, cluster));
  const { usedStandby, entryPoints } = simulated.traffic;
  const skippedEntryPoints = entryPoints?.skipped.results() ?? [];
  const workloadPods = workloadPodsOf(model, clustersIn(simulated), tables.failures);
  const partlyStopped = (simulated.applications?.all ?? []).flatMap((one) =>
    one.isPartlyStopped ? one.model.name : [],
  );
  const skippedSmartShutdowns = (simulated.applications?.all ?? []).flatMap((one) =>
    one.skippedSmartShutdown ? one.model.name : [],
  );
  const unpromotedCopies = (simulated.applications?.copies.all ?? []).flatMap(
    ({ model: store, unpromoted }) =>
      Object.keys(unpromoted).length === 0 ? [] : { of: store.name, ...unpromoted },
  );
  const classesWith = (mark: "hasServedByChance" | "hasDiverged") =>
    (model.storage ?? []).flatMap(({ of, workloads }) =>
      simulated.applications?.placed.named(of).some((one) => one[mark]) ? { of, workloads } : [],
    );
  const [exposedVolumes, divergedVolumes] = [classesWith("hasServedByChance"), classesWith("hasDiverged")];
  const redirected = simulated instanceof ClusterSet ? [...(simulated.globalServices?.redirected ?? [])] : [];
  const slowedCommits = [...(simulated.applications?.slowedCommits.values() ?? [])];
  const isPlacementRefused =
    clustersIn(simulated).some(({ scheduler }) => scheduler.hasRefusedPlacement) ||
    simulated.applications?.all.some(({ warnings }) => warnings.length > 0);
  const open = openRecoveries(
    simulated.actors.recoveriesAhead,
    simulated.applications?.withPlaced ?? [],
    model,
  );
  const busiest = simulated.loadResults?.busiest.found;
  const facts = {
    ...tables.facts,
    randomness,
    ...(dataPods.length > 0 && { dataPods }),
    ...(usedStandby && { usedStandby }),
    ...(skippedEntryPoints.length > 0 && { skippedEntryPoints }),
    ...(workloadPods.length > 0 && { workloadPods }),
    ...(isPlacementRefused && { isPlacementRefused }),
    ...(busiest && { busiest }),
    ...(open.length > 0 && { openRecoveries: open }),
    ...(simulated instanceof ClusterSet && { serviceUses: simulated.serviceUses }),
    ...(partlyStopped.length > 0 && { partlyStopped }),
    ...(skippedSmartShutdowns.length > 0 && { skippedSmartShutdowns }),
    ...(unpromotedCopies.length > 0 && { unpromotedCopies }),
    ...(exposedVolumes.length > 0 && { exposedVolumes }),
    ...(divergedVolumes.length > 0 && { divergedVolumes }),
    ...(redirected.length > 0 && { redirected }),
    ...(slowedCommits.length > 0 && { slowedCommits }),
  };
  const losses = combinedMetrics(clustersIn(simulated).flatMap((one) => singleStoreLosses(model, one)));
  const metrics = losses.length === 0 ? tables.metrics : withVolumeLosses(tables.metrics, losses);
  const run = { ...tables, metrics: withLossesByFailure({ ...tables, metrics }, model), facts };
  return withInconsistencyWarnings(
    model.clusters === undefined ? withEtcdWriteLatency(run, model) : run,
    simulated.sim.now,
  );
}

/**
 * Like {@link simulate}, but returns the final state, for callers that need more than the tables. `warmUp` is that of
 * the replication's round, and saves simulating it again.
 */
export function runModel(
  model: Model,
  policy: PolicyModel,
  replication: number,
  options: RunOptions = {},
  registry: ReadonlyMap<string, PluginFactory> = registryWith(),
  onProgress?: (fraction: number) => void,
  warmUp?: WarmUp,
): Simulated {
  const warm = warmUp?.start(model, replication, options);
  const simulated = warm ?? createRun(model, policy, replication, options, registry);
  if (options.checkInvariants === true) {
    const invariants: { check(): void }[] = clustersIn(simulated).map(invariantsOf);
    if (simulated instanceof ClusterSet)
      invariants.push(
        new TrafficInvariants({ model: simulated.core.model, store: simulated.store, parts: simulated }),
      );
    simulated.sim.observe(() => {
      for (const one of invariants) one.check();
    });
  }
  simulated.sim.reportProgress(onProgress);
  if (warm === undefined) simulated.start();
  simulated.run();
  return simulated;
}

export function pairedRunsOf(
  model: Model,
  policy: PolicyModel,
  replication: number,
  { reference = false }: RunOptions,
  registry: ReadonlyMap<string, PluginFactory>,
  warmUp?: WarmUp,
): PairedRuns {
  const simulate = (change: RunChange, untilUs: Micros): Simulated => {
    const { failures, actors } = modelForRun(model, policy, replication);
    const metrics = { ...model.metrics, seriesIntervalUs: untilUs };
    // Components plan for the horizon, so an earlier one would change the run. With `finishJobs`, it ends the arrivals.
    const horizonUs = model.finishJobs ? model.horizonUs : Math.max(model.horizonUs, untilUs);
    const changed = { ...model, failures, actors, metrics, horizonUs, ...change };
    const [round, options] = [roundOf(model, replication), { audit: false, responseTimes: false }];
    const warm = warmUp?.start(changed, round, options);
    const simulated = warm ?? createRun(changed, policy, round, options, registry);
    if (warm === undefined) simulated.start();
    simulated.sim.run(untilUs);
    simulated.endNow();
    return simulated;
  };
  const withoutFailures = (untilUs: Micros, change: RunChange) =>
    simulate({ ...change, failures: [] }, untilUs).recorder.users();
  return { simulate, withoutFailures, isReference: reference };
}

/** Simulates one replication up to `atUs`, and leaves it unfinished. */
export function simulatedUntil(
  model: Model,
  policy: PolicyModel,
  replication: number,
  atUs: Micros,
  registry: ReadonlyMap<string, PluginFactory>,
): Simulated {
  const simulated = createRun(model, policy, replication, {}, registry);
  simulated.start();
  simulated.sim.run(atUs);
  return simulated;
}

/** Builds a run that has not started yet. */
export function createRun(
  model: Model,
  policy: PolicyModel,
  replication: number,
  options: RunOptions,
  registry: ReadonlyMap<string, PluginFactory>,
): Simulated {
  // The seed leaves out the policy, so that all policies of a replication see the same arrivals and failures.
  const streams = streamsForRun(model, replication);
  const Kind = model.clusters === undefined ? Cluster : ClusterSet;
  return new Kind(modelForRun(model, policy, replication), policy, registry, streams, options);
}

/** Returns the clusters of a run, even if it has only one. */
export function clustersIn(simulated: Simulated): readonly Cluster[] {
  return simulated instanceof Cluster ? [simulated] : simulated.clusters;
}

/** {@link runModel} for a model with one cluster. */
export function runCluster(...parameters: Parameters<typeof runModel>): Cluster {
  const simulated = runModel(...parameters);
  assert(simulated instanceof Cluster, "the model has one cluster");
  return simulated;
}

function invariantsOf(cluster: Cluster): Invariants {
  return new Invariants({
    model: cluster.core.model,
    store: cluster.store,
    etcd: cluster.etcd,
    elections: [cluster.controllerElection, cluster.schedulerElection],
    now: () => cluster.sim.now,
    pods: { addresses: cluster.kubelets.addresses, routes: cluster.traffic.outcomes.routes },
    parts: cluster,
  });
}
