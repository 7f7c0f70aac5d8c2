/** Writes the worst drain for each loss of a plan as the actors of a scenario. */
import { present } from "../base/assert.ts";
import type { FailureTarget } from "../base/failures/targets.ts";
import { nodeNamesOf } from "../cluster/failures/failure-targets.ts";
import type { NamedLoss, Survival } from "../outages/survivals.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import type { ActorInput } from "../scenario/schema/actors.ts";
import { clusterNames, type Topology } from "../topology/topology.ts";
import { HeadroomCalculator } from "./headroom.ts";

/** Each node has an actor of its own, because a drain that a budget blocks would hold up the next step. */
export function plannedDrains(cluster: PlanCluster, counts: Counts, topology: Topology): ActorInput[] {
  if (cluster.drained === 0) return [];
  const targets = cluster.survive.flatMap((kind) => targetsOf(kind, topology));
  // The last part of a cluster has the most pods.
  const parts = new Map(cluster.parts.map((one) => [one.part?.cluster, one]));
  return [...parts].flatMap(([name, part]) => {
    const remaining = new HeadroomCalculator(part, counts);
    const actorOf = (node: string): ActorInput => ({
      name: `drain-${node}`,
      ...(name !== undefined && { cluster: name }),
      do: [{ drain: { node } }],
    });
    if (targets.length === 0) return remaining.worstDrain([]).map(actorOf);
    const drains = targets.flatMap((target) =>
      remaining
        .worstDrain(nodeNamesOf(topology, target))
        .map((node) => ({ node, ...placeOf(topology, target) })),
    );
    return Array.from(
      Map.groupBy(drains, ({ node }) => node),
      ([node, losses]) => ({
        ...actorOf(node),
        onlyWith: losses.map(({ scope, of }) => ({ [scope]: of })),
      }),
    );
  });
}

function targetsOf(kind: Survival, topology: Topology): FailureTarget[] {
  const targets: Record<Survival, FailureTarget[]> = {
    anyNode: topology.nodes.map((_, node) => ({ kind: "node", node })),
    anyRack: topology.racks.map((_, rack) => ({ kind: "rack", rack })),
    anyCentre: topology.centres.map((_, centre) => ({ kind: "centre", centre })),
    anySite: topology.sites.map((_, site) => ({ kind: "site", site })),
    anyCluster: clusterNames(topology).map((_, cluster) => ({ kind: "cluster", cluster })),
  };
  return targets[kind];
}

export function placeOf(
  topology: Topology,
  target: FailureTarget | undefined,
): Pick<NamedLoss, "scope" | "of"> {
  const named = (scope: NamedLoss["scope"], place: { readonly name: string } | undefined) => ({
    scope,
    of: present(place, "a loss is that of a node, rack, centre, site or cluster").name,
  });
  if (target?.kind === "node") return named("node", topology.nodes[target.node]);
  if (target?.kind === "rack") return named("rack", topology.racks[target.rack]);
  if (target?.kind === "cluster")
    return { scope: "cluster", of: clusterNames(topology)[target.cluster] ?? "" };
  if (target?.kind === "centre") return named("centre", topology.centres[target.centre]);
  return named("site", target?.kind === "site" ? topology.sites[target.site] : undefined);
}
