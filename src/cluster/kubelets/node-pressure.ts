/**
 * Tracks which kubelets report MemoryPressure or DiskPressure, and which pods they reject as a result (`synchronize`
 * and `Admit` in pkg/kubelet/eviction/eviction_manager.go). A condition stays set for five minutes after the
 * shortage ends, so that an evicted pod's replacement does not return to the node immediately.
 */

import type { Shortage } from "../../base/metrics/cause-facts.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { isCriticalPod } from "../../kube/api/pods.ts";
import { qosClassOf } from "../../kube/api/qos.ts";
import { isTolerated } from "../../kube/api/tolerations.ts";
import type { ClusterCore } from "../core.ts";
import { MEMORY_PRESSURE_NO_SCHEDULE } from "../nodes/node-taints.ts";
import type { PodRecord } from "../store/records.ts";

/** `evictionPressureTransitionPeriod` in KubeletConfiguration. */
const TRANSITION_US: Micros = 5 * MINUTE;

/** A pod that the kubelet rejects has the same status as one that it evicts, and so the same cause. */
export const EVICTION_CAUSES = { memory: "memoryEviction", "ephemeral-storage": "diskEviction" } as const;

type Resource = Shortage["resource"];

interface LastShortage {
  readonly atUs: Micros;
  readonly shortage: Shortage;
}

export class NodePressure {
  readonly #core: ClusterCore;
  /** The nodes that have each condition. */
  readonly #nodes: Readonly<Record<Resource, Map<number, LastShortage>>> = {
    memory: new Map(),
    "ephemeral-storage": new Map(),
  };

  /** A node that starts the run with the memory-pressure taint stays low on memory until it reboots. */
  constructor(core: ClusterCore) {
    this.#core = core;
    const lasting: LastShortage = { atUs: Number.POSITIVE_INFINITY, shortage: { resource: "memory" } };
    for (const { id, memoryPressure } of core.store.nodes)
      if (memoryPressure) this.#nodes.memory.set(id, lasting);
  }

  has(node: number, resource: Resource): boolean {
    return this.#nodes[resource].has(node);
  }

  /**
   * Updates the conditions for one resource. `shortages` holds the nodes that are currently below the eviction
   * threshold. Returns the nodes whose condition changed, sorted by id.
   */
  update(resource: Resource, shortages: ReadonlyMap<number, Shortage>): number[] {
    const { now } = this.#core.sim;
    const nodes = this.#nodes[resource];
    const changed = [...shortages.keys()].filter((node) => !nodes.has(node));
    for (const [node, shortage] of shortages) {
      nodes.set(node, { atUs: Math.max(now, nodes.get(node)?.atUs ?? now), shortage });
      this.#core.observer.nodeShortage(node, shortage);
    }
    for (const [node, { atUs }] of nodes) {
      // Keep the condition for the transition period, as the kubelet's nodeConditionsObservedSince does.
      if (now - atUs < TRANSITION_US) continue;
      nodes.delete(node);
      changed.push(node);
    }
    return changed.sort((a, b) => a - b);
  }

  /** Clears the conditions when the node's kubelet stops, because a new kubelet does not inherit them. */
  forget(node: number): void {
    for (const nodes of Object.values(this.#nodes)) nodes.delete(node);
  }

  /** Decides on a new pod, and reports the node's last shortage if the pod is rejected. */
  admits(pod: PodRecord): boolean {
    const shortage = this.#shortageAgainst(pod);
    if (shortage === undefined || isCriticalPod(pod.template)) return true;
    this.#core.observer.podFailed(pod, EVICTION_CAUSES[shortage.resource], undefined, shortage);
    return false;
  }

  /** DiskPressure keeps out every pod, and MemoryPressure only a BestEffort pod that does not tolerate its taint. */
  #shortageAgainst({ node, template: { spec } }: PodRecord): Shortage | undefined {
    const disk = this.#nodes["ephemeral-storage"].get(node);
    const memory = this.#nodes.memory.get(node);
    if (disk !== undefined || memory === undefined) return disk?.shortage;
    const isExempt =
      qosClassOf(spec) !== "BestEffort" || isTolerated(spec.tolerations, MEMORY_PRESSURE_NO_SCHEDULE);
    return isExempt ? undefined : memory.shortage;
  }
}
