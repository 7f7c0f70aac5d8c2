/**
 * Which kubelets say that their node is short of memory, and whom they turn away while it is (pkg/kubelet/eviction,
 * eviction_manager.go: synchronize and Admit). The condition outlasts the shortage, so that a node that has just evicted a pod
 * does not get it back at once.
 */

import { MINUTE, type Micros } from "../../base/units/time.js";
import { qosClassOf } from "../../kube/api/qos.js";
import { isTolerated } from "../../kube/api/tolerations.js";
import { CRITICAL_PRIORITY } from "../../kube/api/well-known.js";
import type { ClusterCore } from "../core.js";
import { MEMORY_PRESSURE_NO_SCHEDULE } from "../nodes/node-taints.js";
import type { PodRecord } from "../store/records.js";

/** KubeletConfiguration evictionPressureTransitionPeriod. */
const TRANSITION_US: Micros = 5 * MINUTE;

export class MemoryPressure {
  readonly #core: ClusterCore;
  /** By node with the condition: when its kubelet last found too little left. */
  readonly #shortUs = new Map<number, Micros>();

  /** A node that is tainted for it as the run begins was short until then. */
  constructor(core: ClusterCore) {
    this.#core = core;
    for (const { id, memoryPressure } of core.store.nodes) if (memoryPressure) this.#shortUs.set(id, 0);
  }

  /** Whether the node's kubelet says MemoryPressure. */
  isUnder(node: number): boolean {
    return this.#shortUs.has(node);
  }

  /**
   * All kubelets have looked: these nodes are below their eviction threshold. Returns those whose condition is another one than
   * before, in order of their ids.
   */
  looked(short: ReadonlySet<number>): number[] {
    const { now } = this.#core.sim;
    const changed = [...short].filter((node) => !this.#shortUs.has(node));
    for (const node of short) this.#shortUs.set(node, now);
    for (const [node, shortUs] of this.#shortUs) {
      // nodeConditionsObservedSince
      if (now - shortUs < TRANSITION_US) continue;
      this.#shortUs.delete(node);
      changed.push(node);
    }
    return changed.sort((a, b) => a - b);
  }

  /** Its kubelet has ended, and the next one knows nothing of it. */
  forget(node: number): void {
    this.#shortUs.delete(node);
  }

  /** A BestEffort pod is turned away, unless it is critical or tolerates the taint. */
  admits({ node, template: { spec } }: PodRecord): boolean {
    if (!this.isUnder(node) || (spec.priority ?? 0) >= CRITICAL_PRIORITY) return true;
    return qosClassOf(spec) !== "BestEffort" || isTolerated(spec.tolerations, MEMORY_PRESSURE_NO_SCHEDULE);
  }
}
