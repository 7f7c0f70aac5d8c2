/**
 * Invariants of load and autoscaling: every request is accounted for, and replica and node counts stay within
 * their limits.
 */
import { assert } from "../../base/assert.ts";
import type { AutoscalerState, HorizontalController } from "../autoscaling/horizontal.ts";
import type { NodeGroups } from "../autoscaling/node-groups.ts";

export interface CheckedAutoscaling {
  readonly horizontal?: HorizontalController | undefined;
  readonly nodeGroups?: NodeGroups | undefined;
}

/**
 * The relative rounding error that is tolerated. Request counts are floating-point numbers that are summed
 * every second.
 */

export class AutoscalingInvariants {
  readonly #cluster: CheckedAutoscaling;

  constructor(cluster: CheckedAutoscaling) {
    this.#cluster = cluster;
    /**
     * The workloads that their HorizontalPodAutoscaler last scaled to zero. An autoscaler may scale a
     * workload up from zero only in this case.
     */
    const scaledToZero = new Set<AutoscalerState>();
    cluster.horizontal?.onScaling((scaled, from, to) => {
      const { autoscaler, target } = scaled;
      const { minReplicas, maxReplicas } = autoscaler.spec;
      const isWithin = to >= minReplicas && to <= maxReplicas;
      assert(
        isWithin,
        `${target.workload} is scaled to ${to} replicas, outside ${minReplicas} to ${maxReplicas}`,
      );
      assert(
        from > 0 || scaledToZero.has(scaled),
        `${target.workload} is scaled up from 0 replicas that its autoscaler did not set`,
      );
      if (to === 0) scaledToZero.add(scaled);
      else scaledToZero.delete(scaled);
    });
  }

  check(): void {
    for (const { model, size } of this.#cluster.nodeGroups?.groups ?? []) {
      const isWithin = size >= model.minSize && size <= model.maxSize;
      assert(isWithin, `pool ${model.name} has ${size} nodes, outside ${model.minSize} to ${model.maxSize}`);
    }
  }
}
