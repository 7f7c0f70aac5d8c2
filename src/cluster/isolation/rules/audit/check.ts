/** The interface of the audit's checks. There is one check for each rule and workload. */
import type { Labels, PodSpec } from "../../../../kube/api/objects.js";
import type { Dimension, Level } from "../dimensions.js";

/** A class of pods that all checks treat identically. */
export interface PodKind {
  readonly namespace: string;
  /** The workload's key. */
  readonly workload: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
  /** Whether the pods belong to a DaemonSet. */
  readonly daemon: boolean;
}

/** Identifies the rule and workload that a check evaluates. */
export interface CheckedRule {
  /** The rule's name. For a constraint in a manifest, this is the field name and the topology key. */
  readonly rule: string;
  /** Whether the rule comes from the scenario or from the workload's manifest. */
  readonly source: "scenario" | "manifest";
  readonly dimension: Dimension;
  readonly level: Level;
  /** "" if the rule applies to all its workloads together. */
  readonly workload: string;
}

/**
 * The pods that a check may concern: those of the listed workloads, and those that have all the listed
 * labels.
 */
export interface CheckScope {
  readonly workloads?: readonly string[];
  /** If absent, no further pods are included. If empty, all pods are. */
  readonly labels?: readonly string[];
}

export interface Check {
  readonly ruling: CheckedRule;
  /** If absent, the check may concern any pod. */
  readonly scope?: CheckScope;
  /** Returns a check-specific code for how pods of this kind affect the check, or 0 if they do not. */
  roleOf(kind: PodKind): number;
  /** Records that a pod with this role was added to a node (1) or removed from it (-1). */
  move(role: number, node: number, delta: 1 | -1): void;
  /** The size of the violation: the number of misplaced or missing pods. 0 means that the rule holds. */
  readonly extent: number;
}
