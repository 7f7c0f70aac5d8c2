/** Tracks each pod's request queue, and the throughput that the pod's CPU limit and its node allow. */

import { sumOf } from "../../base/units/lists.ts";
import { milliValue } from "../../base/units/quantity.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Commit } from "../applications/commit.ts";
import type { Model } from "../model/model.ts";
import { cpuLimitOf, cpuRequestOf, runningRequestCores, UNLIMITED_CORES } from "../model/pod-resources.ts";
import type { PodRecord } from "../store/records.ts";
import { capacityOf, coresUsed, type RequestCost } from "./rules/cost.ts";
import { coresPerWeight, weightOf } from "./rules/cpu-shares.ts";
import { QueueCurve, type QueueState } from "./rules/queue.ts";
import type { Responses } from "./rules/responses.ts";

/** Stands for calls from other pods where the index of a group of users is expected. */
export const CALLERS = -1;

/** The requests that a pod has received through one Service, either from users or from calls. */
export interface ServiceRequests {
  readonly service: number;
  /** The index of the group of users, or {@link CALLERS}. */
  readonly group: number;
  inSystem: number;
  arrivals: number;
  /** The arrivals that there would be without any retries or failures on the way. */
  demand: number;
  /** The requests of the last load step, and their part of the pod's capacity. */
  readonly last: { demand: number; served: number; refused: number; capacityPerSecond: number };
  /** What the writes among them wait for, as of their last arrival. */
  commit?: Commit | undefined;
  /** The Service that selects the pod, if a mesh has routed the requests there. */
  routedTo?: number | undefined;
  /** The arrivals that only read. */
  reads: number;
  /** The response times from the last load step in which the pod had such requests. */
  responses: Responses | undefined;
}

export interface PodLoad {
  readonly pod: PodRecord;
  /**
   * The CPU and memory cost of a request. If the scenario gives none, the pod serves any number of requests
   * instantly.
   */
  readonly cost: RequestCost | undefined;
  readonly parts: ServiceRequests[];
  /** The pod's CPU request and limit, in cores. */
  readonly requestCores: number;
  readonly limitCores: number;
  /** The CPU usage, the memory of unfinished requests and the throughput in the last step. */
  cores: number;
  queueBytes: number;
  servedPerSecond: number;
  /** The cores that the pod would have used in the last step if it had had its node to itself. */
  wantedCores: number;
  /** The CPU time used since the containers started. */
  cpuUs: number;
  /** The time at which the pod's current containers received their first request. */
  readonly sinceUs: Micros;
  /** The state of the pod's request queue after the last load step, or undefined before the first. */
  queue: QueueState | undefined;
  /** The greatest possible throughput in the last step, and whether the queue worked off a backlog. */
  capacityPerSecond: number;
  isDraining: boolean;
  /** The Service that the pod's requests mostly wait for, if that is what limits its throughput. Otherwise -1. */
  blockedBy: number;
  /** The mean time for which a request holds its place during a commit, as of the last arrivals. */
  commitUs: number;
  /** The commit, if that is what limits the throughput. */
  heldBy?: Commit | undefined;
}

/** The requests to one Service in the last load step. All but `calls.inSystem` are in requests per second. */
export interface ServiceTotals {
  readonly demand: number;
  readonly capacity: number;
  readonly calls: { readonly served: number; readonly inSystem: number };
  /** The users' requests that are in the pods. */
  readonly usersInSystem: number;
  /** The pod with the longest queue. */
  readonly busiest: PodLoad | undefined;
}

/** The parameters of a pod's queue for one step. */
export interface Queue {
  readonly curve: QueueCurve;
  readonly perSecond: number;
  /** The time for which a request blocks one of the curve's servers while it waits for calls. */
  readonly blockedUs: number;
}

export class PodLoads {
  /** The pods whose application runs, of the workloads that use CPU. */
  readonly running = new Set<PodRecord>();
  /** It grows whenever a pod joins or leaves {@link all}. */
  revision = 0;
  readonly #model: Model;
  readonly #pods = new Map<number, PodLoad>();
  readonly #curves = new Map<number, QueueCurve>();
  /** The allocatable cores of each node. */
  readonly #cores: Float64Array;
  /**
   * For each node, the cores that its pods used and requested in the last load step. Only pods that use
   * CPU are counted.
   */
  readonly #used: Float64Array;
  readonly #requested: Float64Array;
  /** For each saturated node, the cores that a pod gets for each unit of its weight. */
  readonly #levels = new Map<number, number>();

