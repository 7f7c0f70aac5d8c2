/**
 * Removes nodes during scale-down, following core/scaledown/actuation. A node is tainted, drained through the
 * Eviction API, deleted from the API and finally released to the cloud provider.
 */

import type { NodeReplacement } from "../../base/metrics/cause-facts.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { TAINT_DISRUPTED } from "../../kube/api/karpenter.ts";
import { gracePeriodUs, isTerminal } from "../../kube/api/pods.ts";
import { isTolerated, type Taint } from "../../kube/api/tolerations.ts";
import { TAINT_KEY_TO_BE_DELETED } from "../../kube/api/well-known.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { Group, NodeGroups } from "./node-groups.ts";
import { protectedUntilUs } from "./rules/karpenter/pods.ts";

const TO_BE_DELETED: Taint = {
  key: TAINT_KEY_TO_BE_DELETED,
  value: "",
  effect: "NoSchedule",
};
/** The delay between tainting a node and starting to drain it. */
const DELAY_AFTER_TAINT_US: Micros = 5 * SECOND;
/** The retry interval for an eviction that a PodDisruptionBudget refuses. */
const RETRY_US: Micros = 10 * SECOND;
/** If a node's pods are still not evicted after this time, the autoscaler gives up and keeps the node. */
const EVICT_MAX_US: Micros = 120 * SECOND;
/** --max-scale-down-parallelism and --max-drain-parallelism */
const REMOVALS_MAX = 10;
const DRAINS_MAX = 1;

/** How an autoscaler removes nodes. */
export interface RemovalOptions {
  readonly taint: Taint;
  readonly delayAfterTaintUs: Micros;
  readonly evictMaxUs: Micros;
  readonly removalsMax: number;
  readonly drainsMax: number;
  /** Returns how long after its deletion a terminating pod stops holding up the removal of its node. */
  readonly stuckAfterUs: (gracePeriodUs: Micros) => Micros;
}

export const CLUSTER_AUTOSCALER_REMOVAL: RemovalOptions = {
  taint: TO_BE_DELETED,
  delayAfterTaintUs: DELAY_AFTER_TAINT_US,
  evictMaxUs: EVICT_MAX_US,
  removalsMax: REMOVALS_MAX,
  drainsMax: DRAINS_MAX,
  // IsPodLongTerminating in utils/drain adds the grace period to a deletionTimestamp that already includes it.
  stuckAfterUs: (gracePeriodUs) => 2 * gracePeriodUs + 30 * SECOND,
};

/** Karpenter removes any number of nodes in parallel, and retries blocked evictions until a node's deadline. */
export const KARPENTER_REMOVAL: RemovalOptions = {
  taint: TAINT_DISRUPTED,
  delayAfterTaintUs: SECOND,
  evictMaxUs: Number.POSITIVE_INFINITY,
  removalsMax: Number.POSITIVE_INFINITY,
  drainsMax: Number.POSITIVE_INFINITY,
  // IsStuckTerminating in pkg/utils/pod.
  stuckAfterUs: (gracePeriodUs) => gracePeriodUs + 60 * SECOND,
};

/** What Karpenter knows about a node that it removes. */
export interface Termination {
  /** Undefined for consolidation. */
  readonly cause?: NodeReplacement | undefined;
  /** The NodePool's terminationGracePeriod. */
  readonly gracePeriodUs: Micros | undefined;
}

interface Removal {
  readonly termination: Termination | undefined;
  readonly sinceUs: Micros;
  readonly drains: boolean;
  /** The earliest time for the next attempt after a refused eviction. */
  retryUs: Micros;
}

export class NodeRemovals {
  readonly #options: RemovalOptions;
  readonly #core: ClusterCore;
  readonly #groups: NodeGroups;
  readonly #client: ApiClient;
  readonly #removals = new Map<number, Removal>();
  readonly #listeners: ((group: Group) => void)[] = [];

  constructor(core: ClusterCore, groups: NodeGroups, options: RemovalOptions) {
    this.#options = options;
    this.#core = core;
    this.#groups = groups;
    this.#client = core.api.client("cluster-autoscaler", () => centreWithApi(core), 0, 0);
  }

