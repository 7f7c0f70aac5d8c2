/**
 * Checks a tenant's limits. The combined resource requests of its workloads must stay within a fixed amount
 * or a fraction of the cluster's capacity.
 */

import { milliValue, type Quantity, wholeValue } from "../../../../base/units/quantity.ts";
import type { ResourceList } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { podRequestsOf, roundedAmount } from "../../../../policies/framework/pod-requests.ts";
import type { Bound } from "../rules.ts";
import type { Check, CheckedRule, CheckScope, PodKind } from "./check.ts";

/** The total allocatable resources of the nodes that exist and are up. CPU is in millicores. */
export class Capacity {
  readonly #nodes: readonly ResourceList[];
  readonly #counts: boolean[];
  readonly #totals = new Map<string, number>();

  constructor(nodes: readonly ResourceList[], counts: readonly boolean[]) {
    this.#nodes = nodes;
    this.#counts = [...counts];
  }

  of(resource: string): number {
    return this.#totals.getOrInsertComputed(resource, () =>
      this.#nodes.reduce((sum, allocatable, node) => {
        return this.#counts[node] === true ? sum + amountOf(resource, allocatable[resource] ?? 0n) : sum;
      }, 0),
    );
  }

  /** Includes a node in the capacity totals or excludes it, and returns whether that was a change. */
  set(node: number, counts: boolean): boolean {
    if (this.#counts[node] === counts) return false;
    this.#counts[node] = counts;
    for (const [resource, total] of this.#totals) {
      const amount = amountOf(resource, this.#nodes[node]?.[resource] ?? 0n);
      this.#totals.set(resource, total + (counts ? amount : -amount));
    }
    return true;
  }
}

export class QuotaCheck implements Check {
  readonly ruling: CheckedRule;
  readonly scope: CheckScope;
  readonly #of: readonly string[];
  readonly #bounds: readonly Bound[];
  readonly #capacity: Capacity;
  /**
   * The resource requests of one pod for each group of identical pods, in the order of `#bounds`. The index
   * is the code that `roleOf` returned for the group, minus 1.
   */
  readonly #requests: number[][] = [];
  readonly #used: number[];
  #pods = 0;

  constructor(ruling: CheckedRule, of: readonly string[], bounds: readonly Bound[], capacity: Capacity) {
    this.ruling = ruling;
    this.scope = { workloads: of };
    this.#of = of;
    this.#bounds = bounds;
    this.#capacity = capacity;
    this.#used = bounds.map(() => 0);
  }

  roleOf({ workload, spec }: PodKind): number {
    if (!this.#of.includes(workload)) return 0;
    return this.#requests.push(this.#requestsOf(spec));
  }

  move(role: number, _: number, delta: 1 | -1): void {
    const requests = this.#requests[role - 1] ?? [];
    this.#pods += delta;
    for (let i = 0; i < requests.length; i++) {
      this.#used[i] = (this.#used[i] as number) + delta * (requests[i] as number);
    }
  }

  /**
   * The number of pods that would have to go for the workloads to be within their limits, assuming that all
   * pods have the average request.
   */
  get extent(): number {
    let extent = 0;
    this.#bounds.forEach(({ resource, amount, share }, i) => {
      const used = this.#used[i] as number;
      const limit = share === undefined ? amountOf(resource, amount) : share * this.#capacity.of(resource);
      if (used > limit) extent = Math.max(extent, Math.ceil((this.#pods * (used - limit)) / used));
    });
    return extent;
  }

  #requestsOf(spec: PodSpec): number[] {
    const { effective } = podRequestsOf(spec);
    return this.#bounds.map(({ resource }) => (resource === "pods" ? 1 : roundedAmount(effective, resource)));
  }
}

/** Converts a quantity to the scheduler's unit for the resource. */
function amountOf(resource: string, quantity: Quantity): number {
  return resource === "cpu" ? milliValue(quantity) : wholeValue(quantity);
}
