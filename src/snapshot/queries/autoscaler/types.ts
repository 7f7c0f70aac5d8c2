/** The result of a node autoscaler's dry run on a snapshot. Its keys are those of the JSON output. */

import type { Assumption } from "../../../base/assumption.ts";
import type { NodeVerdict, PodVerdict } from "../../../cluster/autoscaling/rules/verdicts.ts";

/** The released form, whose assumptions are phrases. */
export interface DryRun extends Omit<AutoscalerDecisions, "assumptions"> {
  readonly assumptions: readonly string[];
}

export interface AutoscalerDecisions {
  readonly by: "karpenter" | "cluster-autoscaler";
  readonly launches: readonly NewNodes[];
  /** The Pending pods that need no launch, because they fit on a node that exists or is starting. */
  readonly fitting: readonly string[];
  readonly refused: readonly PodVerdict[];
  readonly removals: readonly Removal[];
  readonly stays: readonly NodeVerdict[];
  /** What the snapshot does not say and the dry run had to assume. */
  readonly assumptions: readonly Assumption[];
}

export interface NewNodes {
  /** The NodePool or the node group. */
  readonly group: string;
  readonly count: number;
  /** For Karpenter, the cheapest machine that the NodeClaim allows. The cloud provider may choose another. */
  readonly machine?: {
    readonly instanceType: string;
    readonly capacityType: string;
    /** The zones in which it has this price. */
    readonly zones: readonly string[];
    /** The hourly price. It is undefined without a price list. */
    readonly price: number | undefined;
    /** The number of instance types that the NodeClaim allows. */
    readonly options: number;
  };
  /** The pods that the nodes are for, as `namespace/name`. */
  readonly pods: readonly string[];
}

export interface Removal {
  readonly nodes: readonly string[];
  readonly replacement?: NewNodes | undefined;
  /** The hourly saving, if the prices are known. */
  readonly saving?: number | undefined;
}
