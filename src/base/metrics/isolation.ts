/** What the audit of isolation leaves of a run: when each rule was broken, and how much one loss would have hit. */
import type { Micros } from "../units/time.js";

/** A rule on a workload, in the time from one failure to the next. */
export interface IsolationRow {
  /** The rule's name; of a manifest's own constraint the field and its key. */
  readonly rule: string;
  readonly source: "scenario" | "manifest";
  readonly dimension: string;
  readonly level: "required" | "preferred";
  /** "": the rule holds for all its workloads together. */
  readonly workload: string;
  /** The last failure that had struck when it was broken; "": none had. */
  readonly after: string;
  /** Times that it was broken, or a preference not met. */
  readonly violations: number;
  readonly violatedUs: Micros;
  /** Pods that stood wrong, or would have been missing, at worst. */
  readonly worstPods: number;
  /** Absolute; null: it held. */
  readonly fromUs: Micros | null;
  /** When it held again for the last time; null: it held, or did not before the run ended. */
  readonly untilUs: Micros | null;
}

/** How much of a workload one place carried, from the moment when it first had all its pods. */
export interface BlastRadiusRow {
  readonly workload: string;
  /** site, centre, rack or node */
  readonly over: string;
  /** Share of the pods asked for that the fullest one had: mean over time, and at worst. */
  readonly meanShare: number;
  readonly worstShare: number;
  /** The same in pods, the place that had them, and since when. */
  readonly worstPods: number;
  readonly worstPlace: string;
  readonly worstUs: Micros;
  /** Pods that its loss would have left. */
  readonly leftPods: number;
}

export interface IsolationTables {
  readonly rules: readonly IsolationRow[];
  readonly blastRadius: readonly BlastRadiusRow[];
  /** Nodes with a pod besides those of DaemonSets, mean over time. */
  readonly nodesUsed: number;
  /** Time that was looked at, µs: the run after the warm-up. */
  readonly observedUs: Micros;
}
