/**
 * Pods that use too much memory, where a scenario says what they use: the kernel kills containers above their limit and, on a node
 * that has nothing left, those with the highest score; every 10 s the kubelet looks and evicts one pod where little is left.
 */

import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { wholeValue } from "../../base/units/quantity.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { qosClassOf } from "../../kube/api/qos.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { ServingPods } from "../traffic/endpoints.js";
import type { Load } from "./load.js";
import { memoryLimitOf, memoryRequestOf } from "./load-amounts.js";
import { EVICTION_HARD_BYTES, evictionOrder, type MemoryUser, oomVictim } from "./rules/node-memory.js";

/** The eviction manager's rhythm (pkg/kubelet, evictionMonitoringPeriod). */
const MONITORING_US: Micros = 10 * SECOND;

/** What becomes of pods that have to go. */
export interface KilledPods {
  /** Their containers end at once and are started again. */
  crash(pod: PodRecord, withSandbox: boolean): void;
  /** They have failed, and leave the node for good. */
  evict(pod: PodRecord): void;
  /** What the kubelets found at one of their looks: nodes with too little left. */
  lookedAtMemory(short: ReadonlySet<number>): void;
}

interface User extends MemoryUser {
  readonly pod: PodRecord;
}

export class MemoryShortage {
  readonly #core: ClusterCore;
  readonly #load: Load;
  readonly #pods: KilledPods & ServingPods;
  #kills = 0;
  #evictions = 0;

  /** Returns undefined unless the scenario gives the memory use of some pod. */
  static of(core: ClusterCore, load: Load, pods: KilledPods & ServingPods): MemoryShortage | undefined {
    const costs = [...(core.model.load?.costs.values() ?? [])];
    const usesMemory = costs.some((cost) => cost.memoryBytes > 0 || cost.memoryPerRequestBytes > 0);
    return usesMemory ? new MemoryShortage(core, load, pods) : undefined;
  }

  constructor(core: ClusterCore, load: Load, pods: KilledPods & ServingPods) {
    this.#core = core;
    this.#load = load;
    this.#pods = pods;
    load.onStep((atUs, stepUs) => {
      const looks = Math.floor(atUs / MONITORING_US) !== Math.floor((atUs - stepUs) / MONITORING_US);
      const short = new Set<number>();
      for (const [node, users] of this.#users()) if (this.#relieve(node, users, looks)) short.add(node);
      if (looks) pods.lookedAtMemory(short);
    });
  }

  metrics(): Measurement[] {
    return [
      measurement("memoryKills", "cluster", this.#kills),
      measurement("memoryEvictions", "cluster", this.#evictions),
    ];
  }

  /** True: the kubelet looks, and finds less left than its threshold. */
  #relieve(node: number, users: readonly User[], looks: boolean): boolean {
    const memory = this.#core.model.topology.nodes[node]?.allocatable.memory;
    const allocatable = memory === undefined ? Number.POSITIVE_INFINITY : wholeValue(memory);
    // What pods may use in all is allocatable and what the kubelet keeps for its threshold.
    const capacity = allocatable + EVICTION_HARD_BYTES;
    const left: User[] = [];
    for (const user of users) {
      if (user.usedBytes > memoryLimitOf(user.pod.template.spec)) this.#kill(user.pod);
      else left.push(user);
    }
    let used = left.reduce((sum, { usedBytes }) => sum + usedBytes, 0);
    while (used > capacity) {
      const victim = oomVictim(left, capacity);
      if (victim === undefined) break;
      left.splice(left.indexOf(victim), 1);
      used -= victim.usedBytes;
      this.#kill(victim.pod);
    }
    if (!looks || used <= allocatable) return false;
    const [first] = evictionOrder(left);
    if (first !== undefined) {
      if (this.#isCounted()) this.#evictions++;
      this.#pods.evict(first.pod);
    }
    return true;
  }

  #kill(pod: PodRecord): void {
    if (this.#isCounted()) this.#kills++;
    this.#pods.crash(pod, false);
  }

  #isCounted(): boolean {
    return this.#core.sim.now > this.#core.model.warmUpUs;
  }

  /** Running pods of which the scenario says what they use, by node, in order of creation. */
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
