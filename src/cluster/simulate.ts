/** Simulates one run. The result depends only on the arguments. */

import type { Replication } from "../base/metrics/replication.js";
import type { PluginFactory } from "../policies/framework/plugin.js";
import { registryWith } from "../policies/registry.js";
import { Cluster } from "./cluster.js";
import { withEtcdWriteLatency } from "./etcd/commit-latency.js";
import { Invariants } from "./invariants/invariants.js";
import { withInconsistencyWarnings } from "./invariants/result-invariants.js";
import type { Model, PolicyModel, RunOptions } from "./model/model.js";
import { modelForRun, streamsForRun } from "./under-policy.js";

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
  const cluster = runCluster(model, policy, replication, options, registry, onProgress);
  return tablesOf(cluster, model, replication);
}

/** Returns the results of a cluster that {@link runCluster} has simulated. Call it once. */
export function tablesOf(cluster: Cluster, model: Model, replication: number): Replication {
  return withInconsistencyWarnings(
    withEtcdWriteLatency(cluster.results(replication), model),
    cluster.sim.now,
  );
}

/** Like {@link simulate}, but returns the cluster in its final state, for callers that need more than its tables. */
export function runCluster(
  model: Model,
  policy: PolicyModel,
  replication: number,
  options: RunOptions = {},
  registry: ReadonlyMap<string, PluginFactory> = registryWith(),
  onProgress?: (fraction: number) => void,
): Cluster {
  // The seed leaves out the policy, so that all policies of a replication see the same arrivals and failures.
  const streams = streamsForRun(model, replication);
  const cluster = new Cluster(modelForRun(model, policy, replication), policy, registry, streams, options);
  if (options.checkInvariants === true) {
    const invariants = new Invariants({
      model: cluster.core.model,
      store: cluster.store,
      etcd: cluster.etcd,
      elections: [cluster.controllerElection, cluster.schedulerElection],
      now: () => cluster.sim.now,
      pods: { addresses: cluster.kubelets.addresses, routes: cluster.traffic.outcomes.routes },
      parts: cluster,
    });
    cluster.sim.observe(() => invariants.check());
  }
  cluster.sim.reportProgress(onProgress);
  cluster.start();
  cluster.run();
  return cluster;
}
