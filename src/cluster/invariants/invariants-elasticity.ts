/** What must hold of load and autoscalers: every request is accounted for, sizes stay within their limits. */
import { assert } from "../../base/assert.js";
import type { HorizontalController, Scaled } from "../autoscaling/horizontal.js";
import type { NodeGroups } from "../autoscaling/node-groups.js";
import type { Load } from "../load/load.js";

export interface WatchedElasticity {
  readonly load?: Load | undefined;
  readonly horizontal?: HorizontalController | undefined;
  readonly nodeGroups?: NodeGroups | undefined;
}

/** Requests are real numbers that are summed up second by second: what rounding may lose of each. */
const ROUNDING = 1e-9;

export class ElasticityRules {
  readonly #watched: WatchedElasticity;

  constructor(watched: WatchedElasticity) {
    this.#watched = watched;
    /** Those whose last change took away every replica; they alone may bring some back. */
    const emptied = new Set<Scaled>();
    watched.horizontal?.onScaling((scaled, from, to) => {
      const { autoscaler, target } = scaled;
      const { minReplicas, maxReplicas } = autoscaler.spec;
      const isWithin = to >= minReplicas && to <= maxReplicas;
      assert(
        isWithin,
        `${target.workload} is scaled to ${minReplicas} to ${maxReplicas} replicas, not ${to}`,
      );
      assert(from > 0 || emptied.has(scaled), `${target.workload}: 0 replicas stay 0`);
      if (to === 0) emptied.add(scaled);
      else emptied.delete(scaled);
    });
  }

  check(): void {
    for (const { model, size } of this.#watched.nodeGroups?.groups ?? []) {
      const isWithin = size >= model.minSize && size <= model.maxSize;
      assert(isWithin, `pool ${model.name} has ${model.minSize} to ${model.maxSize} nodes, not ${size}`);
    }
    for (const { name, attempts } of this.#watched.load?.services ?? []) {
      const { arrived, answered, failed } = attempts.totals;
      const lost = arrived - answered - failed - attempts.waiting;
      const isWhole = Math.abs(lost) <= ROUNDING * Math.max(1, arrived);
      assert(isWhole, `${name}: each request is answered, given up or waits; ${lost} of ${arrived} are lost`);
    }
  }
}