  /** The nodes that are being removed. */
  get nodes(): ReadonlySet<number> {
    return new Set(this.#removals.keys());
  }

  /** `listener` is called with the group of each node that has been removed. */
  onRemoval(listener: (group: Group) => void): void {
    this.#listeners.push(listener);
  }

  /** Adds or removes the autoscaler's taint, which keeps new pods off the nodes. */
  setTainted(nodes: readonly number[], isTainted: boolean): void {
    const { taint } = this.#options;
    const [add, remove] = isTainted ? [[taint], []] : [[], [taint]];
    for (const node of nodes) this.#client.submit({ type: "nodeTaints", node, add, remove });
  }

  has(node: number): boolean {
    return this.#removals.has(node);
  }

  begin(empty: readonly number[], drained: readonly number[], termination?: Termination): void {
    const drains = [...this.#removals.values()].filter((removal) => removal.drains).length;
    const chosen = [
      ...empty.map((node) => ({ node, drains: false })),
      ...drained.slice(0, this.#options.drainsMax - drains).map((node) => ({ node, drains: true })),
    ].slice(0, this.#options.removalsMax - this.#removals.size);
    const { sim } = this.#core;
    for (const { node, drains: needsDrain } of chosen) {
      this.#removals.set(node, { termination, sinceUs: sim.now, drains: needsDrain, retryUs: sim.now });
      this.setTainted([node], true);
      sim.after(this.#options.delayAfterTaintUs, sim.kinds["node-removal"], node);
    }
  }

  /** Advances the removal of a node: evicts its remaining pods, or deletes it once it is empty. */
  continue(node: number): void {
    const { sim, store } = this.#core;
    const removal = this.#removals.get(node);
    if (removal === undefined) return;
    if (this.#groups.groupOf(node)?.orders.get(node)?.delivered === false) {
      // The instance was terminated in the meantime, and its replacement has the same node id.
      this.#removals.delete(node);
      return;
    }
    const { cause, gracePeriodUs: limitUs = Number.POSITIVE_INFINITY } = removal.termination ?? {};
    const deadlineUs = removal.sinceUs + limitUs;
    if (sim.now < removal.retryUs && !Number.isFinite(deadlineUs)) {
      sim.schedule(removal.retryUs, sim.kinds["node-removal"], node);
      return;
    }
    const isStuck = ({ deletingUs, gracePeriodUs }: PodRecord): boolean =>
      deletingUs >= 0 && sim.now - deletingUs > this.#options.stuckAfterUs(gracePeriodUs);
    // A pod that tolerates the taint would return to the node, so Karpenter leaves it there (IsDrainable).
    const staysToTheEnd = ({ owner, template }: PodRecord): boolean =>
      owner.kind === "DaemonSet" ||
      (cause !== undefined && isTolerated(template.spec.tolerations, this.#options.taint));
    const remaining = [...store.node(node).pods].filter(
      (pod) => !staysToTheEnd(pod) && !isTerminal(pod) && !isStuck(pod),
    );
    if (remaining.length === 0 || sim.now > deadlineUs) {
      if (cause !== undefined)
        for (const pod of store.node(node).pods) this.#core.observer.evicting(pod, cause);
      this.#delete(node);
      return;
    }
    const notEvicted = remaining.filter((pod) => pod.deletingUs < 0);
    if (
      notEvicted.length > 0 &&
      sim.now - removal.sinceUs > this.#options.delayAfterTaintUs + this.#options.evictMaxUs
    ) {
      // The drain timed out, so the taint is removed and the node stays in service.
      this.#removals.delete(node);
      this.setTainted([node], false);
      return;
    }
    const mayEvict = sim.now >= removal.retryUs;
    for (const pod of notEvicted) {
      const isProtected = removal.termination !== undefined && protectionEndsUs(pod) > sim.now;
      // The pod is deleted early enough to have its whole grace period (needsForceDelete in node/termination).
      const isOverdue = sim.now + gracePeriodUs(pod.template.spec) > deadlineUs;
      if (isOverdue) this.#remove(pod, removal, Math.max(SECOND, deadlineUs - sim.now));
      else if (mayEvict && !isProtected) this.#remove(pod, removal);
    }
    sim.after(SECOND, sim.kinds["node-removal"], node);
  }

  /** Evicts the pod or, with `forcedWithinUs`, deletes it without regard to its budgets. */
  #remove(pod: PodRecord, removal: Removal, forcedWithinUs?: Micros): void {
    const { sim, observer } = this.#core;
    const { cause, gracePeriodUs: limitUs } = removal.termination ?? {};
    const isForced = forcedWithinUs !== undefined;
    if (cause !== undefined) observer.evicting(pod, isForced ? { ...cause, forcedAfterUs: limitUs } : cause);
    const retryUs = sim.now + RETRY_US;
    const write = isForced
      ? ({ type: "deletePod", pod: pod.id, gracePeriodUs: forcedWithinUs } as const)
      : ({ type: "evictPod", pod: pod.id } as const);
    this.#client.submit(write, (outcome) => {
      if (outcome === "conflict") removal.retryUs = retryUs;
    });
  }

  #delete(node: number): void {
    this.#client.submit({ type: "deleteNode", node }, (outcome) => {
      if (outcome !== "ok" && outcome !== "notFound") {
        this.#core.sim.after(RETRY_US, this.#core.sim.kinds["node-removal"], node);
        return;
      }
      this.#removals.delete(node);
      const group = this.#groups.groupOf(node);
      if (group !== undefined) for (const listener of this.#listeners) listener(group);
      // DaemonSet pods and stuck pods are left to the pod garbage collector.
      this.#groups.release(node);
    });
  }
}

/** Returns the time until which `karpenter.sh/do-not-disrupt` keeps Karpenter from evicting a running pod. */
function protectionEndsUs({ template: { annotations }, boundUs }: PodRecord): Micros {
  return protectedUntilUs({
    annotations,
    startedUs: Math.max(0, boundUs),
    hasEnded: false,
    isTerminating: false,
  });
}
