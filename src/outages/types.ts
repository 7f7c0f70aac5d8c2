/**
 * The recovery table: what each failure does to each Service and data store. It is plain data, with times in seconds, and
 * its keys are part of the JSON output.
 *
 * This folder measures a {@link MeasuredRow} and a {@link MeasuredFailure}. assessment/judgement adds their results, which
 * makes them a {@link RecoveryRow} and a {@link FailureOutcome}.
 */

import type { FailureKindName } from "../base/failures/failure-kinds.ts";
import type { FailureClass } from "../base/failures/failure-selectors.ts";
import type { CauseName } from "../base/metrics/conditions.ts";
import type { DamageFacts } from "../base/metrics/damage-facts.ts";
import type { OutageEnd } from "../base/metrics/outage-ends.ts";
import type { BusyWorkload, Certainty } from "../base/metrics/replication.ts";
import type { Survivors } from "./survivor-types.ts";
import type { CarriedLoad, RecoveryTimeline } from "./timeline-types.ts";

/** A value that was measured in the worst run, with the number of that run. */
export interface Measured {
  readonly value: number;
  /** True if the run ended first, so that `value` is a lower bound. For lost data, no copy was left. */
  readonly censored: boolean;
  readonly replication: number;
  /** Set for a loss that includes stranded writes, which are counted at the full rate. */
  readonly isUpperBound?: true;
  /** Set for a loss that a runbook can still raise, by restoring or promoting the store. */
  readonly isOpen?: true;
  /** The clusters that a value of etcd is about. It is set only if the scenario has several. */
  readonly clusters?: readonly string[];
}

/**
 * How something comes through a failure, from the best to the worst:
 * - `recovers`: it is not harmed, or it works again without the repair, by itself or through a runbook
 * - `unknown`: the run ended first, before the time to settle
 * - `untilRepair`: it does not work until someone repairs the failure or intervenes
 */
export const COURSES = ["recovers", "unknown", "untilRepair"] as const;
export type RecoveryCourse = (typeof COURSES)[number];

export function worstCourse(courses: readonly RecoveryCourse[]): RecoveryCourse {
  return COURSES.findLast((course) => courses.includes(course)) ?? "recovers";
}

/** Returns undefined for an outage that has not ended. */
export function courseOfEnd(end: OutageEnd): RecoveryCourse | undefined {
  if (end === "none") return undefined;
  return end === "repair" ? "untilRepair" : "recovers";
}

export interface RecoveryTime extends Measured, RepairOutlook {
  readonly end: OutageEnd;
  readonly course: RecoveryCourse;
  /** If a step of a runbook caused the outage, this is its name in failures.csv. */
  readonly step?: string;
}

/** Why no repair ends an outage. Without any of these, one that has the course `untilRepair` waits for the repair. */
export interface RepairOutlook {
  /** Set if the outage outlasts the run because data is damaged, which no repair undoes. */
  readonly needsRestore?: true;
  /** Set if the outage went on after the repair. */
  readonly outlastsRepair?: true;
  /** Set if it waits for nothing that has failed: a runbook's step caused it, or only a restart of the callers ends it. */
  readonly hasNothingToRepair?: true;
}

/** Has each reason that any of the outages has. */
export function repairOutlookOf(...outages: readonly RepairOutlook[]): RepairOutlook {
  return {
    ...(outages.some(({ needsRestore }) => needsRestore) && { needsRestore: true }),
    ...(outages.some(({ outlastsRepair }) => outlastsRepair) && { outlastsRepair: true }),
    ...(outages.some(({ hasNothingToRepair }) => hasNothingToRepair) && { hasNothingToRepair: true }),
  };
}

export function isBeyondRepair(outage: RepairOutlook | null | undefined): boolean {
  return (outage?.needsRestore ?? outage?.outlastsRepair ?? outage?.hasNothingToRepair) === true;
}

/** etcd or an application under one failure, in its worst run. */
export interface QuorumOutcome {
  /** `etcd`, or the application's first workload that can lead. */
  readonly of: string;
  /** The time without a quorum, or without a primary that accepts writes. It is 0 if that never happened. */
  readonly lostFor: RecoveryTime;
  readonly cause: CauseName | null;
}

/** The pods that one workload lacks at the end of a run. A Pending replacement is in both counts. */
export interface PodShortfall {
  readonly of: string;
  /** The pods that the failure took, and that are neither back nor replaced by a Ready one. */
  readonly missingPods: number;
  /** They include the pods that would be Pending without the failure. */
  readonly pendingPods: number;
  /** Why lost pods got no replacement, or why their replacements cannot attach a volume. */
  readonly cause: CauseName | null;
}

