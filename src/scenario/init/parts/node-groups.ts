/** The topology of a cluster whose node groups are described by an eksctl file or by Cluster API objects. */
import type { NodeGroup } from "../../../kube/read/node-groups.ts";
import { scenarioName } from "../name.ts";
import type { Contribution } from "../part.ts";

/** Returns the zones that the groups name. If they name none, three are assumed, as eksctl creates. */
export function zonesOfGroups(groups: readonly NodeGroup[]): string[] {
  const named = [...new Set(groups.flatMap(({ zones }) => zones))];
  const prefix = groups[0]?.region ?? "zone-";
  return named.length > 0 ? named : ["a", "b", "c"].map((letter) => `${prefix}${letter}`);
}

/** Each group's nodes are dealt round its zones, as an Auto Scaling group balances them. */
export function nodeGroupsTopology(groups: readonly NodeGroup[]): Contribution {
  const all = zonesOfGroups(groups);
  const poolsIn = (zone: string) =>
    groups.flatMap(({ name, zones, count, instanceType, allocatable, labels, taints }) => {
      const own = zones.length > 0 ? zones : all;
      if (!own.includes(zone)) return [];
      return {
        name: scenarioName(name, "nodes"),
        count: Math.ceil((count - own.indexOf(zone)) / own.length) || 0,
        ...(instanceType && { instanceType }),
        allocatable,
        ...(Object.keys(labels).length > 0 && { labels }),
        ...(taints.length > 0 && { taints: [...taints] }),
      };
    });
  const centres = all.map((name) => ({ name, nodePools: poolsIn(name) }));
  const spread = groups.filter((group) => group.zones.length === 0).map(({ name }) => name);
  const text = `${spread.join(", ")} spread evenly over ${all.join(", ")}`;
  return {
    spec: { topology: { sites: [{ name: groups[0]?.region ?? "region", centres }] } },
    comments: { topology: "from your node groups, at their desired sizes" },
    assumptions: spread.length === 0 ? [] : [{ text, field: "topology" }],
  };
}
