/** What the audit holds pods to: one check for each rule and workload. */
import type { Labels, PodSpec } from "../../../../kube/api/objects.js";
import type { Dimension, Level } from "../words.js";

/** Pods that look the same to every check. */
export interface PodKind {
  readonly namespace: string;
  /** The workload's key. */
  readonly workload: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
  /** A DaemonSet's: one a node, wherever it may. */
  readonly daemon: boolean;
}

/** Which rule a check is of. */
export interface Ruling {
  /** The rule's name; of a manifest's own constraint the field and its key. */
  readonly rule: string;
  /** Where the rule stands: in the scenario, or in the workload's own manifest. */
  readonly source: "scenario" | "manifest";
  readonly dimension: Dimension;
  readonly level: Level;
  /** "" where a rule holds for all its workloads together. */
  readonly workload: string;
}

/** Pods that a check may be about: those of these workloads, and those that have all these labels. */
export interface About {
  readonly workloads?: readonly string[];
  /** Absent: nobody besides; none: everybody. */
  readonly labels?: readonly string[];
}

export interface Check {
  readonly ruling: Ruling;
  /** Absent: anybody. */
  readonly about?: About;
  /** What pods of this kind are to the check; 0: nothing. */
  roleOf(kind: PodKind): number;
  /** A pod with this role came to a node (1) or left it (-1). */
  move(role: number, node: number, delta: 1 | -1): void;
  /** How many pods stand wrong, or are missing; 0: the rule holds. */
  readonly extent: number;
}
