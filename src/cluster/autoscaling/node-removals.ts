/**
 * Nodes on their way out: marked so that nothing new comes, drained through the eviction API, deleted from the API,
 * and given back to the provider. Rule: core/scaledown/actuation.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { Taint } from "../../kube/api/objects.js";
import { isTerminal } from "../../kube/api/pods.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import type { ApiClient, ClusterCore } from "../core.js";
import type { NodeGroups } from "./node-groups.js";

const TO_BE_DELETED: Taint = {
  key: "ToBeDeletedByClusterAutoscaler",
  value: "",
  effect: "NoSchedule",
};
/** Nothing else is done to a node for so long after it was marked. */
const MARKED_US: Micros = 5 * SECOND;
/** An eviction that a budget forbids is tried again after this, ... */
const RETRY_US: Micros = 10 * SECOND;
/** ... for so long; then the node stays. */
const EVICT_MAX_US: Micros = 120 * SECOND;
/** --max-scale-down-parallelism and --max-drain-parallelism */
const REMOVALS_MAX = 10;
const DRAINS_MAX = 1;

/** How an autoscaler takes nodes away. */
export interface RemovalWays {
  readonly taint: Taint;
  readonly markedUs: Micros;
  readonly evictMaxUs: Micros;
  readonly removalsMax: number;
  readonly drainsMax: number;
}

export const CLUSTER_AUTOSCALER_WAYS: RemovalWays = {
  taint: TO_BE_DELETED,
  markedUs: MARKED_US,
  evictMaxUs: EVICT_MAX_US,
  removalsMax: REMOVALS_MAX,
  drainsMax: DRAINS_MAX,
};

/** All at once, and for as long as budgets forbid it (no terminationGracePeriod). */
export const KARPENTER_WAYS: RemovalWays = {
  taint: { key: "karpenter.sh/disrupted", value: "", effect: "NoSchedule" },
  markedUs: SECOND,
  evictMaxUs: Number.POSITIVE_INFINITY,
  removalsMax: Number.POSITIVE_INFINITY,
  drainsMax: Number.POSITIVE_INFINITY,
};

interface Removal {
  readonly sinceUs: Micros;
  readonly drains: boolean;
  /** Where an eviction was refused: none is tried before this. */
  retryUs: Micros;
}

export class NodeRemovals {
  readonly #ways: RemovalWays;
  readonly #core: ClusterCore;
  readonly #groups: NodeGroups;
  readonly #client: ApiClient;
  readonly #removals = new Map<number, Removal>();

  constructor(core: ClusterCore, groups: NodeGroups, ways: RemovalWays) {
    this.#ways = ways;
    this.#core = core;
    this.#groups = groups;
    this.#client = core.api.client("cluster-autoscaler", () => firstCentreWithApi(core), 0, 0);
  }

  /** Nodes that are going. */
  get nodes(): ReadonlySet<number> {
    return new Set(this.#removals.keys());
  }

  begin(empty: readonly number[], drained: readonly number[]): void {
    const drains = [...this.#removals.values()].filter((removal) => removal.drains).length;
    const chosen = [
      ...empty.map((node) => ({ node, drains: false })),
      ...drained.slice(0, this.#ways.drainsMax - drains).map((node) => ({ node, drains: true })),
    ].slice(0, this.#ways.removalsMax - this.#removals.size);
    const { sim } = this.#core;
    for (const { node, drains: own } of chosen) {
      this.#removals.set(node, { sinceUs: sim.now, drains: own, retryUs: sim.now });
      this.#client.submit({ type: "nodeTaints", node, add: [this.#ways.taint], remove: [] });
      sim.after(this.#ways.markedUs, sim.kinds["node-removal"], node);
    }
  }

  /** Looks after a node that is going: evicts what is left, or deletes it. */
  continue(node: number): void {
    const { sim, store } = this.#core;
    const removal = this.#removals.get(node);
    if (removal === undefined) return;
    if (sim.now < removal.retryUs) {
      sim.schedule(removal.retryUs, sim.kinds["node-removal"], node);
      return;
    }
    const left = [...store.node(node).pods].filter(
      (pod) => pod.owner.kind !== "DaemonSet" && !isTerminal(pod),
    );
    if (left.length === 0) {
      this.#delete(node);
      return;
    }
    const staying = left.filter((pod) => pod.deletingUs < 0);
    if (staying.length > 0 && sim.now - removal.sinceUs > this.#ways.markedUs + this.#ways.evictMaxUs) {
      // It did not work out: the node may be used again.
      this.#removals.delete(node);
      this.#client.submit({ type: "nodeTaints", node, add: [], remove: [this.#ways.taint] });
      return;
    }
    const retryUs = sim.now + RETRY_US;
    for (const { id } of staying) {
      this.#client.submit({ type: "evictPod", pod: id }, (outcome) => {
        if (outcome === "conflict") removal.retryUs = retryUs;
      });
    }
    sim.after(SECOND, sim.kinds["node-removal"], node);
  }

  #delete(node: number): void {
    this.#client.submit({ type: "deleteNode", node }, (outcome) => {
      if (outcome !== "ok" && outcome !== "notFound") {
        this.#core.sim.after(RETRY_US, this.#core.sim.kinds["node-removal"], node);
        return;
      }
      this.#removals.delete(node);
      // Pods of DaemonSets are left to the pod garbage collector.
      this.#groups.giveBack(node);
    });
  }
}
