/**
 * The plugins LowNodeUtilization, which evicts from full nodes while emptier ones have capacity, and
 * HighNodeUtilization, which evicts from nearly empty nodes (plugins/nodeutilization). Utilisation is the sum of
 * the pods' requests. Neither plugin controls where the scheduler puts the replacements.
 */
import type { ExceededThreshold } from "../../../../base/metrics/cause-facts.ts";
import { qosClassOf } from "../../../../kube/api/qos.ts";
import { allocatableOf, type BoundPod, type ReadyNode, toleratesNode } from "./cluster-view.ts";
import { type Evictions, type Evictor, NO_EVICTION_ANNOTATION, scopeTest } from "./evictor.ts";
import type { HighUtilizationPlugin, LowUtilizationPlugin, Thresholds } from "./policy.ts";

/** How one plugin wants to move pods. */
interface Move {
  readonly sources: readonly ReadyNode[];
  readonly destinations: readonly ReadyNode[];
  /** Destinations may be filled up to these thresholds. */
  readonly target: Thresholds;
  /** Whether evictions from a source stop once it is within `target`. */
  readonly stopsAtTarget: boolean;
  readonly perNodeMax: number;
  readonly mayEvict: (pod: BoundPod) => boolean;
}

export function* spreadLoad(
  args: LowUtilizationPlugin,
  nodes: readonly ReadyNode[],
  evictor: Evictor,
): Evictions {
  const aroundMean = (distances: Thresholds, sign: 1 | -1): Thresholds =>
    mapThresholds(distances, (resource, distance) => {
      const owners = nodes.filter(({ allocatable }) => resource in allocatable);
      const sum = owners.reduce((all, node) => all + percentOf(node, resource, evictor), 0);
      return Math.min(100, Math.max(0, sum / Math.max(1, owners.length) + sign * distance));
    });
  const isRelative = args.useDeviationThresholds === true;
  const low = isRelative ? aroundMean(args.thresholds, -1) : args.thresholds;
  const target = isRelative ? aroundMean(args.targetThresholds, 1) : args.targetThresholds;
  const destinations = nodes.filter((node) => !node.unschedulable && !isAbove(node, low, evictor));
  if (destinations.length <= (args.numberOfNodes ?? 0)) return;
  const sources = nodes.filter((node) => isAbove(node, target, evictor));
  const move = {
    sources: sortedByUsage(sources, target, -1, evictor),
    destinations,
    target,
    stopsAtTarget: true,
    perNodeMax: args.evictionLimits?.node ?? Number.POSITIVE_INFINITY,
    mayEvict: scopeTest({ namespaces: args.evictableNamespaces }),
  };
  yield* evictFromSources(move, evictor);
}

export function* packLoad(
  args: HighUtilizationPlugin,
  nodes: readonly ReadyNode[],
  evictor: Evictor,
): Evictions {
  const { thresholds, evictionModes = [] } = args;
  const sources = nodes.filter((node) => !isAbove(node, thresholds, evictor));
  if (sources.length <= (args.numberOfNodes ?? 0)) return;
  const isInScope = scopeTest({ namespaces: args.evictableNamespaces });
  const requestsAny = (pod: BoundPod): boolean =>
    Object.keys(thresholds).some((name) => name !== "pods" && evictor.requests.ofPod(pod).has(name));
  const move = {
    sources: sortedByUsage(sources, thresholds, 1, evictor),
    destinations: nodes.filter((node) => !node.unschedulable && isAbove(node, thresholds, evictor)),
    target: mapThresholds(thresholds, () => 100),
    stopsAtTarget: false,
    perNodeMax: Number.POSITIVE_INFINITY,
    mayEvict: (pod: BoundPod) => isInScope(pod) && (evictionModes.length === 0 || requestsAny(pod)),
  };
  yield* evictFromSources(move, evictor);
}

