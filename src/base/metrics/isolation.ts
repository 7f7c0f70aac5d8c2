/**
 * The results of the isolation audit: when each rule was violated, and how much of each workload one failure
 * could take down.
 */
import type { Micros } from "../units/time.js";

/** The violations of one rule by one workload, in the period from one failure to the next. */
export interface IsolationRow {
  /** The rule's name. For a constraint from a manifest, the field and its key. */
  readonly rule: string;
  readonly source: "scenario" | "manifest";
  readonly dimension: string;
  readonly level: "required" | "preferred";
  /** Empty if the rule applies to all its workloads together. */
  readonly workload: string;
  /** The most recent failure before the violation; empty if there was none. */
  readonly after: string;
  /** The number of times that the rule was violated or the preference was not met. */
  readonly violations: number;
  readonly violatedUs: Micros;
  /** The peak number of pods that were misplaced, or that a failure would have left missing. */
  readonly worstPods: number;
  /** When the first violation began, from the start of the run; null if there was none. */
  readonly fromUs: Micros | null;
  /** When the last violation ended; null if there was none or it lasted until the end of the run. */
  readonly untilUs: Micros | null;
}

/** How much of a workload ran in a single failure domain, measured from when it first had all its pods. */
export interface BlastRadiusRow {
  readonly workload: string;
  /** The kind of failure domain: site, centre, rack or node. */
  readonly over: string;
  /**
   * The fraction of the desired pods that ran in the fullest domain, averaged over time. `worstShare` is its
   * peak.
   */
  readonly meanShare: number;
  readonly worstShare: number;
  /** The peak as a number of pods. `worstPlace` and `worstUs` say where and when it was reached. */
  readonly worstPods: number;
  readonly worstPlace: string;
  readonly worstUs: Micros;
  /** The number of pods that would have survived the loss of that domain. */
  readonly leftPods: number;
}

export interface IsolationTables {
  readonly rules: readonly IsolationRow[];
  readonly blastRadius: readonly BlastRadiusRow[];
  /** The number of nodes that run a pod other than DaemonSet pods, averaged over time. */
  readonly nodesUsed: number;
  /** The length of the audited period, which is the run after the warm-up. */
  readonly observedUs: Micros;
}