/** The capacity at the end of the worst run. */
export interface CapacityLeft extends Pick<PodShortfall, "missingPods" | "pendingPods"> {
  readonly replication: number;
  readonly course: RecoveryCourse;
  readonly workloads: readonly PodShortfall[];
}

/** What one data store lost. The values are null if it accepted no write, or if the simulation cannot tell. */
export interface StoreOutcome
  extends Pick<MeasuredRow, "rpo" | "lostWrites" | "isCache" | "isBoundedElsewhere"> {
  readonly store: string;
  /** The result of the objectives on its data under this failure. It is absent if none applies. */
  readonly objective?: "met" | "missed";
  /** Set if requests failed in some run because the store was replacing its primary. */
  readonly failedOver?: true;
  /** The time for which its data had no second complete copy. It is absent if that never happened. */
  readonly singleCopy?: Measured;
  /** The writes that an old primary accepted beside the new one. It is absent if there were none. */
  readonly strandedWrites?: Measured;
  /** Set if its data was damaged: the copy and the stages of the restore in the run with the worst RPO. */
  readonly damage?: DamageFacts;
}

/**
 * Whether someone has to repair the failure or intervene. It is `unknown` if an outage outlasted the run, and nothing shows
 * that it could not end by itself.
 */
export type ManualAction = "no" | "unknown" | "yes";

/**
 * The result of a row or of a failure:
 * - `missed`: an objective or a requirement was missed
 * - `warn`: none was missed, but writes were lost without an objective, a Service or etcd did not recover by itself,
 *   nothing was tested, or a single run missed a bound on the mean
 * - `met`: the objectives that apply were met
 * - `none`: no objective applies
 */
export type RecoveryResult = "missed" | "warn" | "met" | "none";

/** Stands for `spec.requirements` among the metrics that a row has `missed` or `bounded`. */
export const REQUIREMENTS = "requirements";

/** Expected downtime per year. It is weighted by requests: if a third of them fail for 60 s, that is 20 s. */
export interface YearlyDowntime {
  readonly seconds: number;
  readonly certainty: Certainty;
}

/** The expected availability of one Service, under all failures that have rates. */
export interface ServiceYear {
  readonly of: string;
  readonly downtime: YearlyDowntime;
  /** It is a fraction from 0 to 1. */
  readonly availability: number;
  /** The failure that causes the most downtime, and its fraction of the total. It is null without downtime. */
  readonly dominant: { readonly failure: string; readonly fraction: number } | null;
  /** The fraction of requests that fail without any failure. They count as downtime only if all fail. */
  readonly failingAnyway: number;
}

export interface YearlyAvailability {
  /** The worst comes first. There is at least one. */
  readonly services: readonly ServiceYear[];
  /** The time per year for which two or more failures are in effect: an upper estimate of what overlaps add. */
  readonly overlapSeconds: number;
  /** The failures that have no rates, or no runs. */
  readonly notIncluded: readonly string[];
  /** Set if the loss of a cluster is among them. Layouts differ most in this failure, which has no published rate. */
  readonly omitsClusterLoss?: true;
  /** Set if an outage still lasted after this time, and is assumed to last until the repair. */
  readonly extrapolatedAfterSeconds?: number;
}

/** One Service under one failure. A data store that is behind no Service with traffic has a row of its own. */
export interface MeasuredRow {
  /** `service/NAMESPACE/NAME`, a workload, `etcd`, or `cluster` if the scenario has none of these. */
  readonly of: string;
  /** It is null without traffic, and if `wasDown` is set. */
  readonly rto: RecoveryTime | null;
  /**
   * The fraction of requests that fail in the worst run: at the worst moment of an outage that ended, and on average
   * in one that did not. It is null if `rto` is.
   */
  readonly failing: number | null;
  /** The fraction that fails at the worst moment of any run. It is absent without traffic. */
  readonly peakFailing?: number | undefined;
  /** Whether it was already down before the failure in some run, which therefore tested nothing. */
  readonly wasDown: boolean;
  /** Set if it was down because an anti-affinity had left its pods no node. */
  readonly wasClosedOut?: true;
  /** Set if the failure occurred in none of its runs, or found no target. The row then has no values. */
  readonly didNotOccur?: true;
  /** The data store that `rpo` and `lostWrites` describe. It is null if the scenario describes no data here. */
  readonly store: string | null;
  /** Set if the store is declared as a cache. Its lost writes are shown, but count as no harm. */
  readonly isCache?: true;
  /** Set if its loss is also that of a damaged storage class or of the workloads on it, whose objectives bound it. */
  readonly isBoundedElsewhere?: true;
  readonly rpo: Measured | null;
  /** It is null if the rate of writes is unknown. */
  readonly lostWrites: Measured | null;
  readonly manualAction: ManualAction;
  /** It is undefined without traffic, and for a failure without rates. */
  readonly downtimePerYear?: YearlyDowntime;
}

