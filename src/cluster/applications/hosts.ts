/** The machines on which the members of a store run: the cluster's nodes, or one outside the cluster in each centre. */
import type { ClusterCore } from "../core.ts";
import type { ApplicationModel } from "./rules/model.ts";

export interface Hosts {
  /** Returns -1 for the host -1. */
  centreOf(host: number): number;
  isPowered(host: number): boolean;
  isOnNetwork(host: number): boolean;
  areConnected(a: number, b: number): boolean;
}

export function hostsOf(core: ClusterCore, model?: ApplicationModel): Hosts {
  if (model?.isPlaced)
    return {
      centreOf: (centre) => centre,
      isPowered: (centre) => centre >= 0 && core.network.isCentrePowered(centre),
      isOnNetwork: (centre) => core.network.isCentrePowered(centre),
      areConnected: (a, b) => core.network.connected(a, b),
    };
  return {
    centreOf: (node) => core.model.topology.nodes[node]?.centre ?? -1,
    isPowered: (node) => core.network.isNodePowered(node),
    isOnNetwork: (node) => core.network.nodeOnNetwork(node),
    areConnected: (a, b) => core.network.nodesConnected(a, b),
  };
}
