/** The interface of the isolation audit's checks. A check evaluates one rule, usually for one workload. */
import type { Labels } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import type { Dimension, Level } from "../dimensions.ts";

/**
 * Describes a group of pods that have the same workload, labels and spec, so that the isolation checks treat
 * them identically.
 */
export interface PodKind {
  readonly namespace: string;
  /** The key of the pods' workload, such as `deployment/shop/web`. */
  readonly workload: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
  /** Whether the pods belong to a DaemonSet. */
  readonly daemon: boolean;
}

/** Identifies the rule and workload that a check evaluates. */
export interface CheckedRule {
  /**
   * The rule's name. For a scheduling constraint in a manifest, the name has the form `<field>/<node label
   * key>`, such as `podAntiAffinity/kubernetes.io/hostname`. The key is the constraint's topologyKey, except
   * for `nodeAffinity`, where it can be any label key that the pod selects nodes by.
   */
  readonly rule: string;
  /** Whether the rule comes from the scenario or from the workload's manifest. */
  readonly source: "scenario" | "manifest";
  readonly dimension: Dimension;
  readonly level: Level;
  /** The key of the workload that is checked, or "" if the rule applies to all its workloads together. */
  readonly workload: string;
}

/**
 * The pods that a check may concern: those of the listed workloads, and those that have all the listed
 * labels.
 */
export interface CheckScope {
  readonly workloads?: readonly string[];
  /**
   * The labels that a pod outside `workloads` must have to be in scope. If this field is absent, no such pod
   * is in scope. If the list is empty, all pods are.
   */
  readonly labels?: readonly string[];
}

export interface Check {
  readonly ruling: CheckedRule;
  /** If absent, the check may concern any pod. */
  readonly scope?: CheckScope;
  /**
   * Returns a check-specific code, called the role, for how these pods affect the check, or 0 if they do not.
   * The code is later passed to {@link move}.
   */
  roleOf(kind: PodKind): number;
  /**
   * Records that a pod was added to a node (`delta` is 1) or removed from it (-1). `role` is the code that
   * {@link roleOf} returned for the pod.
   */
  move(role: number, node: number, delta: 1 | -1): void;
  /** The size of the violation: the number of misplaced or missing pods. 0 means that the rule holds. */
  readonly extent: number;
  /** Only a check of what a loss would leave has this. It says whether too few pods are running already. */
  readonly isBelowMinimum?: boolean;
}
