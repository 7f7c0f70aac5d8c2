/** After a loss, the pods that are hardest to replace are the largest of each pool, while their largest nodes are drained. */
import type { NamedLoss } from "../../outages/survivals.ts";
import type { PlacedPod, PlacementCluster } from "../cluster.ts";
import { asCreated, fateOnFailedNode, type ObjectLookup } from "../displacement.ts";
import { largestFirst } from "../orders.ts";
import { poolOf } from "./drains.ts";
import type { PendingPod, PendingRules } from "./pending-pods.ts";
import type { RivalWorkloads } from "./rivals.ts";

export interface LossRules {
  readonly losses: readonly NamedLoss[];
  readonly drainCount: number;
  readonly objectAt: ObjectLookup;
  readonly pending: PendingRules;
  readonly rivals: RivalWorkloads;
  /** Whether counting shows that the pod finds a node after the loss, in every order. */
  readonly alwaysFits?: (pod: PlacedPod, loss: NamedLoss) => boolean;
}

/** The placement before a loss or a drain, and the one in which pods stay Pending. */
export type BeforeAndAfter = readonly [before: PlacementCluster, after: PlacementCluster];

export interface LossShortfall {
  /** It is undefined if the pods are Pending at the start, or in a drain alone. */
  readonly loss: NamedLoss | undefined;
  readonly drained: readonly string[];
  readonly left: readonly PendingPod[];
  readonly isRare?: true;
  readonly afterRivals?: true;
  /** It is undefined with `isRare`, which is an estimate. */
  readonly placements?: BeforeAndAfter;
}

export interface HardCase {
  readonly loss: NamedLoss;
  readonly largest: PlacedPod;
  /** The lost pods of the same shape, including `largest`. */
  readonly alike: readonly PlacedPod[];
  /** It is the same for a loss of the same kinds of nodes and pods. */
  readonly kind: string;
}

/** The largest losses come first. `choose` gets the lost pods of one pool, the largest first. */
export function* hardCases(
  placed: PlacementCluster,
  { losses, objectAt, pending, alwaysFits }: LossRules,
  choose = (pods: readonly PlacedPod[]) => pods.slice(0, 1),
): Generator<HardCase> {
  const pools = new Map(placed.nodes.map((node) => [node.metadata.name, poolOf(node)]));
  for (const loss of losses.toSorted((a, b) => b.nodes.length - a.nodes.length)) {
    const lost = largestFirst(replacedOn(placed, loss.nodes, objectAt)).filter(
      (pod) => !pending.mayStayPending(pod.key, pod.object) && !alwaysFits?.(pod, loss),
    );
    const byPool = Map.groupBy(lost, ({ node = "" }) => pools.get(node));
    for (const largest of [...byPool.values()].flatMap((pods) => choose(pods))) {
      const { id } = largest.info.shape;
      const alike = lost.filter(({ info }) => info.shape.id === id);
      yield { loss, largest, alike, kind: JSON.stringify([loss.nodes.map((name) => pools.get(name)), id]) };
    }
  }
}

export function replacedOn(
  cluster: PlacementCluster,
  nodes: readonly string[],
  objectAt: ObjectLookup,
): PlacedPod[] {
  return nodes
    .flatMap((name) => (cluster.node(name) ? cluster.podsOn(name) : []))
    .filter(({ object }) => fateOnFailedNode(object, objectAt) === "replaced");
}

/** Adds a Pending pod like this one. It gets ephemeral volumes of its own. */
export function addCopy({ object }: PlacedPod, index: number, cluster: PlacementCluster): PlacedPod {
  const { metadata, ...pod } = asCreated(object);
  return cluster.addPod({ ...pod, metadata: { ...metadata, name: `${metadata.name}.${index}` } });
}

/** Returns the nodes outside the loss on which the pod's replacement could run. */
export function nodesFor(pod: PlacedPod, placed: PlacementCluster, loss?: NamedLoss): string[] {
  // An ephemeral volume ties the pod to its zone, but not its replacement.
  const cluster = pod.object.spec.volumes.some(({ ephemeral }) => ephemeral) ? placed.copy(1) : placed;
  const { info } = cluster === placed ? pod : addCopy(pod, 0, cluster);
  const ids = cluster.framework(info)?.possibleNodes(info) ?? [];
  return Array.from(ids, (id) => placed.cache.node(id).name).filter((name) => !loss?.nodes.includes(name));
}

/** The nodes with the most CPU come first. */
export function byCpu(nodes: readonly string[], placed: PlacementCluster): string[] {
  const cpuOf = (name: string): number => Number(placed.node(name)?.allocatable.cpu ?? 0n);
  return nodes.toSorted((a, b) => cpuOf(b) - cpuOf(a));
}
