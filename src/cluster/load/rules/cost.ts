/** What a request costs, and what a pod can take with the CPU that it may use. */
import { assert } from "../../../base/assert.js";

export interface RequestCost {
  /** CPU time of one request, µs. */
  readonly cpuUs: number;
  /** From its beginning to its end with nobody else there, µs; at least the CPU time. */
  readonly serviceUs: number;
  /** Requests that a pod works on side by side at most. */
  readonly concurrency: number;
  /** Requests that wait besides; more are refused. Infinity: none is. */
  readonly queue: number;
  /** Memory of a pod at rest, and of each request that it has, bytes. */
  readonly memoryBytes: number;
  readonly memoryPerRequestBytes: number;
}

export interface PodCapacity {
  /** Requests served side by side when it has all it can do; may have a part of one. */
  readonly servers: number;
  /** Requests a second. */
  readonly perSecond: number;
}

/** `cores`: CPU that the pod's containers may use; Infinity where nothing limits them. */
export function capacityOf({ cpuUs, serviceUs, concurrency }: RequestCost, cores: number): PodCapacity {
  assert(serviceUs > 0 && serviceUs >= cpuUs, "a request takes at least its CPU time");
  const byCpu = cpuUs > 0 ? (cores * serviceUs) / cpuUs : Number.POSITIVE_INFINITY;
  const servers = Math.min(concurrency, byCpu);
  return { servers, perSecond: (servers * 1e6) / serviceUs };
}

/** Cores in use while so many requests a second are served. */
export function coresUsed({ cpuUs }: RequestCost, servedPerSecond: number): number {
  return (servedPerSecond * cpuUs) / 1e6;
}

export function memoryUsed(cost: RequestCost, inSystem: number): number {
  return cost.memoryBytes + inSystem * cost.memoryPerRequestBytes;
}
