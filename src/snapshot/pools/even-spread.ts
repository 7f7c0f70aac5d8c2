/**
 * Whether a large pod finds a node after a loss also depends on where the surviving pods run, and a few sampled
 * placements miss a rare one. This check constructs the hard case instead. The scheduler places all other pods anew on
 * the remaining nodes, and the largest lost pods then need the gaps. One such pod has least chance if the others come
 * largest first, which spreads them most evenly. Several have least if the others come smallest first, because no small
 * pod then fills what the large ones leave of each node.
 */
import { groupedBy } from "../../base/units/lists.js";
import type { Loss } from "../../outages/survivals.js";
import type { PlacedPod, PlacementCluster } from "../cluster.js";
import { Displacement, fateOnFailedNode, type ObjectLookup } from "../displacement.js";
import { schedulePending } from "../schedule.js";
import { poolOf } from "./drains.js";
import { displace } from "./node-losses.js";
import { type PendingPod, type PendingRules, pendingPods } from "./pending-pods.js";
import { largestFirst } from "./replacement-order.js";

export interface LossShortfall {
  readonly loss: Loss;
  readonly drained: readonly string[];
  readonly left: readonly PendingPod[];
}

/** The budget for one set of node counts, in placements and in placements times pods. */
const [PLACEMENTS_MIN, PLACED_PODS_MAX] = [2, 3_000];

/** It is for one set of node counts, and skips a loss of the same kinds of nodes and pods as an earlier one. */
export class EvenSpread {
  readonly #objectAt: ObjectLookup;
  readonly #pending: PendingRules;
  readonly #checked = new Set<string>();

  constructor(objectAt: ObjectLookup, pending: PendingRules) {
    this.#objectAt = objectAt;
    this.#pending = pending;
  }

  shortfall(
    placed: PlacementCluster,
    losses: readonly Loss[],
    drainCount: number,
  ): LossShortfall | undefined {
    const pools = new Map(placed.nodes.map((node) => [node.metadata.name, poolOf(node)]));
    const budget = Math.max(PLACEMENTS_MIN, PLACED_PODS_MAX / placed.podCount);
    for (const loss of losses.toSorted((a, b) => b.nodes.length - a.nodes.length)) {
      const lost = largestFirst(this.#replacedOn(placed, loss.nodes)).filter(
        ({ key, object }) => !this.#pending.mayStayPending(key, object),
      );
      const byPool = groupedBy(lost, ({ node = "" }) => pools.get(node));
      for (const largest of [...byPool.values()].flatMap((pods) => pods.slice(0, 1))) {
        const { id } = largest.info.shape;
        for (const last of [[largest], lost.filter(({ info }) => info.shape.id === id)]) {
          if (this.#checked.size >= budget) return undefined;
          const kind = JSON.stringify([loss.nodes.map((name) => pools.get(name)), id, last.length]);
          if (this.#checked.has(kind)) continue;
          this.#checked.add(kind);
          const drained = largestNodesFor(largest, placed, loss).slice(0, drainCount);
          const left = this.#left(placed, loss, drained, new Set(last.map(({ key }) => key)));
          if (left.length > 0) return { loss, drained, left };
        }
      }
    }
    return undefined;
  }

  #left(
    placed: PlacementCluster,
    loss: Loss,
    drained: readonly string[],
    last: ReadonlySet<string>,
  ): PendingPod[] {
    const cluster = placed.copy(placed.podCount);
    const podsOf = (keys: Iterable<string>) => Array.from(keys, (key) => cluster.pod(key));
    const unplaced = (keys: Iterable<string>) => podsOf(keys).filter(({ node }) => node === undefined);
    const moved = displace(cluster, this.#objectAt, loss.nodes, drained).filter((key) => !last.has(key));
    const names = placed.nodes.map(({ metadata }) => metadata.name);
    const surviving = new Displacement(cluster);
    for (const { object, node = "" } of this.#replacedOn(cluster, names)) surviving.deletePod(object, node);
    const others = largestFirst(podsOf([...moved, ...surviving.moved.keys()]));
    schedulePending(cluster, last.size === 1 ? others : others.toReversed());
    // In a real loss these pods keep their nodes, so a placement without them shows nothing.
    if (unplaced(surviving.moved.keys()).length > 0) return [];
    schedulePending(cluster, podsOf(last));
    return pendingPods(cluster, unplaced(last));
  }

  #replacedOn(cluster: PlacementCluster, nodes: readonly string[]): PlacedPod[] {
    return nodes
      .flatMap((name) => (cluster.node(name) ? cluster.podsOn(name) : []))
      .filter(({ object }) => fateOnFailedNode(object, this.#objectAt) === "replaced");
  }
}

/** Returns the nodes outside the loss on which the pod could run, those with the most CPU first. */
function largestNodesFor({ info }: PlacedPod, placed: PlacementCluster, loss: Loss): string[] {
  const cpuOf = (name: string): number => Number(placed.node(name)?.allocatable.cpu ?? 0n);
  return Array.from(placed.framework(info)?.possibleNodes(info) ?? [], (id) => placed.cache.node(id).name)
    .filter((name) => !loss.nodes.includes(name))
    .sort((a, b) => cpuOf(b) - cpuOf(a));
}
