/**
 * Simulates memory pressure for pods whose memory usage the scenario specifies. The kernel OOM-kills
 * containers that exceed their limit. When a node runs out of memory, it also kills those with the highest
 * OOM score. Every 10 s, the kubelet evicts one pod if its node's available memory is below the eviction
 * threshold. After an eviction it checks again as soon as the pod is cleaned up, which it polls every second
 * (Start in eviction_manager.go).
 *
 * Unless requests use memory, usage grows at a known rate. The steps before the earliest possible shortage are then
 * skipped, until a container starts or stops.
 */

import type { Shortage } from "../../base/metrics/cause-facts.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { wholeValue } from "../../base/units/quantity.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { isCriticalPod } from "../../kube/api/pods.ts";
import { qosClassOf } from "../../kube/api/qos.ts";
import type { ClusterCore } from "../core.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import { memoryLimitOf, memoryRequestOf, memoryUsageOf } from "../model/pod-resources.ts";
import { Evictions, MONITORING_US, type PodUsage } from "./evictions.ts";
import type { LoadUsage } from "./load.ts";
import { holderOf, largestHolder } from "./rules/eviction.ts";
import { EVICTION_HARD_BYTES, type MemoryUser, oomVictim } from "./rules/node-memory.ts";

interface User extends MemoryUser, PodUsage {
  readonly growthBytesPerSecond: number;
}

export class MemoryShortage {
  readonly #core: ClusterCore;
  readonly #load: LoadUsage;
  readonly #kubelets: Kubelets;
  readonly #evictions: Evictions;
  /** The nodes whose kubelets found a shortage in the previous step. */
  #evicting: ReadonlyMap<number, Shortage> = new Map();
  /** No pod or node can run out of memory before this time. */
  #safeUntilUs: Micros = 0;

  /** Returns undefined unless the scenario gives the memory use of some pod. With `isReference`, no step is skipped. */
  static of(
    core: ClusterCore,
    load: LoadUsage,
    kubelets: Kubelets,
    isReference: boolean,
  ): MemoryShortage | undefined {
    const { costs = [], memory = [] } = core.model.load ?? {};
    const isPerRequest = [...costs.values()].some((cost) => cost.memoryPerRequestBytes > 0);
    const usesMemory = [...memory.values()].some((use) => use.idleBytes > 0 || use.growthBytesPerSecond > 0);
    return isPerRequest || usesMemory
      ? new MemoryShortage(core, load, kubelets, !isPerRequest && !isReference)
      : undefined;
  }

  constructor(core: ClusterCore, load: LoadUsage, kubelets: Kubelets, skipsSteps: boolean) {
    this.#core = core;
    this.#load = load;
    this.#kubelets = kubelets;
    this.#evictions = new Evictions(core, kubelets);
    const forgetForecast = (): void => {
      this.#safeUntilUs = 0;
    };
    kubelets.onRunning(forgetForecast);
    kubelets.onServing(forgetForecast);
    load.onStep((atUs, stepUs) => {
      const isPoll = Math.floor(atUs / MONITORING_US) !== Math.floor((atUs - stepUs) / MONITORING_US);
      if (!skipsSteps || atUs + stepUs >= this.#safeUntilUs) this.#step(isPoll);
      if (isPoll) kubelets.reportPressure("memory", this.#evicting);
    });
  }

  metrics(): Measurement[] {
    const { oomKill, memoryEviction } = this.#evictions.counts;
    return [
      measurement("memoryKills", "cluster", oomKill),
      measurement("memoryEvictions", "cluster", memoryEviction),
    ];
  }

  #step(isPoll: boolean): void {
    this.#safeUntilUs = Number.POSITIVE_INFINITY;
    const shortages = new Map<number, Shortage>();
    for (const [node, users] of this.#users()) {
      const shortage = this.#relieve(node, this.#enforceLimits(users), isPoll || this.#evicting.has(node));
      if (shortage !== undefined) shortages.set(node, shortage);
    }
    this.#evicting = shortages;
  }

  /** Kills the containers that exceed their limit, and returns the other pods. */
  #enforceLimits(users: readonly User[]): User[] {
    const survivors: User[] = [];
    for (const user of users) {
      const bytes = memoryLimitOf(this.#core.model, user.pod);
      this.#forecast(bytes - user.usedBytes, user.growthBytesPerSecond);
      if (user.usedBytes <= bytes) survivors.push(user);
      else {
        const limit = { field: "resources.limits.memory", bytes } as const;
        const shortage: Shortage = { resource: "memory", limit, holder: holderOf(user, bytes) };
        this.#evictions.end(user.pod, "oomKill", shortage, "their memory limit");
      }
    }
    return survivors;
  }

  /** Applies the kernel's kills and the eviction on one node. Returns the shortage if the kubelet polls and finds one. */
  #relieve(node: number, users: User[], isPoll: boolean): Shortage | undefined {
    const memory = this.#core.model.topology.nodes[node]?.allocatable.memory;
    const allocatable = memory === undefined ? Number.POSITIVE_INFINITY : wholeValue(memory);
    // Pods can use the allocatable memory plus the amount reserved for the eviction threshold.
    const capacity = allocatable + EVICTION_HARD_BYTES;
    let used = users.reduce((sum, { usedBytes }) => sum + usedBytes, 0);
    const growth = users.reduce((sum, { growthBytesPerSecond }) => sum + growthBytesPerSecond, 0);
    this.#forecast(allocatable - used, growth);
    if (used <= allocatable) return undefined;
    const holder = largestHolder(users)?.holder;
    const shortage: Shortage = {
      resource: "memory",
      ...(holder && { holder }),
      ...(holder && holder.usedBytes > allocatable && { isNodeTooSmall: true }),
    };
    while (used > capacity) {
      const victim = oomVictim(users, capacity);
      if (victim === undefined) break;
      users.splice(users.indexOf(victim), 1);
      used -= victim.usedBytes;
      this.#evictions.end(victim.pod, "oomKill", shortage, "the memory capacity of their node");
    }
    if (!isPoll || used <= allocatable) return undefined;
    this.#evictions.evictFirst(users, shortage);
    return shortage;
  }

  #forecast(freeBytes: number, growthBytesPerSecond: number): void {
    if (freeBytes >= 0 && growthBytesPerSecond === 0) return;
    const leftUs = freeBytes < 0 ? 0 : (freeBytes / growthBytesPerSecond) * SECOND;
    this.#safeUntilUs = Math.min(this.#safeUntilUs, this.#core.sim.now + leftUs);
  }

  /** Returns the running pods with a specified memory usage, by node and in order of creation. */
  #users(): Map<number, User[]> {
    const { store, model } = this.#core;
    const byNode = new Map<number, User[]>();
    for (const pod of store.livePods) {
      const use = model.load?.memory.get(pod.workload);
      if (use === undefined || !this.#kubelets.isServing(pod)) continue;
      const { spec } = pod.template;
      const { usedBytes, ageBytes, queueBytes } = memoryUsageOf(
        use,
        this.#kubelets.runningUs(pod),
        this.#load.pods.find(pod.id)?.queueBytes,
      );
      const user: User = {
        pod,
        of: use.of,
        usedBytes,
        ageBytes,
        queueBytes,
        growthBytesPerSecond: use.growthBytesPerSecond,
        requestBytes: memoryRequestOf(spec),
        priority: spec.priority ?? 0,
        isCritical: isCriticalPod(pod.template),
        qos: qosClassOf(spec),
      };
      byNode.getOrInsert(pod.node, []).push(user);
    }
    return byNode;
  }
}
