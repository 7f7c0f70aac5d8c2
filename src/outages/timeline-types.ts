/** The course of a disaster in the worst run. It is plain data, and its times are in seconds after the failure. */
import type { CauseName } from "../base/metrics/conditions.ts";
import type { CapacityFit } from "../base/metrics/remaining-capacity.ts";
import type { OutageStage } from "./diagnosis/stages.ts";

export interface RecoveryTimeline {
  /** The Service whose recovery the stages describe. */
  readonly of: string;
  readonly replication: number;
  /** They follow each other without gaps and add up to the RTO. There are none unless a runbook ended the outage. */
  readonly stages: readonly TimelineStage[];
  /** The steps that began, in order, apart from those of the way back. */
  readonly steps: readonly TimelineStep[];
  /** It is null if the failure was not repaired. */
  readonly repairedSeconds: number | null;
  /** It is null if the failure was not repaired, or if no step followed the repair. */
  readonly wayBack: WayBack | null;
  /** The next three lists have the runbooks that performed no step. */
  readonly notTriggered: readonly string[];
  /** The outage ended during their reaction time. */
  readonly calledOff: readonly string[];
  /** The run ended during their reaction time. */
  readonly undecided: readonly string[];
  /** The runbooks that may still perform a disruptive step after the end of the run, if there are any. */
  readonly unfinished?: readonly string[];
}

export interface TimelineStage {
  readonly stage: OutageStage;
  readonly runbook?: string;
  readonly step?: string;
  readonly fromSeconds: number;
  readonly toSeconds: number;
}

export interface TimelineStep {
  readonly runbook: string;
  /** The step's key in the scenario file. */
  readonly kind: string;
  readonly step: string;
  readonly fromSeconds: number;
  /** It is null if the run ended first. */
  readonly toSeconds: number | null;
  /** Whether the recovery waited for the step, which is then one of the stages too. */
  readonly isStage: boolean;
  /** Set if its goal held already. */
  readonly isNotNeeded?: true;
  readonly refusal?: CauseName;
  /** Says more than the text of the refusal's cause. */
  readonly reason?: string;
  /** For a switchover: the time for which the store accepted no writes. */
  readonly pauseSeconds?: number;
}

export interface WayBack {
  readonly repairedSeconds: number;
  /** The time from the repair to the end of the last step. It is null if a step was refused or did not end. */
  readonly seconds: number | null;
  readonly steps: readonly TimelineStep[];
}

/** What the remaining nodes hold when requests succeed again, or else at the repair or the end of the run. */
export interface CarriedLoad extends CapacityFit {
  /** The fraction of the workloads' resource requests that fits, from 0 to 1. */
  readonly fraction: number;
  /** Whether the recovery rests on too few pods, whose overload is not simulated. */
  readonly isAssumed: boolean;
  /** Set if more fits after the recovery. */
  readonly later?: { readonly fraction: number; readonly seconds: number } & Pick<CapacityFit, "clusters">;
  /** With `workload.load`: the success rate at the end of the run, if the pods were still overloaded. */
  readonly served?: number;
}
