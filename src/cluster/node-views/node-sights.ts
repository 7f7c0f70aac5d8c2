/** One node as each part of the cluster sees it, from what has reached it: the same moment looks different to each of them. */

import type { Micros } from "../../base/units/time.js";
import { RandomStreams } from "../../engine/random.js";
import type { PluginFactory } from "../../policies/framework/types.js";
import { registryWith } from "../../policies/registry.js";
import { Cluster } from "../cluster.js";
import type { Model, PolicyModel } from "../model.js";
import type { NodeReady } from "../store/records.js";
import { modelUnder } from "../under-policy.js";

export interface NodeSight {
  /** So it is from then on. */
  readonly fromUs: Micros;
  /** `cutOff`: it runs, and reaches nobody; `noApi`: it reaches no API server. */
  readonly kubelet: "off" | "cutOff" | "noApi" | "well";
  /** What the leading node controller takes the node for, and taints that it knows by key and effect; null: nobody leads. */
  readonly nodeController: { readonly ready: NodeReady; readonly taints: readonly string[] } | null;
  /** Taints that keep new pods off, as the leading scheduler knows them; `known` false: it has no such node. null: nobody leads. */
  readonly scheduler: { readonly known: boolean; readonly taints: readonly string[] } | null;
  /** Centres with power. */
  readonly centres: readonly CentreSight[];
}

/** What requests from one centre have to do with the node. */
export interface CentreSight {
  readonly centre: string;
  /** Pods on the node to which the centre's proxies send requests. */
  readonly sentTo: number;
  /** Those of them that answer. */
  readonly answering: number;
}

/** Plays one replication and returns how the node was seen, from the end of the warm-up on: a row for each change. */
export function nodeSights(
  model: Model,
  policy: PolicyModel,
  node: number,
  replication: number,
  shelf: ReadonlyMap<string, PluginFactory> = registryWith(),
): NodeSight[] {
  const own = modelUnder(model, policy);
  const cluster = new Cluster(own, policy, shelf, new RandomStreams(`${model.seed}/${replication}`), {});
  const rows: NodeSight[] = [];
  const look = (): void => {
    const sight = sightOf(cluster, node);
    // Of several events at one moment the last one counts.
    if (rows.at(-1)?.fromUs === sight.fromUs) rows.pop();
    const before = rows.at(-1);
    if (before === undefined || !isSame(before, sight)) rows.push(sight);
  };
  cluster.start();
  cluster.sim.run(model.warmUpUs);
  look();
  cluster.sim.observe(look);
  cluster.sim.run(model.horizonUs);
  return rows;
}

function isSame({ fromUs: _, ...before }: NodeSight, { fromUs: __, ...now }: NodeSight): boolean {
  return JSON.stringify(before) === JSON.stringify(now);
}

function sightOf(cluster: Cluster, node: number): NodeSight {
  const { scheduler, sim } = cluster;
  const { nodeLifecycle } = cluster.controllerManager;
  const known = nodeLifecycle.observedNode(node);
  const taints = scheduler.observedTaints(node);
  return {
    fromUs: sim.now,
    kubelet: kubeletOf(cluster, node),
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
    centres: centresOf(cluster, node),
  };
}

function kubeletOf({ kubelets, network }: Cluster, node: number): NodeSight["kubelet"] {
  if (!kubelets.isRunning(node)) return "off";
  if (!network.nodeOnNetwork(node)) return "cutOff";
  return kubelets.reachesApi(node) ? "well" : "noApi";
}

function centresOf({ core, store, traffic, network }: Cluster, node: number): CentreSight[] {
  const { answers } = traffic;
  const pods = [...store.node(node).pods].filter(({ services }) => services.length > 0);
  return core.model.topology.centres
    .filter(({ id }) => network.isCentrePowered(id))
    .map(({ id, name }) => {
      const sentTo = pods.filter((pod) =>
        pod.services.some((service) => answers.endpointsFor(service, id, true).includes(pod.id)),
      );
      const answering = sentTo.filter((pod) => answers.reaches(id, pod)).length;
      return { centre: name, sentTo: sentTo.length, answering };
    });
}
