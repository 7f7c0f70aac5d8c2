/** What pods can take: the CPU that their limits and their node leave them, and the queue that each of them has. */

import { milliValue } from "../../base/units/quantity.js";
import type { Micros } from "../../base/units/time.js";
import type { Model } from "../model.js";
import type { PodRecord } from "../store/records.js";
import { CPU_LIMITLESS, cpuLimitOf, cpuRequestOf } from "./load-amounts.js";
import { capacityOf, coresUsed, memoryUsed, type RequestCost } from "./rules/cost.js";
import { QueueCurve, type QueueState } from "./rules/queue.js";
import type { Responses } from "./rules/responses.js";

/** A pod's requests of one service. */
export interface Part {
  readonly service: number;
  inSystem: number;
  arrivals: number;
  /** As of the last step in which it had requests. */
  responses: Responses | undefined;
}

export interface PodLoad {
  readonly pod: PodRecord;
  /** undefined: it answers any number of requests at once. */
  readonly cost: RequestCost | undefined;
  readonly parts: Part[];
  /** Cores that it requests, and that it may use at most. */
  readonly requestCores: number;
  readonly limitCores: number;
  /** Of the last step: CPU in use, bytes, requests served a second. */
  cores: number;
  bytes: number;
  servedPerSecond: number;
  /** CPU time since the containers started, µs. */
  cpuUs: number;
  /** When the first request came to these containers. */
  readonly sinceUs: Micros;
  /** As the last step left it; undefined before the first. */
  queue: QueueState | undefined;
}

/** A pod's queue for one step. */
export interface Queue {
  readonly curve: QueueCurve;
  readonly perSecond: number;
}

export class PodLoads {
  readonly #model: Model;
  readonly #pods = new Map<number, PodLoad>();
  readonly #curves = new Map<number, QueueCurve>();
  /** By node: what it has for pods. */
  readonly #cores: Float64Array;
  /** By node: cores in use by pods with a cost, and what they request of CPU, as of the last step. */
  readonly #used: Float64Array;
  readonly #requested: Float64Array;

  constructor(model: Model) {
    this.#model = model;
    this.#cores = Float64Array.from(model.topology.nodes, ({ allocatable: { cpu } }) =>
      cpu === undefined ? CPU_LIMITLESS : milliValue(cpu) / 1_000,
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
        limitCores: cpuLimitOf(pod.template.spec),
        cores: 0,
        bytes: cost?.memoryBytes ?? 0,
        servedPerSecond: 0,
        cpuUs: 0,
        sinceUs: now,
        queue: undefined,
      };
      this.#pods.set(pod.id, load);
    }
    return load;
  }

  find(pod: number): PodLoad | undefined {
    return this.#pods.get(pod);
  }

  forget(pod: number): void {
    this.#pods.delete(pod);
  }

  partOf(load: PodLoad, service: number): Part {
    let part = load.parts.find((one) => one.service === service);
    if (part === undefined) {
      part = { service, inSystem: 0, arrivals: 0, responses: undefined };
      load.parts.push(part);
    }
    return part;
  }

  /** What a pod with this cost can do now; a neighbour's idle CPU is its own, up to its limit. */
  queueOf({ pod, cores, requestCores: request, limitCores }: PodLoad, cost: RequestCost): Queue {
    const node = this.#cores[pod.node] ?? CPU_LIMITLESS;
    const limit = Math.min(limitCores, node);
    const requested = this.#requested[pod.node] ?? 0;
    const fairShare = requested > 0 ? (node * request) / Math.max(requested, request) : node;
    const free = node - ((this.#used[pod.node] ?? 0) - cores);
    const full = capacityOf(cost, limit);
    const now = capacityOf(cost, Math.min(limit, Math.max(fairShare, free)));
    return { curve: this.#curveOf(full.servers), perSecond: now.perSecond };
  }

  /** Takes note of what a pod has used in a step of so many seconds. */
  used(load: PodLoad, cost: RequestCost, served: number, seconds: number, inSystem: number): void {
    load.servedPerSecond = served / seconds;
    load.cores = coresUsed(cost, load.servedPerSecond);
    load.cpuUs += served * cost.cpuUs;
    load.bytes = memoryUsed(cost, inSystem);
  }

  /** Sums up the nodes for the next step. */
  endStep(): void {
    this.#used.fill(0);
    this.#requested.fill(0);
    for (const { pod, cost, cores, requestCores } of this.#pods.values()) {
      if (cost === undefined || pod.node < 0) continue;
      this.#used[pod.node] = (this.#used[pod.node] ?? 0) + cores;
      this.#requested[pod.node] = (this.#requested[pod.node] ?? 0) + requestCores;
    }
  }

  #curveOf(servers: number): QueueCurve {
    let curve = this.#curves.get(servers);
    if (curve === undefined) {
      curve = new QueueCurve(servers);
      this.#curves.set(servers, curve);
    }
    return curve;
  }
}
