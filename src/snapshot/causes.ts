/** Explains an unschedulable pod with the amounts and names that the scheduler's message leaves out. */

import { formatQuantity } from "../base/units/quantity.ts";
import type { Binding } from "../outages/diagnosis/binding.ts";
import type { PlacementCluster } from "../placement/cluster.ts";
import type { PodInfo } from "../policies/framework/pod-info.ts";
import { claimNameOf } from "../policies/framework/volumes.ts";
import { namesText } from "./change-text.ts";
import { deviceCauses } from "./device-causes.ts";
import { quantityOf } from "./fixes-resources.ts";
import type { NodeAnswer } from "./node-answer.ts";
import type { Sandbox } from "./sandbox.ts";
import { domainsOf, hardConstraints } from "./spread-domains.ts";

type Refused = Extract<NodeAnswer, { kind: "refused" }>;

/**
 * Explains why the pod is unschedulable, with one sentence (without a full stop) for each cause. Resource
 * shortages come first, then topology spread constraints, then volumes. `answers` holds the scheduler's
 * result for each node. It names only the first filter that rejects a node, so `binding` says whether a spread
 * constraint matters.
 */
export function causesOf(
  sandbox: Sandbox,
  answers: readonly NodeAnswer[],
  binding: Binding | undefined,
): string[] {
  const { cluster, info } = sandbox;
  const refused = answers.filter((answer) => answer.kind === "refused");
  const by = (plugin: string): Refused[] => refused.filter((answer) => answer.plugin === plugin);
  return [
    ...(by("NodeResourcesFit").length > 0 ? absentResourceCauses(cluster, info) : []),
    ...fragmentationCauses(cluster, info, by("NodeResourcesFit")),
    ...(binding?.reasons.some(({ code }) => code === "spread" || code === "label")
      ? spreadCauses(cluster, info)
      : []),
    ...volumeCauses(cluster, info),
    ...deviceCauses(
      cluster,
      info,
      by("DynamicResources").map(({ node }) => node),
    ),
  ];
}

/**
 * Names each extended resource that the pod requests and no node offers, with the resources of the same vendor
 * that the nodes do offer. The usual cause is a MIG profile or a GPU name that differs from the nodes'.
 */
function absentResourceCauses({ cache, nodes }: PlacementCluster, info: PodInfo): string[] {
  const offered = new Set(
    nodes.flatMap(({ allocatable }) => Object.keys(allocatable).filter((name) => allocatable[name] !== 0n)),
  );
  const freeOf = (name: string): number => {
    const resource = cache.resources.idOf(name);
    return cache.nodeOrder.reduce(
      (sum, node) => sum + Math.max(0, cache.allocatable(node, resource) - cache.requested(node, resource)),
      0,
    );
  };
  return info.shape.requests.flatMap(({ resource }) => {
    const name = cache.resources.nameOf(resource);
    if (!name.includes("/") || offered.has(name) || cache.devices?.catalog.classProviding(name)) return [];
    const vendor = name.slice(0, name.indexOf("/") + 1);
    const others = [...offered].filter((other) => other.startsWith(vendor)).sort();
    const instead = others.map((other) => `${other} (${freeOf(other)} free)`).join(", ");
    return [
      `no node offers ${name}; ${instead === "" ? "check that its device plugin runs" : `the nodes offer ${instead}`}`,
    ];
  });
}

/**
 * Describes resource shortages on the nodes that NodeResourcesFit rejected. It compares the pod's request
 * with the total free amount and with the most that any one node has free. If the total would be enough, the
 * free capacity is fragmented.
 */
function fragmentationCauses(cluster: PlacementCluster, info: PodInfo, full: readonly Refused[]): string[] {
  const { cache } = cluster;
  const nodes = full.map(({ node }) => cluster.nodeId(node));
  if (nodes.length < 2) return [];
  const names = new Set(full.flatMap(({ shortages }) => shortages.map(({ resource }) => resource)));
  return info.shape.requests.flatMap(({ resource, amount }) => {
    const name = cache.resources.nameOf(resource);
    if (!names.has(name)) return [];
    let sum = 0;
    let largest = 0;
    for (const node of nodes) {
      const free = Math.max(0, cache.allocatable(node, resource) - cache.requested(node, resource));
      sum += free;
      largest = Math.max(largest, free);
    }
    const text = (value: number): string => formatQuantity(quantityOf(resource, value));
    if (largest >= amount) return [];
    const fragmentation = sum >= amount ? `, but at most ${text(largest)} on any one node` : "";
    return [
      `${text(sum)} ${name} free on these ${nodes.length} nodes${fragmentation}; the pod requests ${text(amount)}`,
    ];
  });
}

/**
 * Explains why a DoNotSchedule topology spread constraint blocks the pod. The usual cause is that the domain
 * with the fewest matching pods has no usable node, so that maxSkew limits all other domains. The function
 * also reports a missing topology label, or fewer domains than minDomains.
 */
function spreadCauses(cluster: PlacementCluster, info: PodInfo): string[] {
  return hardConstraints(info).flatMap((constraint) => {
    const { topologyKey: key, minDomains = 1, maxSkew } = constraint;
    const domains = domainsOf(cluster, info, constraint);
    if (domains.size === 0)
      return [`no node has the label ${key}, which is the topologyKey of a spread constraint`];
    if (domains.size < minDomains) {
      const there = `there ${domains.size === 1 ? "is" : "are"} ${domains.size} (${namesText([...domains.keys()])})`;
      return [
        `minDomains requires ${minDomains} domains of ${key}, but ${there}; add a node in another domain`,
      ];
    }
    const least = Math.min(...Array.from(domains.values(), ({ pods }) => pods));
    const blocking = [...domains].filter(([, { pods, open }]) => pods === least && !open);
    if (blocking.length === 0) return [];
    const why = blocking.flatMap(([, { closed }]) => closed)[0] ?? "";
    const verb = blocking.length === 1 ? "counts as a domain" : "count as domains";
    return [
      `${namesText(blocking.map(([value]) => value))} ${verb} of ${key} with ${least} matching pods but cannot take a new one${why === "" ? "" : ` (${why})`}, so no other domain may have more than ${least + maxSkew}`,
    ];
  });
}

/** Names the nodes and the topology to which a bound volume restricts its pod. */
function volumeCauses(cluster: PlacementCluster, info: PodInfo): string[] {
  const { volumes } = cluster.cache;
  if (volumes === undefined) return [];
  return info.shape.volumes.flatMap((volume) => {
    if (volume.kind === "disk") return [];
    const claim = volumes.claim(info.shape.namespace, claimNameOf(volume, info.name));
    const bound = volumes.volume(claim?.spec.volumeName ?? "");
    if (claim === undefined || bound?.object.nodeAffinity === undefined) return [];
    const places = bound.object.nodeAffinity.flatMap(({ matchExpressions }) =>
      matchExpressions.map(({ key, values }) => `${key} ${values.join(" or ")}`),
    );
    const reachable = [...cluster.cache.nodeOrder]
      .map((id) => cluster.cache.node(id))
      .filter((node) => bound.reaches(node))
      .map(({ name }) => name);
    const nodes = reachable.length === 0 ? "no node" : `only ${namesText(reachable)}`;
    return [
      `volume ${bound.object.metadata.name} of its claim ${claim.metadata.name} is restricted to ${places.join(", ")}, so ${nodes} can mount it`,
    ];
  });
}
