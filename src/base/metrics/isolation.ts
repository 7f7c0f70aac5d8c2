/**
 * The results of the isolation audit: when each rule was violated, and how much of each workload one failure
 * could take down.
 */
import type { Micros } from "../units/time.ts";

/** The violations of one rule by one workload, in the period from one failure to the next. */
export interface IsolationRow {
  /**
   * The name of the isolation rule. For a scheduling constraint from a manifest, the name has the form
   * `<field>/<node label key>`, such as `podAntiAffinity/kubernetes.io/hostname`.
   */
  readonly rule: string;
  readonly source: "scenario" | "manifest";
  readonly dimension: string;
  readonly level: "required" | "preferred";
  /** The workload that violated the rule. It is empty if the rule applies to all its workloads together. */
  readonly workload: string;
  /** The most recent failure before the violation; empty if there was none. */
  readonly after: string;
  /** The number of times that the rule was violated or the preference was not met. */
  readonly violations: number;
  readonly violatedUs: Micros;
  /**
   * The peak number of pods in violation. These are misplaced pods, or the pods that one failure would take
   * down beyond what the rule allows.
   */
  readonly worstPods: number;
  /** When the first violation began, from the start of the run; null if there was none. */
  readonly fromUs: Micros | null;
  /** When the last violation ended; null if there was none or it lasted until the end of the run. */
  readonly untilUs: Micros | null;
  /**
   * Set on a violation of `survivors` that only means that a second loss is not tolerated: it began after a failure,
   * and enough pods were running throughout. It is not written to isolation.csv.
   */
  readonly facts?: { readonly keptMinimum: true };
  /** Set if the scenario has several clusters. */
  readonly cluster?: string;
}

/**
 * How much of a workload ran in a single failure domain. The measurement starts when the workload first has
 * all its pods.
 */
export interface BlastRadiusRow {
  readonly workload: string;
  /** The kind of failure domain: site, centre, rack or node. */
  readonly over: string;
  /**
   * The fraction of the workload's desired pods that ran in the failure domain with the most of them,
   * averaged over time. `worstShare` is the peak of that fraction.
   */
  readonly meanShare: number;
  readonly worstShare: number;
  /**
   * The number of the workload's pods in one failure domain when `worstShare` was reached. `worstPlace` names
   * that domain, and `worstUs` is the time.
   */
  readonly worstPods: number;
  readonly worstPlace: string;
  readonly worstUs: Micros;
  /** The number of pods that would have survived if the domain `worstPlace` had failed at that time. */
  readonly leftPods: number;
  /** Set if the scenario has several clusters. */
  readonly cluster?: string;
}

export interface IsolationTables {
  readonly rules: readonly IsolationRow[];
  readonly blastRadius: readonly BlastRadiusRow[];
  /** The number of nodes that run a pod other than DaemonSet pods, averaged over time. */
  readonly nodesUsed: number;
  /** The length of the audited period, which is the run after the warm-up. */
  readonly observedUs: Micros;
}
