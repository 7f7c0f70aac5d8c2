/** Creates the Node objects of a topology for any number of nodes in each pool. */

import { present } from "../../base/assert.ts";
import { newMetadata } from "../../kube/api/metadata.ts";
import type { Node } from "../../kube/api/nodes.ts";
import { LABEL_HOSTNAME, LABEL_RACK, type Topology, type TopologyNode } from "../../topology/topology.ts";
import type { Counts } from "./counts.ts";

/** The nodes of the model by `centre/pool`. The first one of each pool is the template for all. */
export type Pools = ReadonlyMap<string, readonly TopologyNode[]>;

export function poolsOf(topology: Topology): Pools {
  const pools = new Map<string, TopologyNode[]>();
  for (const node of topology.nodes) {
    if (node.pool === "") continue;
    const name = poolOf(topology, node);
    const nodes = pools.getOrInsert(name, []);
    if (nodes.length === 0 || node.joinsAtUs === undefined) nodes.push(node);
  }
  return pools;
}

/** A pool that `counts` does not list keeps the count of the model. */
export function poolNodes(topology: Topology, pools: Pools, counts: Counts): Node[] {
  const { centres, racks, sites } = topology;
  const nodes: Node[] = [];
  for (const centre of centres) {
    const centreRacks = racks.filter((rack) => rack.centre === centre.id);
    let machine = 0;
    for (const [name, templates] of pools) {
      const [template] = templates;
      if (template?.centre !== centre.id) continue;
      const count = counts[name] ?? templates.filter(({ joinsAtUs }) => joinsAtUs === undefined).length;
      // Like layOutTopology, this assigns racks round robin across all pools of the centre.
      for (let ordinal = 0; ordinal < count; ordinal++, machine++) {
        const rack = centreRacks.length === 0 ? undefined : centreRacks[machine % centreRacks.length];
        nodes.push(nodeOf(template, `${centre.name}-${template.pool}-${ordinal}`, rack?.name));
      }
    }
  }
  present(sites[0], "a topology has a site");
  for (const node of topology.nodes)
    if (node.pool === "" && node.joinsAtUs === undefined) nodes.push(nodeOf(node, node.name, undefined));
  return nodes;
}

function poolOf({ centres }: Topology, { centre, pool }: TopologyNode): string {
  return `${present(centres[centre], "a node is in a centre").name}/${pool}`;
}

function nodeOf(template: TopologyNode, name: string, rack: string | undefined): Node {
  const { labels, taints, unschedulable, allocatable } = template;
  return {
    kind: "Node",
    metadata: newMetadata(name, {
      labels: { ...labels, [LABEL_HOSTNAME]: name, ...(rack === undefined ? {} : { [LABEL_RACK]: rack }) },
    }),
    taints,
    unschedulable,
    allocatable,
    images: [],
    ready: true,
  };
}