/** A measured row with its result. */
export interface RecoveryRow extends MeasuredRow {
  readonly result: RecoveryResult;
  /** Set if there are objectives or requirements, but none for this failure. Its result is then `none`. */
  readonly isUncovered?: true;
  /** Set if the result is `missed` only because the run ended before the RTO or the RPO was known. */
  readonly isUndecided?: true;
  /** Set if an objective that is met here is missed on another placement. */
  readonly atRisk?: true;
  /** Set if other placements were searched for a miss of what this row meets. */
  readonly isSearched?: true;
  /** Set if the challenge has left out some or all of those placements, because the scenario fails elsewhere. */
  readonly isUnsearched?: true;
  /** Set if the RTO rests on too few pods, whose overload is not simulated. See `carriedLoad`. */
  readonly assumesCapacity?: true;
  /** The metrics whose objectives were missed. */
  readonly missed: readonly string[];
  /** The metrics that have an objective under this failure. */
  readonly bounded: readonly string[];
}

/** What a failure did as a whole, and not to one Service or store. */
export interface FailureEffects {
  /** The time without an etcd quorum, in the worst cluster that is not lost as a whole. It is null if etcd is not simulated. */
  readonly noQuorum: Measured | null;
  readonly manualAction: ManualAction;
  /** The worst course of the Services and the quorums. */
  readonly course: RecoveryCourse;
  /** The horizon that the failure needs to settle. It is set only if the run ended before that, with an open RTO or RPO. */
  readonly settlingHorizon?: number;
  readonly quorums: readonly QuorumOutcome[];
  readonly capacity: CapacityLeft;
}

export interface MeasuredFailure extends FailureEffects, Pick<MeasuredRow, "didNotOccur"> {
  /** The name of the failure. Failures that share their runs are measured together, with their names joined. */
  readonly failure: string;
  /** A store that misses an objective comes first, then those that have one, and caches last. */
  readonly stores: readonly StoreOutcome[];
  /** Set for the loss of a centre or site in a scenario with traffic. */
  readonly carriedLoad?: CarriedLoad;
  /** Set if the scenario has a runbook. */
  readonly timeline?: RecoveryTimeline;
  readonly rows: readonly MeasuredRow[];
}

/**
 * A measured failure with its result, which also covers objectives that belong to no row. Its RTO is the worst of its rows,
 * and its RPO is that of the first store.
 */
export interface FailureOutcome extends RecoveryRow, MeasuredFailure {
  /** It is absent if several failures share the outcome. */
  readonly kind?: FailureKindName;
  /** What fails, if the outcome is that of one failure of such a class. */
  readonly class?: FailureClass;
  /** The number of equivalent nodes or racks for which the failure stands, if there are several. */
  readonly standsFor?: number;
  /** Set for the loss of the scenario's only site, which no placement of its pods can survive. */
  readonly losesOnlySite?: true;
  /** Those that last longer than any RTO allowed for their failure, the longest first. It is absent if there are none. */
  readonly calleeOutages?: readonly CalleeOutage[];
  /** The number of its runs. */
  readonly runs: number;
  /** How many of those the challenge has added. It is absent if there are none. */
  readonly sampledRuns?: number;
  /** Set if the scenario has a load model. */
  readonly busiest?: BusyWorkload;
  /** Only the results of `run` and `compare` have it. */
  readonly survivors?: Survivors;
  /** The worst comes first. */
  readonly rows: readonly RecoveryRow[];
}

/** The time for which requests failed at a Service that has no users of its own, in the worst run. */
export interface CalleeOutage {
  readonly failure: string;
  readonly of: string;
  /** The Service to which users sent those requests. */
  readonly neededBy: string;
  readonly seconds: number;
  /** True if they still failed when the run ended. */
  readonly isOngoing: boolean;
}

/** How many nodes or racks each round has tried. */
export interface MachinesTried {
  readonly kind: "node" | "rack";
  readonly tried: number;
  readonly total: number;
}

export interface RecoveryTable {
  readonly policy: string;
  /** The worst comes first. */
  readonly failures: readonly FailureOutcome[];
  /** The failures without `separateRuns`, which are in the row of each listed failure. It is set only if those take turns. */
  readonly sharedFailures?: readonly string[];
  /** The standard failures that were added because an objective names them. It is set only if there are any. */
  readonly addedFailures?: readonly string[];
  /** Set if `--each-failure` has tried only a selection of the nodes or racks. */
  readonly selection?: readonly MachinesTried[];
  /** It is undefined unless a failure has rates and a Service has traffic. */
  readonly yearly?: YearlyAvailability;
}
