/** How much of what the workloads requested before the loss of a centre or site fits on the remaining nodes. */
import type { Micros } from "../units/time.ts";

/** The resource and the nodes that hold the smallest fraction of what is requested of them. */
export interface Bottleneck {
  /** It is `pods` if a cluster is lost, and the replicas of the others are a tighter limit than their nodes. */
  readonly resource: "cpu" | "memory" | "pods";
  /** In cores, bytes or pods. */
  readonly requested: number;
  readonly available: number;
  /** Set if `available` is what the whole pods that fit request, which is less than the free capacity. */
  readonly hasPending?: true;
  /** The workloads that can use only these nodes. */
  readonly workloads: readonly string[];
}

export interface CapacityFit {
  /** It is null if no workload that lost pods can use a remaining node, or if none of them has requests. */
  readonly bottleneck: Bottleneck | null;
  /** The free cores of the nodes that have the fewest for their workloads, whichever resource is the bottleneck. */
  readonly cores?: Pick<Bottleneck, "requested" | "available" | "workloads">;
  /** The workloads that lost pods and can use no remaining node. They count only if requests need them. */
  readonly withoutNodes: readonly string[];
  /** With several clusters: those that must carry the load. */
  readonly clusters?: readonly string[];
}

export interface RemainingCapacity {
  /** The time of the failure. */
  readonly atUs: Micros;
  readonly repairedUs?: Micros;
  /** The workloads whose Pending pods lower the last fit. */
  readonly counted?: readonly string[];
  /** The first entry is that of the failure, and each further one a change before the repair. */
  readonly fits: readonly (CapacityFit & { readonly fromUs: Micros })[];
  /** The workloads that requests need and that have no cost in `workload.load`, so that one pod serves any load. */
  readonly unlimited: readonly string[];
}

/** From 0 to 1. */
export function fittingFraction(bottleneck: Bottleneck | null): number {
  return bottleneck === null ? 1 : Math.min(1, bottleneck.available / bottleneck.requested);
}

export function fractionText(fraction: number): string {
  return `${fraction < 1 ? Math.min(99, Math.round(100 * fraction)) : 100} %`;
}
