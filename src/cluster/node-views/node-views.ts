/**
 * The state of one node as each component observes it. The views can differ at the same instant because
 * updates take time to arrive.
 */

import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";
import { registryWith } from "../../policies/registry.ts";
import type { Cluster } from "../cluster.ts";
import { clusterOfNode } from "../model/clusters.ts";
import type { Model, PolicyModel } from "../model/model.ts";
import { clustersIn, createRun, type Simulated } from "../simulate.ts";
import type { NodeReady } from "../store/records.ts";

export interface NodeView {
  /** The time from which this view applies. */
  readonly fromUs: Micros;
  /**
   * The kubelet's state. `off`: it is not running. `cutOff`: its node is isolated from the network. `noApi`:
   * it is disconnected only from the API servers. `well`: it is healthy.
   */
  readonly kubelet: "off" | "cutOff" | "noApi" | "well";
  /**
   * The node's Ready condition and taints (`key:effect`) in the cache of the leading node controller; null if
   * there is no leader.
   */
  readonly nodeController: { readonly ready: NodeReady; readonly taints: readonly string[] } | null;
  /**
   * The taints that block scheduling in the cache of the leading scheduler; null if there is no leader.
   * `known` is false if the node is not in the cache.
   */
  readonly scheduler: { readonly known: boolean; readonly taints: readonly string[] } | null;
  /** One entry for each centre that has power. */
  readonly centres: readonly CentreView[];
}

/** How many of the node's pods receive requests from one centre, and how many of them respond. */
export interface CentreView {
  readonly centre: string;
  /** The number of pods on the node to which the centre's proxies send requests. */
  readonly sentTo: number;
  /** How many of those pods respond. */
  readonly answering: number;
}

/**
 * Simulates one replication and returns how the components see one node after the warm-up. The list has a new
 * entry whenever any component's view changes.
 */
export function simulateNodeViews(
  model: Model,
  policy: PolicyModel,
  node: number,
  replication: number,
  registry: ReadonlyMap<string, PluginFactory> = registryWith(),
): NodeView[] {
  const run = createRun(model, policy, replication, {}, registry);
  const { model: own, offsets, centres } = clusterOfNode(model, node);
  const cluster = present(clustersIn(run)[own.cluster ?? 0], "the node's cluster is simulated");
  const rows: NodeView[] = [];
  const record = (): void => {
    const view = { ...viewOf(cluster, node - offsets.node), centres: centreViewsOf(run, node, centres) };
    // If several events happen at one instant, only the state after the last one is kept.
    if (rows.at(-1)?.fromUs === view.fromUs) rows.pop();
    const before = rows.at(-1);
    if (before === undefined || !isSame(before, view)) rows.push(view);
  };
  run.start();
  run.sim.run(model.warmUpUs);
  record();
  // A view can also change between the cluster's events, for example when etcd loses its leader. The periodic timers
  // bound the time until such a change is recorded.
  run.sim.fastForward({});
  run.sim.observe(record);
  run.sim.run(model.horizonUs);
  return rows;
}

function isSame({ fromUs: _, ...before }: NodeView, { fromUs: __, ...now }: NodeView): boolean {
  return JSON.stringify(before) === JSON.stringify(now);
}

function viewOf(cluster: Cluster, node: number): Omit<NodeView, "centres"> {
  const { scheduler, sim } = cluster;
  const { nodeLifecycle } = cluster.controllerManager;
  const known = nodeLifecycle.observedNode(node);
  const taints = scheduler.observedTaints(node);
  return {
    fromUs: sim.now,
    kubelet: kubeletStateOf(cluster, node),
    nodeController:
      known === undefined
        ? null
        : { ready: known.ready, taints: known.taints.map(({ key, effect }) => `${key}:${effect}`) },
    scheduler:
      taints === undefined
        ? null
        : {
            known: taints !== null,
            taints: (taints ?? [])
              .filter(({ effect }) => effect !== "PreferNoSchedule")
              .map(({ key }) => key),
          },
  };
}

function kubeletStateOf({ kubelets, network }: Cluster, node: number): NodeView["kubelet"] {
  if (!kubelets.isRunning(node)) return "off";
  if (!network.nodeOnNetwork(node)) return "cutOff";
  return kubelets.reachesApi(node) ? "well" : "noApi";
}

/** `centres` are those of the node's cluster, because no other proxies know its pods. */
function centreViewsOf(
  { core, store, traffic, network }: Simulated,
  node: number,
  centres: readonly number[],
): CentreView[] {
  const { outcomes } = traffic;
  const pods = [...store.node(node).pods].filter(({ services }) => services.length > 0);
  return core.model.topology.centres
    .filter(({ id }) => centres.includes(id) && network.isCentrePowered(id))
    .map(({ id, name }) => {
      const sentTo = pods.filter((pod) =>
        pod.services.some((service) => outcomes.endpointsFor(service, id, true).includes(pod.id)),
      );
      const answering = sentTo.filter(
        (pod) => outcomes.fateOf(pod, id, outcomes.users.from) === "served",
      ).length;
      return { centre: name, sentTo: sentTo.length, answering };
    });
}