  constructor(model: Model) {
    this.#model = model;
    this.#cores = Float64Array.from(model.topology.nodes, ({ allocatable: { cpu } }) =>
      cpu === undefined ? UNLIMITED_CORES : milliValue(cpu) / 1_000,
    );
    this.#used = new Float64Array(model.topology.nodes.length);
    this.#requested = new Float64Array(model.topology.nodes.length);
  }

  get all(): Iterable<PodLoad> {
    return this.#pods.values();
  }

  of(pod: PodRecord, now: Micros): PodLoad {
    let load = this.#pods.get(pod.id);
    if (load === undefined) {
      const cost = this.#model.load?.costs.get(pod.workload);
      load = {
        pod,
        cost,
        parts: [],
        requestCores: cpuRequestOf(pod.template.spec),
        limitCores: cpuLimitOf(this.#model, pod),
        cores: 0,
        wantedCores: 0,
        queueBytes: 0,
        servedPerSecond: 0,
        cpuUs: 0,
        sinceUs: now,
        queue: undefined,
        capacityPerSecond: 0,
        isDraining: false,
        blockedBy: -1,
        commitUs: 0,
      };
      this.#pods.set(pod.id, load);
      this.revision++;
    }
    return load;
  }

  find(pod: number): PodLoad | undefined {
    return this.#pods.get(pod);
  }

  forget(pod: number): void {
    this.#pods.delete(pod);
    this.revision++;
  }

  partOf(load: PodLoad, service: number, group: number): ServiceRequests {
    let part = load.parts.find((one) => one.service === service && one.group === group);
    if (part === undefined) {
      const last = { demand: 0, served: 0, refused: 0, capacityPerSecond: 0 };
      part = { service, group, inSystem: 0, arrivals: 0, reads: 0, demand: 0, last, responses: undefined };
      load.parts.push(part);
    }
    return part;
  }

  /** With `cluster`, only the pods of that one of several clusters count. */
  totalsOf(service: number, cluster?: number): ServiceTotals {
    const seconds = (this.#model.load?.stepUs ?? SECOND) / SECOND;
    const calls = { served: 0, inSystem: 0 };
    let [demand, capacity, usersInSystem] = [0, 0, 0];
    let busiest: PodLoad | undefined;
    for (const load of this.#pods.values()) {
      if (cluster !== undefined && load.pod.cluster !== cluster) continue;
      for (const part of load.parts) {
        if (part.service !== service) continue;
        demand += part.last.demand / seconds;
        capacity += part.last.capacityPerSecond;
        if ((load.queue?.inSystem ?? -1) > (busiest?.queue?.inSystem ?? -1)) busiest = load;
        if (part.group === CALLERS) {
          calls.served += part.last.served / seconds;
          calls.inSystem += part.inSystem;
        } else usersInSystem += part.inSystem;
      }
    }
    return { demand, capacity, calls, usersInSystem, busiest };
  }

  /**
   * Returns the pod's current queue parameters. Up to its limit, a pod can use CPU that other pods on the
   * node leave idle. A request spends `blockedUs` in blocking calls, so the pod's concurrency may run out first.
   */
  queueOf(load: PodLoad, cost: RequestCost, blockedUs: number): Queue {
    const limit = Math.min(load.limitCores, this.coresOf(load.pod.node));
    const full = capacityOf(cost, limit);
    const now = capacityOf(cost, Math.min(limit, this.availableCoresOf(load.pod)));
    const whileBlocked = (cost.concurrency * SECOND) / (cost.serviceUs * (cost.tasks ?? 1) + blockedUs);
    return blockedUs > 0 && whileBlocked < now.perSecond
      ? { curve: this.#curveOf(cost.concurrency), perSecond: whileBlocked, blockedUs }
      : { curve: this.#curveOf(full.servers), perSecond: now.perSecond, blockedUs: 0 };
  }

  coresOf(node: number): number {
    return this.#cores[node] ?? UNLIMITED_CORES;
  }

  /** Returns the cores that the other pods of its node leave to a pod. */
  availableCoresOf({ id, node, template }: PodRecord): number {
    const [cores, weight] = [this.coresOf(node), weightOf(cpuRequestOf(template.spec))];
    const level = this.#levels.get(node);
    if (level !== undefined) return Math.min(cores, level * weight);
    const free = cores - ((this.#used[node] ?? 0) - (this.#pods.get(id)?.cores ?? 0));
    return Math.max(free, (cores * weight) / Math.max(this.#requested[node] ?? 0, weight));
  }

  /** Returns the constant CPU use of a pod that gets no requests. */
  backgroundCoresOf(pod: PodRecord): number {
    const busy = this.#model.load?.background?.get(pod.workload);
    return busy ? Math.min(busy * runningRequestCores(pod.template.spec), cpuLimitOf(this.#model, pod)) : 0;
  }

  /** Records the pod's resource usage in a step of the given length. */
  recordUsage(load: PodLoad, cost: RequestCost, served: number, seconds: number, inSystem: number): void {
    load.servedPerSecond = served / seconds;
    load.cores = coresUsed(cost, load.servedPerSecond);
    load.cpuUs += served * cost.cpuUs;
    load.queueBytes = inSystem * cost.memoryPerRequestBytes;
  }

  /** Totals the usage per node, for use in the next step. */
  endStep(): void {
    this.#used.fill(0);
    this.#requested.fill(0);
    this.#levels.clear();
    const claims: Pick<PodLoad, "pod" | "cores" | "wantedCores" | "requestCores">[] = [];
    for (const load of this.#pods.values())
      if (load.cost !== undefined && load.pod.node >= 0) claims.push(load);
    for (const pod of this.#model.load?.background ? this.running : []) {
      const cores = this.backgroundCoresOf(pod);
      if (cores > 0)
        claims.push({ pod, cores, wantedCores: cores, requestCores: cpuRequestOf(pod.template.spec) });
    }
    for (const [node, own] of Map.groupBy(claims, ({ pod }) => pod.node)) {
      this.#used[node] = sumOf(own, ({ cores }) => cores);
      this.#requested[node] = sumOf(own, ({ requestCores }) => weightOf(requestCores));
      // If each pod with a backlog took the idle cores, they would be handed out several times.
      if (sumOf(own, ({ wantedCores }) => wantedCores) > this.coresOf(node))
        this.#levels.set(node, coresPerWeight(this.coresOf(node), own));
    }
  }

  #curveOf(servers: number): QueueCurve {
    return this.#curves.getOrInsertComputed(servers, () => new QueueCurve(servers));
  }
}
