/**
 * Whether a large pod finds a node after a loss also depends on where the surviving pods run, and a few sampled
 * placements miss a rare one. This check constructs the hard case instead. The scheduler places all other pods anew on
 * the remaining nodes, in the hard orders, and the largest lost pods then need the gaps.
 */
import type { NamedLoss } from "../../outages/survivals.ts";
import { displace } from "../after-loss.ts";
import type { PlacementCluster } from "../cluster.ts";
import { Displacement } from "../displacement.ts";
import { largestFirst } from "../orders.ts";
import { schedulePending } from "../schedule.ts";
import { byCpu, hardCases, type LossRules, type LossShortfall, nodesFor, replacedOn } from "./hard-cases.ts";
import { type PendingPod, pendingPods } from "./pending-pods.ts";
import { workloadKeyOf } from "./rivals.ts";

/** The budget for one set of node counts, in placements and in placements times pods. */
const [PLACEMENTS_MIN, PLACED_PODS_MAX] = [2, 3_000];

/** It is for one set of node counts, and skips a loss of the same kinds of nodes and pods as an earlier one. */
export class EvenSpread {
  readonly #rules: LossRules;
  readonly #checked = new Set<string>();

  constructor(rules: LossRules) {
    this.#rules = rules;
  }

  shortfall(placed: PlacementCluster): LossShortfall | undefined {
    const budget = Math.max(PLACEMENTS_MIN, PLACED_PODS_MAX / placed.podCount);
    for (const { loss, largest, alike, kind } of hardCases(placed, this.#rules)) {
      // Placed anew, a pod's rivals would close the nodes that its surviving replicas keep open. See closed-nodes.ts.
      if (this.#rules.rivals.get(workloadKeyOf(largest))?.length) continue;
      for (const last of [[largest], alike]) {
        if (this.#checked.size >= budget) return undefined;
        if (this.#checked.has(`${kind} ${last.length}`)) continue;
        this.#checked.add(`${kind} ${last.length}`);
        const drained = byCpu(nodesFor(largest, placed, loss), placed).slice(0, this.#rules.drainCount);
        const after = placed.copy(placed.podCount);
        const left = this.#left(after, loss, drained, new Set(last.map(({ key }) => key)));
        if (left.length > 0) return { loss, drained, left, placements: [placed, after] };
      }
    }
    return undefined;
  }

  #left(
    cluster: PlacementCluster,
    loss: NamedLoss,
    drained: readonly string[],
    last: ReadonlySet<string>,
  ): PendingPod[] {
    const { objectAt } = this.#rules;
    const podsOf = (keys: Iterable<string>) => Array.from(keys, (key) => cluster.pod(key));
    const unplaced = (keys: Iterable<string>) => podsOf(keys).filter(({ node }) => node === undefined);
    const moved = displace(cluster, { nodes: loss.nodes, drained, objectAt }).filter((key) => !last.has(key));
    const names = cluster.nodes.map(({ metadata }) => metadata.name);
    const surviving = new Displacement(cluster);
    for (const { object, node = "" } of replacedOn(cluster, names, objectAt))
      surviving.deletePod(object, node);
    const others = largestFirst(podsOf([...moved, ...surviving.moved.keys()]));
    schedulePending(cluster, last.size === 1 ? others : others.toReversed());
    // In a real loss these pods keep their nodes, so a placement without them shows nothing.
    if (unplaced(surviving.moved.keys()).length > 0) return [];
    schedulePending(cluster, podsOf(last));
    return pendingPods(cluster, unplaced(last));
  }
}
