/** Shows by arithmetic that a job cannot fit, which saves the attempt to place its pods one by one. */
import type { SchedulerCache } from "../../policies/framework/cache.ts";
import type { PolicyJob } from "../../policies/framework/jobs.ts";
import { CPU, MEMORY } from "../../policies/framework/resource-ids.ts";

export class FreeCapacity {
  readonly #cache: SchedulerCache;
  #version = -1;
  #lowestPriority = 0;
  /** The number of pods that fit, by their CPU and memory request. */
  readonly #counts = new Map<string, number>();

  constructor(cache: SchedulerCache) {
    this.#cache = cache;
  }

  /** It counts only CPU and memory, because NodeResourcesFit can be told to ignore other resources. */
  isTooSmallFor({ pods, size, priority }: PolicyJob): boolean {
    const cache = this.#cache;
    const shape = pods[0]?.shape;
    if (shape === undefined || pods.some((pod) => pod.shape !== shape)) return false;
    if (this.#version !== cache.version) {
      this.#version = cache.version;
      this.#counts.clear();
      this.#lowestPriority = cache.nodeOrder.reduce(
        (lowest, node) => Math.min(lowest, cache.lowestPriorityOn(node)),
        Number.POSITIVE_INFINITY,
      );
    }
    // Preemption may free capacity.
    if (this.#lowestPriority < priority) return false;
    const [cpu, memory] = [shape.requestOf(CPU), shape.requestOf(MEMORY)];
    const key = `${cpu}/${memory}`;
    const count = this.#counts.getOrInsertComputed(key, () => this.#podsThatFit(cpu, memory));
    return count < size;
  }

  #podsThatFit(cpu: number, memory: number): number {
    const cache = this.#cache;
    const fitting = (node: number, resource: number, amount: number): number =>
      amount === 0
        ? Number.POSITIVE_INFINITY
        : Math.floor((cache.allocatable(node, resource) - cache.requested(node, resource)) / amount);
    let count = 0;
    for (const node of cache.nodeOrder)
      count += Math.max(0, Math.min(fitting(node, CPU, cpu), fitting(node, MEMORY, memory)));
    return count;
  }
}
