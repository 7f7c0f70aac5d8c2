/** The zones and nodes. Node objects bring their own, so a topology is written only without them. */
import { counted } from "../../../base/text-table.js";
import { unlabelledNodeCount } from "../../../kube/read/snapshot.js";
import type { ClusterFacts } from "../facts.js";
import { layoutTopology } from "../nodes.js";
import type { Contribution } from "../part.js";
import { nodeGroupsTopology } from "./node-groups.js";

export function topologyPart({ layout, nodes, nodeGroups }: ClusterFacts): Contribution {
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
    ],
  };
}
