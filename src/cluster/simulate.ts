/** One run: simulate(model, policy, seed) → Replication. A function of its arguments and of nothing else. */

import type { Replication } from "../base/metrics/replication.js";
import { RandomStreams } from "../engine/random.js";
import type { PluginFactory } from "../policies/framework/types.js";
import { registryWith } from "../policies/registry.js";
import { Cluster } from "./cluster.js";
import { Invariants } from "./invariants/invariants.js";
import { withMore } from "./load/load-results.js";
import type { Model, PolicyModel, RunOptions } from "./model.js";
import { modelUnder } from "./under-policy.js";

/**
 * Simulates one replication of a model under one policy, to the horizon. `shelf` holds every plugin that the policy
 * names (default: the project's own). Throws an AssertionError for a bug of ours, a LivelockError or StepLimitError
 * where the run does not end.
 */
export function simulate(
  model: Model,
  policy: PolicyModel,
  replication: number,
  options: RunOptions = {},
  shelf: ReadonlyMap<string, PluginFactory> = registryWith(),
): Replication {
  // The policy is not in the root: all policies of a replication meet the same arrivals and the same failures.
  const own = modelUnder(model, policy);
  const cluster = new Cluster(own, policy, shelf, new RandomStreams(`${model.seed}/${replication}`), options);
  if (options.checkInvariants === true) {
    const invariants = new Invariants({
      model: own,
      store: cluster.store,
      etcd: cluster.etcd,
      elections: [cluster.controllerElection, cluster.schedulerElection],
      now: () => cluster.sim.now,
      pods: { addresses: cluster.kubelets.addresses, routes: cluster.traffic.answers.routes },
      parts: cluster,
    });
    cluster.sim.observe(() => invariants.check());
  }
  cluster.start();
  cluster.sim.run(model.horizonUs);
  const warnings = [...cluster.scheduler.warnings];
  const tables = cluster.recorder.finish(
    policy.name,
    replication,
    model.seed,
    cluster.sim.steps,
    warnings,
    options.pendingReasons,
  );
  const timed = cluster.latency === undefined ? tables : withMore(tables, cluster.latency.metrics(), []);
  const all = cluster.elasticity.addTo(timed);
  const audited = cluster.isolation?.addTo(all) ?? all;
  const moved = cluster.descheduler?.addTo(audited) ?? audited;
  return cluster.etcdLosses.addTo(cluster.data?.addTo(moved) ?? moved);
}
