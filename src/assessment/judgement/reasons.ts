/** Everything that can stand between an outcome and a plain PASS, and how much each weighs. */

import type { FailureSelector } from "../../base/failures/failure-selectors.js";
import type { ConditionName } from "../../base/metrics/conditions.js";
import type { Objective } from "../../scenario/objectives.js";
import type { RiskPlacement } from "../challenge/risks.js";
import type { ReportedDoubt } from "../doubts/findings.js";
import type { Reliance } from "../simplifications/table.js";
import type { JudgedHarm } from "./harms.js";

/**
 * From the worst to the best:
 * - `missed`: a requirement is shown not to hold
 * - `undecided`: the runs are outside a bound, but cannot show that the requirement is missed
 * - `untested`: no run is outside a bound, but the runs did not put everything to the test
 * - `warn`: the requirements hold, but they are at risk, or there is harm that they do not bound
 * - `met`: the requirements hold
 * - `none`: nothing is required
 */
export const RESULTS = ["missed", "undecided", "untested", "warn", "met", "none"] as const;
export type JudgedResult = (typeof RESULTS)[number];

export interface ReasonRule {
  readonly result: Exclude<JudgedResult, "met" | "none">;
  /** Set if the reason counts even if nothing is required. */
  readonly always?: true;
  /** Set if a `warn` is about harm that the runs showed, and not about a risk. */
  readonly isHarm?: true;
  /** Set if only a plan has it. A plan words it with its months, pools and losses. */
  readonly ofPlan?: true;
}

const TABLE = {
  objective: { result: "missed", always: true },
  requirement: { result: "missed", always: true },
  missedInDrill: { result: "missed", always: true },
  refuted: { result: "missed", ofPlan: true },
  infeasible: { result: "missed", ofPlan: true },
  runTooShort: { result: "undecided", always: true },
  openLoss: { result: "undecided", always: true },
  openRequirement: { result: "undecided", always: true },
  sharedRuns: { result: "undecided", always: true },
  interrupted: { result: "untested", ofPlan: true },
  unsimulated: { result: "untested", ofPlan: true },
  runError: { result: "untested", always: true },
  noRun: { result: "untested", always: true },
  noFailure: { result: "untested", always: true },
  wasDown: { result: "untested", always: true },
  didNotOccur: { result: "untested" },
  lateFailure: { result: "untested" },
  noSuchFailure: { result: "untested", always: true },
  untriedRecovery: { result: "untested" },
  untriedCapacity: { result: "untested" },
  lateHarm: { result: "untested" },
  earlyRepair: { result: "untested" },
  unappliedObjectives: { result: "untested", always: true },
  unmeasured: { result: "untested", always: true },
  unobservedStage: { result: "untested", always: true },
  openOutage: { result: "untested" },
  setAside: { result: "untested", ofPlan: true },
  lateNodes: { result: "warn", ofPlan: true },
  uncountedPods: { result: "warn", ofPlan: true },
  minReplicas: { result: "warn", ofPlan: true },
  unmanagedPods: { result: "warn", ofPlan: true },
  blockedDrain: { result: "warn", ofPlan: true },
  outageAsToday: { result: "warn", ofPlan: true },
  inconclusive: { result: "warn", ofPlan: true },
  unpriced: { result: "warn", ofPlan: true },
  differsFromDrill: { result: "warn", always: true },
  atRisk: { result: "warn" },
  doubt: { result: "warn" },
  simplification: { result: "warn" },
  missedRuns: { result: "warn", always: true },
  untriedPlacement: { result: "warn" },
  pendingRunbook: { result: "warn" },
  overload: { result: "warn", always: true, isHarm: true },
  lastingOutage: { result: "warn", isHarm: true },
  noQuorum: { result: "warn", isHarm: true },
  dataLoss: { result: "warn", always: true, isHarm: true },
  uncoveredOutage: { result: "warn", isHarm: true },
  noRunningPod: { result: "warn", isHarm: true },
  untestedStore: { result: "warn" },
  isolation: { result: "warn", isHarm: true },
  badState: { result: "warn", always: true, isHarm: true },
  obstacle: { result: "warn", isHarm: true },
  unchallenged: { result: "warn", always: true },
  doubtfulChoice: { result: "warn", always: true },
  unmodelled: { result: "warn", always: true },
} as const satisfies Record<string, ReasonRule>;

export type ReasonKind = keyof typeof TABLE;

export type PlanReasonKind = {
  [Kind in ReasonKind]: (typeof TABLE)[Kind] extends { ofPlan: true } ? Kind : never;
}[ReasonKind];

/** An earlier row outranks a later one. */
export const REASONS: Readonly<Record<ReasonKind, ReasonRule>> = TABLE;

interface ReasonDetails {
  objective: { readonly metric: string };
  runTooShort: { readonly metric: string };
  sharedRuns: { readonly metric: string };
  unmeasured: { readonly metric: string };
  missedRuns: { readonly metric: string };
  /** It lapses if one of these workloads misses its RTO objective. */
  wasDown: { readonly unlessMissed?: readonly string[] };
  requirement: { readonly harm: JudgedHarm };
  noSuchFailure: { readonly failures?: readonly FailureSelector[] };
  untriedRecovery: { readonly failures: readonly FailureSelector[] };
  untriedCapacity: ReasonDetails["untriedRecovery"];
  openRequirement: ReasonDetails["requirement"];
  lateHarm: ReasonDetails["requirement"];
  earlyRepair: ReasonDetails["requirement"];
  doubt: Omit<ReportedDoubt, "policy" | "candidate">;
  simplification: Reliance;
  /** Without `objective`, `spec.requirements` is at risk. */
  atRisk: { readonly placement: RiskPlacement; readonly objective?: Objective };
  /** `secondsAnyway` is its length, if no failure caused it. */
  uncoveredOutage: { readonly workloads: readonly string[]; readonly secondsAnyway?: number };
  /** Without `variant`, the challenge was interrupted. */
  unchallenged: { readonly variant?: number };
  overload: { readonly seconds: number };
  /** `isMinor` is set if the pods only wait for a repair. Shards of version 0.5.0 have `measuredBy` instead. */
  badState: ReasonDetails["obstacle"] & { readonly measuredBy?: readonly string[] };
  obstacle: { readonly condition: ConditionName; readonly isMinor?: true };
}

/** It is plain data, which results and shards store. */
export type Reason<Kind extends ReasonKind = ReasonKind> = {
  [One in Kind]: {
    readonly kind: One;
    /** The subject, such as `service/shop/web`, `etcd` or `cluster`, or the name of a failure or runbook. */
    readonly of: string;
    readonly failure?: string;
    /** In a comparison: the policy, variant or layout. */
    readonly candidate?: string;
  } & (One extends keyof ReasonDetails ? ReasonDetails[One] : unknown);
}[Kind];

export function isOfPlan(reason: Reason): reason is Reason<PlanReasonKind> {
  return REASONS[reason.kind].ofPlan === true;
}

const KINDS = Object.keys(TABLE);

/** Removes duplicates, and puts the weightiest first. Reasons of one kind keep their order. */
export function ranked(reasons: readonly Reason[]): Reason[] {
  const distinct = new Map(reasons.map((one) => [JSON.stringify(one), one]));
  return [...distinct.values()].sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
}
