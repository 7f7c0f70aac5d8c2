/** A scenario's isolation rules as plain data, with workload names resolved. */

import type { Quantity } from "../../../base/units/quantity.ts";
import type { NodeSelectorRequirement } from "../../../kube/api/affinity.ts";
import type { LabelSelector } from "../../../kube/api/metadata.ts";
import type { RuntimeClass } from "../../../kube/api/runtime-classes.ts";
import type { SecurityLevel } from "../../../kube/api/security.ts";
import type { Dimension, Domain, Level } from "./dimensions.ts";

export interface IsolationRule {
  /** The unique name under which the rule appears in results. */
  readonly name: string;
  readonly dimension: Dimension;
  readonly level: Level;
  /** For a preferred rule, its weight in the scheduler's scoring, from 1 to 100. */
  readonly weight?: number;
  /**
   * The keys of the workloads to which the rule applies. `exclusive` and `atMost` rules apply to these
   * workloads together, and other rules apply to each workload separately.
   */
  readonly of: readonly string[];
  readonly demand: IsolationDemand;
}

/** The requirement that a rule imposes. */
export type IsolationDemand =
  /** The failure domains with the most and the fewest pods of the workload differ by at most `skew` pods. */
  | { readonly kind: "spread"; readonly over: Domain; readonly skew: number }
  /**
   * At least `least` of the workload's pods survive the loss of any one failure domain of the kind `over`,
   * such as a centre.
   */
  | { readonly kind: "survivors"; readonly over: Domain; readonly least: SurvivorMinimum }
  /** No two pods of the workload share a failure domain of the kind `in`, such as a node. */
  | { readonly kind: "apart"; readonly in: Domain }
  /** No pod of the workload shares a failure domain of the kind `in` with a pod that `others` selects. */
  | { readonly kind: "apartFrom"; readonly in: Domain; readonly others: readonly PodSelection[] }
  /**
   * No pod of the workload shares a Linux kernel with a pod that `others` selects. They must run on different
   * nodes unless one is in a sandbox.
   */
  | { readonly kind: "kernel"; readonly others: readonly PodSelection[] }
  /** The workload runs only on these nodes. */
  | { readonly kind: "only"; readonly where: readonly NodeSelectorRequirement[] }
  /** The workloads run only on these nodes, and the nodes are dedicated to them. */
  | { readonly kind: "exclusive"; readonly where: readonly NodeSelectorRequirement[] }
  /** The workloads' combined requests stay within these amounts. */
  | {
      readonly kind: "atMost";
      /** The namespace that contains all the workloads. */
      readonly namespace: string;
      readonly amounts: readonly Bound[];
    }
  /** The workload's pods never preempt other pods. */
  | { readonly kind: "preemption" }
  /** The workload's pods have this CPU guarantee. */
  | { readonly kind: "compute"; readonly promise: ComputeGuarantee }
  /** Each volume is used by at most one running pod. */
  | { readonly kind: "writer" }
  /** The workload's pods use this RuntimeClass. */
  | { readonly kind: "runtimeClass"; readonly runtimeClass: RuntimeClass }
  /** The workload's pods meet at least this Pod Security level. */
  | { readonly kind: "security"; readonly least: SecurityLevel };

/**
 * The minimum number of pods that must survive a failure, given as a fraction of the desired pods (`share`)
 * or as a count (`pods`).
 */
export type SurvivorMinimum = { readonly share: number } | { readonly pods: number };

/** Selects the pods of other workloads by namespace and labels. */
export interface PodSelection {
  readonly namespaces: readonly string[];
  readonly selector: LabelSelector;
}

/** An upper limit on one resource. The resource `pods` counts pods. */
export interface Bound {
  readonly resource: string;
  readonly amount: Quantity;
  /**
   * Set if the limit was given as a fraction of the nodes' capacity. `amount` is then that fraction of the
   * initial capacity.
   */
  readonly share?: number;
}

/**
 * The levels of CPU isolation. Each includes the previous one.
 * - `guaranteed`: the Guaranteed QoS class, so that the pods are throttled and killed last.
 * - `cores`: exclusive cores.
 * - `aligned`: those cores span as few NUMA nodes as possible.
 */
export const COMPUTE_GUARANTEES = ["guaranteed", "cores", "aligned"] as const;
export type ComputeGuarantee = (typeof COMPUTE_GUARANTEES)[number];

/** Absorbs floating-point error, so that a product such as 2/3 × 9 is not rounded up. */
const ROUNDING = 1e-9;

/** Returns how many of the `desired` pods must survive. */
export function minSurvivors(least: SurvivorMinimum, desired: number): number {
  return "pods" in least ? least.pods : Math.ceil(least.share * desired - ROUNDING);
}

/**
 * Returns the smallest number of failure domains over which the `desired` pods must be spread evenly so that
 * `least` pods survive the loss of one domain. Returns undefined if no number of domains is enough.
 */
export function fewestDomains(least: SurvivorMinimum, desired: number): number | undefined {
  const maxPerDomain = desired - minSurvivors(least, desired);
  return maxPerDomain <= 0 ? undefined : Math.ceil(desired / maxPerDomain);
}
