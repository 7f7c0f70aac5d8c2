/** The zones and nodes. Node objects bring their own, so a topology is written only without them. */
import { counted } from "../../../base/text-table.ts";
import { listText } from "../../../base/words.ts";
import { unlabelledNodeCount } from "../../../kube/read/snapshot.ts";
import type { ClusterFacts } from "../facts.ts";
import { hasRole, layoutTopology, type NodePool } from "../nodes.ts";
import type { Contribution, Guess } from "../part.ts";
import { nodeGroupsTopology } from "./node-groups.ts";

export function topologyPart({ layout, nodes, nodeGroups, table }: ClusterFacts): Contribution {
  if (nodeGroups !== undefined) return nodeGroupsTopology(nodeGroups);
  if (layout === undefined) {
    const count = unlabelledNodeCount(nodes);
    const text = `one zone for ${counted(count, "node")} without a zone label`;
    return count === 0 ? {} : { assumptions: [{ text, field: "workload.manifests" }] };
  }
  const { zones, pools } = layout;
  const total = zones.length * pools.reduce((sum, { count }) => sum + count, 0);
  return {
    spec: { topology: layoutTopology(layout) },
    comments: {
      topology: "estimated from the pods' resource requests; replace it with your zones and nodes",
    },
    assumptions: [
      { text: `${counted(total, "node")} in ${counted(zones.length, "zone")}`, field: "topology" },
      ...selectorGuesses(pools, table),
    ],
  };
}

/** A mistyped selector gets a pool too. The pools that a table of services names are no guess. */
export function selectorGuesses(pools: readonly NodePool[], table: ClusterFacts["table"]): Guess[] {
  const added = pools
    .filter(({ name, labels }) => hasRole(labels) && !table?.some(({ pool }) => pool === name))
    .map(({ name, labels }) => {
      const selector = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
      return `${name} (${selector.join(",")})`;
    });
  if (pools.length === 1 || added.length === 0) return [];
  const text = `a further pool for each node selector that matches no other pool: ${listText(added)}`;
  return [{ text, field: "topology" }];
}
