/** What must be kept apart, and how strictly: a scenario's rules after their names have been looked up. Plain data. */

import type { Quantity } from "../../../base/units/quantity.js";
import type {
  LabelSelector,
  NodeSelectorRequirement,
  RuntimeClass,
  SecurityLevel,
} from "../../../kube/api/objects.js";
import type { Dimension, Domain, Level } from "./words.js";

export interface IsolationRule {
  /** Unique; its name in results. */
  readonly name: string;
  readonly dimension: Dimension;
  readonly level: Level;
  /** Of a preferred one: 1 to 100, in the scheduler's scores. */
  readonly weight?: number;
  /** Keys of the workloads that it holds for, each by itself. */
  readonly of: readonly string[];
  readonly demand: Demand;
}

/** What a rule asks for. */
export type Demand =
  /** Between the domain with most pods and the one with fewest there are at most `skew` pods. */
  | { readonly kind: "spread"; readonly over: Domain; readonly skew: number }
  /** Whichever domain is lost, so many of the pods asked for are left. */
  | { readonly kind: "survivors"; readonly over: Domain; readonly least: Least }
  /** No two pods of the workload in one. */
  | { readonly kind: "apart"; readonly in: Domain }
  /** No pod of the workload where one of the others is. */
  | { readonly kind: "apartFrom"; readonly in: Domain; readonly others: readonly Others[] }
  /** No pod of the workload on a kernel that one of the others uses. */
  | { readonly kind: "kernel"; readonly others: readonly Others[] }
  /** On these nodes only. */
  | { readonly kind: "only"; readonly where: readonly NodeSelectorRequirement[] }
  /** On these nodes only, and nobody else there. */
  | { readonly kind: "exclusive"; readonly where: readonly NodeSelectorRequirement[] }
  /** The workloads together have no more than that. */
  | {
      readonly kind: "atMost";
      /** Which they are all of. */
      readonly namespace: string;
      readonly amounts: readonly Bound[];
    }
  /** None of its pods has others evicted to get their place. */
  | { readonly kind: "preemption" }
  /** What its pods are promised of the processors. */
  | { readonly kind: "compute"; readonly promise: ComputePromise }
  /** One running pod for each volume. */
  | { readonly kind: "writer" }
  /** Run by this class. */
  | { readonly kind: "runtimeClass"; readonly runtimeClass: RuntimeClass }
  /** At least as restricted. */
  | { readonly kind: "security"; readonly least: SecurityLevel };

/** A share of the pods asked for, or a number of pods. */
export type Least = { readonly share: number } | { readonly pods: number };

/** Pods of others: those of these namespaces that the selector matches. */
export interface Others {
  readonly namespaces: readonly string[];
  readonly selector: LabelSelector;
}

/** So much of a resource; `pods` counts pods. */
export interface Bound {
  readonly resource: string;
  readonly amount: Quantity;
  /** It was written as a share of what the nodes have, of which `amount` is that of the beginning. */
  readonly share?: number;
}

/**
 * guaranteed: the QoS class of the name, so that they are throttled and killed last. cores: besides, processors that nobody
 * else runs on. aligned: besides, on as few NUMA nodes as can be.
 */
export const COMPUTE_PROMISES = ["guaranteed", "cores", "aligned"] as const;
export type ComputePromise = (typeof COMPUTE_PROMISES)[number];

/** Computed shares such as 2/3 of 9 are whole but for their last bits. */
const ROUNDING = 1e-9;

/** Pods that must be left, of so many asked for. */
export function leastOf(least: Least, asked: number): number {
  return "pods" in least ? least.pods : Math.ceil(least.share * asked - ROUNDING);
}

/**
 * The fewest domains over which so many pods can be spread evenly for the rule to hold; undefined where no number of
 * domains is enough.
 */
export function fewestDomains(least: Least, asked: number): number | undefined {
  const most = asked - leastOf(least, asked);
  return most <= 0 ? undefined : Math.ceil(asked / most);
}