/** Evicts while the destinations together have some of every resource left, even if that is less than a pod needs. */
function* evictFromSources(move: Move, evictor: Evictor): Evictions {
  const { destinations, target } = move;
  const { requests } = evictor;
  const resources = resourcesOf(target);
  const headroomOf = (node: ReadyNode, resource: string): number => {
    const [percent, allocatable] = [target[resource], allocatableOf(node, resource)];
    const limit = percent === undefined ? allocatable : Math.trunc(percent * 0.01 * allocatable);
    return limit - (requests.ofNode(node).get(resource) ?? 0);
  };
  let available = resources.map((name) =>
    destinations.reduce((sum, node) => sum + headroomOf(node, name), 0),
  );
  for (const node of move.sources) {
    let headroom = resources.map((name) => headroomOf(node, name));
    let evicted = 0;
    for (const pod of node.pods.filter((one) => evictor.filter(one)).sort(evictedFirst)) {
      if (available.some((amount) => amount <= 0)) return;
      if (evicted >= move.perNodeMax || (move.stopsAtTarget && headroom.every((amount) => amount >= 0)))
        break;
      if (!move.mayEvict(pod) || !destinations.some((other) => toleratesNode(pod.spec, other))) continue;
      if (!evictor.preEvictionFilter(pod)) continue;
      if (!(yield* evictor.log.evict(pod, exceededThreshold(node, pod, target, evictor)))) continue;
      evicted++;
      const freed = resources.map((name) => requests.ofPod(pod).get(name) ?? 0);
      available = available.map((amount, i) => amount - (freed[i] ?? 0));
      headroom = headroom.map((amount, i) => amount + (freed[i] ?? 0));
    }
  }
}

/** Returns the threshold that the node exceeds. If there are several, it is the one to which the pod adds most. */
function exceededThreshold(
  node: ReadyNode,
  pod: BoundPod,
  thresholds: Thresholds,
  evictor: Evictor,
): ExceededThreshold | undefined {
  return Object.entries(thresholds)
    .map(([resource, target]) => ({
      resource,
      target,
      nodeRequests: percentOf(node, resource, evictor),
      podRequests: (100 * (evictor.requests.ofPod(pod).get(resource) ?? 0)) / allocatableOf(node, resource),
    }))
    .filter(({ nodeRequests, target }) => nodeRequests > target)
    .sort((a, b) => b.podRequests - b.target - (a.podRequests - a.target))[0];
}

const QOS_ORDER = ["BestEffort", "Burstable", "Guaranteed"];

/** SortPodsBasedOnPriorityLowToHigh. Upstream leaves the order of equal pods open. */
function evictedFirst(a: BoundPod, b: BoundPod): number {
  return (
    (a.spec.priority ?? 0) - (b.spec.priority ?? 0) ||
    QOS_ORDER.indexOf(qosClassOf(a.spec)) - QOS_ORDER.indexOf(qosClassOf(b.spec)) ||
    Number(NO_EVICTION_ANNOTATION in a.annotations) - Number(NO_EVICTION_ANNOTATION in b.annotations) ||
    a.id - b.id
  );
}

/** Upstream's sortNodesByUsage adds up millicores, bytes and pods, so memory nearly always decides. */
function sortedByUsage(
  nodes: readonly ReadyNode[],
  thresholds: Thresholds,
  direction: 1 | -1,
  { requests }: Evictor,
): ReadyNode[] {
  const resources = resourcesOf(thresholds);
  const usageOf = (node: ReadyNode): number =>
    resources.reduce((sum, name) => sum + (requests.ofNode(node).get(name) ?? 0), 0);
  return nodes.toSorted((a, b) => direction * (usageOf(a) - usageOf(b)) || a.id - b.id);
}

function resourcesOf(thresholds: Thresholds): string[] {
  return [...new Set(["cpu", "memory", "pods", ...Object.keys(thresholds)])];
}

function isAbove(node: ReadyNode, thresholds: Thresholds, evictor: Evictor): boolean {
  return Object.entries(thresholds).some(([name, percent]) => percentOf(node, name, evictor) > percent);
}

function percentOf(node: ReadyNode, resource: string, { requests }: Evictor): number {
  const allocatable = allocatableOf(node, resource);
  return allocatable === 0 ? 0 : ((requests.ofNode(node).get(resource) ?? 0) / allocatable) * 100;
}

function mapThresholds(
  thresholds: Thresholds,
  map: (resource: string, percent: number) => number,
): Thresholds {
  return Object.fromEntries(Object.entries(thresholds).map(([name, percent]) => [name, map(name, percent)]));
}
