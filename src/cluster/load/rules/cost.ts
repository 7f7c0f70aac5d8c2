/** The resource cost of a request, and the resulting capacity of a pod. */
import { assert } from "../../../base/assert.ts";

export interface RequestCost {
  /** The CPU time of one request. */
  readonly cpuUs: number;
  /** The number of tasks as which a request passes the queue. Undefined means 1. */
  readonly tasks?: number;
  /** The duration of one task on an otherwise idle pod. It is at least the task's CPU time. */
  readonly serviceUs: number;
  /** The maximum number of requests that a pod processes concurrently. */
  readonly concurrency: number;
  /** Set if a write counts against that number while it waits for its commit, like a session of PostgreSQL. */
  readonly holdsWrites?: true;
  /** How many further requests can wait before new ones are refused. Infinity means that none are refused. */
  readonly queue: number;
  /** The memory for each request that is queued or being served. */
  readonly memoryPerRequestBytes: number;
}

export interface PodCapacity {
  /** The number of requests processed concurrently at full load. It may be fractional. */
  readonly servers: number;
  /** The maximum throughput, in requests per second. */
  readonly perSecond: number;
}

/**
 * Returns how many requests a pod can serve. `cores` is the CPU available to its containers, or Infinity if
 * that is unlimited.
 */
export function capacityOf(cost: RequestCost, cores: number): PodCapacity {
  const { cpuUs, concurrency, tasks } = cost;
  const serviceUs = tasks === undefined ? cost.serviceUs : Math.round(cost.serviceUs * tasks);
  assert(serviceUs > 0 && serviceUs >= cpuUs, "a request takes at least its CPU time");
  const byCpu = cpuUs > 0 ? (cores * serviceUs) / cpuUs : Number.POSITIVE_INFINITY;
  const servers = Math.min(concurrency, byCpu);
  return { servers, perSecond: (servers * 1e6) / serviceUs };
}

/** Returns the cost of `factor` times as many tasks. Each takes as long as before. */
export function withMoreWork(cost: RequestCost, factor: number): RequestCost {
  return factor <= 1
    ? cost
    : { ...cost, cpuUs: Math.floor(cost.cpuUs * factor), tasks: (cost.tasks ?? 1) * factor };
}

/** Returns the cores in use at the given throughput. */
export function coresUsed({ cpuUs }: RequestCost, servedPerSecond: number): number {
  return (servedPerSecond * cpuUs) / 1e6;
}
