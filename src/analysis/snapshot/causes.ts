/** What binds a pod that finds no node, with the figures that show it: what the scheduler's message does not say. */

import { formatQuantity } from "../../base/units/quantity.js";
import { labelOf } from "../../kube/api/selectors.js";
import { isTolerated } from "../../kube/api/tolerations.js";
import type { NodeInfo, PodInfo, SpreadConstraint } from "../../policies/framework/types.js";
import { claimNameOf } from "../../policies/framework/volumes.js";
import type { PlacementCluster } from "./cluster.js";
import { quantityOf } from "./fixes-resources.js";
import type { NodeAnswer } from "./node-answer.js";
import { isDead } from "./nodes.js";
import type { Sandbox } from "./sandbox.js";

type Refused = Extract<NodeAnswer, { kind: "refused" }>;

/** Names listed before "and n more". */
const NAMES_MAX = 3;

/** One sentence each, without a full stop, in the order in which they bind; `answers` are the scheduler's, all refusals. */
export function causesOf(sandbox: Sandbox, answers: readonly NodeAnswer[]): string[] {
  const { cluster, info } = sandbox;
  const refused = answers.filter((answer) => answer.kind === "refused");
  const by = (plugin: string): Refused[] => refused.filter((answer) => answer.plugin === plugin);
  return [
    ...piecesOf(cluster, info, by("NodeResourcesFit")),
    ...(by("PodTopologySpread").length > 0 ? spreadCauses(cluster, info) : []),
    ...volumeCauses(cluster, info),
  ];
}

/** `312 cpu are free on 40 nodes, none with 2 in one piece`, of the nodes that nothing but room keeps the pod from. */
function piecesOf(cluster: PlacementCluster, info: PodInfo, full: readonly Refused[]): string[] {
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
    const pieces = sum >= amount ? `, but at most ${text(largest)} in one piece` : "";
    return [
      `${text(sum)} ${name} free on these ${nodes.length} nodes${pieces}; the pod asks for ${text(amount)}`,
    ];
  });
}

/** Which domain with few pods holds the others back, and why it takes none. */
function spreadCauses(cluster: PlacementCluster, info: PodInfo): string[] {
  const hard = info.shape.spreadConstraints.filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule",
  );
  return hard.flatMap((constraint) => {
    const { topologyKey: key, minDomains = 1, maxSkew } = constraint;
    const domains = domainsOf(cluster, info, constraint);
    if (domains.size === 0) return [`no node has the label ${key}, over which the pod is to be spread`];
    if (domains.size < minDomains) {
      const there = `there ${domains.size === 1 ? "is" : "are"} ${domains.size} (${namesOf([...domains.keys()])})`;
      return [`minDomains asks for ${minDomains} domains of ${key}, ${there}: a node in another is needed`];
    }
    const least = Math.min(...Array.from(domains.values(), ({ pods }) => pods));
    const holding = [...domains].filter(([, { pods, open }]) => pods === least && !open);
    if (holding.length === 0) return [];
    const why = holding.flatMap(([, { closed }]) => closed)[0] ?? "";
    const verb = holding.length === 1 ? "counts as a domain" : "count as domains";
    return [
      `${namesOf(holding.map(([value]) => value))} ${verb} of ${key} with ${least} of these pods but cannot take any${why === "" ? "" : ` (${why})`}, so that no other may have more than ${least + maxSkew}`,
    ];
  });
}

interface Domain {
  pods: number;
  /** Some node of it would take the pod, as far as taints, cordons and death go. */
  open: boolean;
  readonly closed: string[];
}

/** Domains that the constraint counts, with its pods in them (as countHard of the plugin). */
function domainsOf(
  cluster: PlacementCluster,
  info: PodInfo,
  constraint: SpreadConstraint,
): Map<string, Domain> {
  const { cache } = cluster;
  const { shape } = info;
  const domains = new Map<string, Domain>();
  for (const id of cache.nodeOrder) {
    const node = cache.node(id);
    const value = labelOf(node.labels, constraint.topologyKey);
    if (value === undefined) continue;
    const why = closedBy(cluster, node, info);
    if (constraint.nodeTaintsPolicy === "Honor" && hasUntolerated(node, info)) continue;
    if (constraint.nodeAffinityPolicy === "Honor" && shape.nodeAffinity?.(node) === false) continue;
    const domain = domains.get(value) ?? { pods: 0, open: false, closed: [] };
    domains.set(value, domain);
    domain.pods += cache
      .podsOn(id)
      .filter(
        (pod) =>
          !pod.terminating && pod.shape.namespace === shape.namespace && constraint.matches(pod.shape.labels),
      ).length;
    if (why === undefined) domain.open = true;
    else domain.closed.push(why);
  }
  return domains;
}

function hasUntolerated({ taints }: NodeInfo, { shape }: PodInfo): boolean {
  return taints.some(
    (taint) => taint.effect !== "PreferNoSchedule" && !isTolerated(shape.tolerations, taint),
  );
}

function closedBy(cluster: PlacementCluster, node: NodeInfo, info: PodInfo): string | undefined {
  const object = cluster.node(node.name);
  if (object !== undefined && isDead(object)) return `node ${node.name} is down`;
  if (node.unschedulable) return `node ${node.name} is cordoned`;
  const taint = node.taints.find(
    (one) => one.effect !== "PreferNoSchedule" && !isTolerated(info.shape.tolerations, one),
  );
  return taint === undefined ? undefined : `node ${node.name} has the taint ${taint.key}`;
}

/** A bound volume holds its pod to some nodes: which, and where they stand. */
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
    const nodes = reachable.length === 0 ? "no node there" : `only ${namesOf(reachable)}`;
    return [
      `volume ${bound.object.metadata.name} of its claim ${claim.metadata.name} is in ${places.join(", ")}: ${nodes} can mount it`,
    ];
  });
}

function namesOf(names: readonly string[]): string {
  if (names.length <= NAMES_MAX + 1) return names.join(", ");
  return `${names.slice(0, NAMES_MAX).join(", ")} and ${names.length - NAMES_MAX} more`;
}
