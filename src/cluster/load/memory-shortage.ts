/**
 * Simulates memory pressure for pods whose memory usage the scenario specifies. The kernel OOM-kills
 * containers that exceed their limit. When a node runs out of memory, it also kills those with the highest
 * OOM score. Every 10 s, the kubelet evicts one pod if its node's available memory is below the eviction
 * threshold. After an eviction it checks again as soon as the pod is cleaned up, which it polls every second
 * (Start in eviction_manager.go).
 */

import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { wholeValue } from "../../base/units/quantity.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { qosClassOf } from "../../kube/api/qos.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { ServingPods } from "../traffic/endpoints.js";
import type { LoadUsage } from "./load.js";
import { memoryLimitOf, memoryRequestOf } from "./pod-resources.js";
import { EVICTION_HARD_BYTES, evictionOrder, type MemoryUser, oomVictim } from "./rules/node-memory.js";

/** The eviction manager's polling interval (pkg/kubelet, evictionMonitoringPeriod). */
const MONITORING_US: Micros = 10 * SECOND;

/** The kubelet operations that memory pressure triggers. */
export interface KilledPods {
  /** Kills the pod's containers immediately, after which the pod's restart policy applies. */
  crash(pod: PodRecord, withSandbox: boolean): void;
  /** Marks the pod as Failed and stops it permanently. */
  evict(pod: PodRecord): void;
  /** Reports the nodes that are under memory pressure at an eviction manager poll. */
  reportMemoryPressure(underPressure: ReadonlySet<number>): void;
}

interface User extends MemoryUser {
  readonly pod: PodRecord;
}

export class MemoryShortage {
  readonly #core: ClusterCore;
  readonly #load: LoadUsage;
  readonly #pods: KilledPods & ServingPods;
  /** The nodes whose kubelets evicted a pod in the previous step. */
  #evicting: ReadonlySet<number> = new Set();
  #kills = 0;
  #evictions = 0;

  /** Returns undefined unless the scenario gives the memory use of some pod. */
  static of(core: ClusterCore, load: LoadUsage, pods: KilledPods & ServingPods): MemoryShortage | undefined {
    const costs = [...(core.model.load?.costs.values() ?? [])];
    const usesMemory = costs.some((cost) => cost.memoryBytes > 0 || cost.memoryPerRequestBytes > 0);
    return usesMemory ? new MemoryShortage(core, load, pods) : undefined;
  }

  constructor(core: ClusterCore, load: LoadUsage, pods: KilledPods & ServingPods) {
    this.#core = core;
    this.#load = load;
    this.#pods = pods;
    load.onStep((atUs, stepUs) => {
      const isPoll = Math.floor(atUs / MONITORING_US) !== Math.floor((atUs - stepUs) / MONITORING_US);
      const underPressure = new Set<number>();
      for (const [node, users] of this.#users())
        if (this.#relieve(node, users, isPoll || this.#evicting.has(node))) underPressure.add(node);
      this.#evicting = underPressure;
      if (isPoll) pods.reportMemoryPressure(underPressure);
    });
  }

  metrics(): Measurement[] {
    return [
      measurement("memoryKills", "cluster", this.#kills),
      measurement("memoryEvictions", "cluster", this.#evictions),
    ];
  }

  /**
   * Applies OOM kills and evictions on one node. Returns true if the kubelet polls in this step and finds
   * memory pressure.
   */
  #relieve(node: number, users: readonly User[], isPoll: boolean): boolean {
    const memory = this.#core.model.topology.nodes[node]?.allocatable.memory;
    const allocatable = memory === undefined ? Number.POSITIVE_INFINITY : wholeValue(memory);
    // Pods can use the allocatable memory plus the amount reserved for the eviction threshold.
    const capacity = allocatable + EVICTION_HARD_BYTES;
    const survivors: User[] = [];
    for (const user of users) {
      if (user.usedBytes > memoryLimitOf(this.#core.model, user.pod))
        this.#kill(user.pod, "their memory limit");
      else survivors.push(user);
    }
    let used = survivors.reduce((sum, { usedBytes }) => sum + usedBytes, 0);
    while (used > capacity) {
      const victim = oomVictim(survivors, capacity);
      if (victim === undefined) break;
      survivors.splice(survivors.indexOf(victim), 1);
      used -= victim.usedBytes;
      this.#kill(victim.pod, "the memory capacity of their node");
    }
    if (!isPoll || used <= allocatable) return false;
    const [first] = evictionOrder(survivors);
    if (first !== undefined) {
      if (this.#isCounted()) this.#evictions++;
      this.#core.observer.podFailed(first.pod, "memoryEviction");
      this.#pods.evict(first.pod);
    }
    return true;
  }

  #kill(pod: PodRecord, limit: string): void {
    this.#core.observer.podFailed(pod, "oomKill", limit);
    if (this.#isCounted()) this.#kills++;
    this.#pods.crash(pod, false);
  }

  #isCounted(): boolean {
    return this.#core.sim.now > this.#core.model.warmUpUs;
  }

  /** Returns the running pods with a specified memory usage, by node and in order of creation. */
  #users(): Map<number, User[]> {
    const { store, model } = this.#core;
    const byNode = new Map<number, User[]>();
    for (const pod of store.livePods) {
      const cost = model.load?.costs.get(pod.workload);
      if (cost === undefined || !this.#pods.isServing(pod)) continue;
      const { spec } = pod.template;
      const user: User = {
        pod,
        usedBytes: this.#load.pods.find(pod.id)?.bytes ?? cost.memoryBytes,
        requestBytes: memoryRequestOf(spec),
        priority: spec.priority ?? 0,
        qos: qosClassOf(spec),
      };
      const users = byNode.get(pod.node);
      if (users === undefined) byNode.set(pod.node, [user]);
      else users.push(user);
    }
    return byNode;
  }
}
