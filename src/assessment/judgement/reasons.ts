/**
 * The reasons: everything that can stand between a scenario or a plan and a plain PASS.
 *
 * Many things can be wrong at once, but an answer has one label and one headline. Every finding is therefore a value of the
 * type {@link Reason}, and the table below gives each kind a result and a rank. The reason with the highest rank decides
 * the result, from which label.ts makes the label.
 *
 * For example, a run ends while a Service is still down, before the bound of its RTO objective has passed. That gives the
 * reasons `openOutage` and `runTooShort`. The latter ranks higher, so the result is `undecided`, and the label is FAIL.
 *
 * To add a kind, add a row at its rank, and its details to `ReasonDetails`. Its sentence is in report/summary/reason-text.ts,
 * and its next step in report/summary/deciding-step.ts. Kinds appear in released formats, so renaming or merging one needs
 * an entry in ../released-reasons.ts.
 */

import type { FailureSelector } from "../../base/failures/failure-selectors.ts";
import type { ConditionName } from "../../base/metrics/conditions.ts";
import type { RepairOutlook } from "../../outages/types.ts";
import type { UntriedWayBack } from "../../outages/way-back.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { RiskPlacement, Unrestored, WitnessFile } from "../challenge/risks.ts";
import type { ReportedDoubt } from "../doubts/findings.ts";
import type { JudgedHarm } from "./harms.ts";
import type { Reliance } from "./reliances.ts";

/**
 * From the worst to the best:
 * - `missed`: a requirement is shown not to hold
 * - `undecided`: the runs cannot show that the bound holds, nor that it is missed
 * - `untested`: nothing is missed or undecided, but the runs did not put everything to the test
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
  /** Set if a reason of this kind says in `about` what it concerns. An earlier value outranks a later one. */
  readonly about?: readonly string[];
}

/**
 * An earlier row outranks a later one. Each comment says what the kind means, and then what the user does next. Kinds with
 * the same result and step, such as `lateFailure` and `openOutage`, stay apart if others rank between them, because the rank
 * chooses the headline.
 */
const TABLE = {
  /** An objective is missed. Remedy the cause, or relax the bound. */
  objective: { result: "missed", always: true },
  /** The runs have harm that `spec.requirements` does not allow. Remedy the cause, or allow the harm. */
  requirement: { result: "missed", always: true },
  /** A drill on the real cluster has missed an objective. Remedy the cause, and repeat the drill. */
  missedInDrill: { result: "missed", always: true },
  /** The planned nodes passed their trials, but fail on a placement of a new cluster. Apply the remedy for that placement. */
  refuted: { result: "missed", ofPlan: true },
  /** No node count or design within the limits passes. Raise the limits, or require less. */
  infeasible: { result: "missed", ofPlan: true },

  /** The run ended before an objective, a store's loss of data or a requirement was decided. Raise the horizon. */
  runTooShort: { result: "undecided", always: true, about: ["objective", "data", "requirement"] },
  /** An objective for one failure cannot be judged, because others share its runs. Give the failures separate runs. */
  sharedRuns: { result: "undecided", always: true },

  /** The plan was stopped. Resume it. */
  interrupted: { result: "untested", ofPlan: true },
  /** The plan rests on placement alone. Let it simulate. */
  unsimulated: { result: "untested", ofPlan: true },
  /** A run ended in an error. Repeat that run to see the error. */
  runError: { result: "untested", always: true },
  /** No run that could decide a requirement has finished. Let the runs finish. */
  noRun: { result: "untested", always: true },
  /** The scenario has failures, but none occurred. Add one that does. */
  noFailure: { result: "untested", always: true },
  /** A Service was down before the failure. Make it work first, or inject the failure later. */
  wasDown: { result: "untested", always: true },
  /** A failure did not occur, or found no target. Correct its time or its scope. */
  didNotOccur: { result: "untested" },
  /** The run ended before Kubernetes had reacted to a failure. Raise the horizon. */
  lateFailure: { result: "untested" },
  /** An objective applies to failures of which none occurred. Add such a failure. */
  noSuchFailure: { result: "untested", always: true },
  /** A required recovery or capacity applies to failures of which none occurred. Add such a failure. */
  untriedRequirement: { result: "untested", about: ["recovery", "capacity"] },
  /** A random failure came too late in its run for its harm to be judged. Run with `--each-failure`. */
  lateHarm: { result: "untested" },
  /** The repair came before the lost pods could be replaced. Let the failure last longer. */
  earlyRepair: { result: "untested" },
  /** A study or a plan does not test some objectives of its scenario. Apply them, or try their failures too. */
  unappliedObjectives: { result: "untested", always: true },
  /** No run has a value for an objective. Add a failure or traffic that affects its subject. */
  unmeasured: { result: "untested", always: true },
  /** A stage of a drill has no measurement. Measure it. */
  unobservedStage: { result: "untested", always: true },
  /** The run ended during an outage that may still end by itself. Raise the horizon. */
  openOutage: { result: "untested" },
  /** A plan leaves out an objective that more nodes do not help to meet. Run planned.yaml to see the cause. */
  setAside: { result: "untested", ofPlan: true },

  /** A month needs nodes that cannot arrive in time. Shorten the lead time, or add a rented pool. */
  lateNodes: { result: "warn", ofPlan: true },
  /** The input has workloads whose pods the plan cannot count. Add those pods. */
  uncountedPods: { result: "warn", ofPlan: true },
  /** An autoscaled workload is counted at its minimum. State its replicas or its usage. */
  minReplicas: { result: "warn", ofPlan: true },
  /** Pods without a workload get no growth. Add their workloads. */
  unmanagedPods: { result: "warn", ofPlan: true },
  /** A PodDisruptionBudget blocks a drain, whatever the number of nodes. Relax the budget. */
  blockedDrain: { result: "warn", ofPlan: true },
  /** The planned nodes have a lasting outage that today's nodes have too. Run planned.yaml to see the cause. */
  outageAsToday: { result: "warn", ofPlan: true },
  /** More runs could reverse a verdict at the planned node count. Add runs. */
  inconclusive: { result: "warn", ofPlan: true },
  /** A pool has no price, so the choice and the costs are unreliable. Set its price. */
  unpriced: { result: "warn", ofPlan: true },
  /** A drill went differently than the model predicted. Correct the scenario with what was measured. */
  differsFromDrill: { result: "warn", always: true },
  /** A failure has an end, but the run ended before the steps after its repair, or an unfenced return, were over. Raise the horizon. */
  untriedWayBack: { result: "warn" },
  /** A requirement is missed on another placement that the pods can get. Apply the remedy for that placement. */
  atRisk: { result: "warn" },
  /** After the repair of a site, etcd or a store lacks a member or its synchronous replication. Complete the way back. */
  unrestored: { result: "warn" },
  /** A requirement is missed under the worse reading of a doubt. State the fact, or accept the assumption. */
  doubt: { result: "warn" },
  /** The result rests on a simplification that can flatter it. State the fact, or accept the assumption. */
  simplification: { result: "warn" },
  /** An objective is met overall, but missed in some runs. Say in which fraction of the runs it must hold. */
  missedRuns: { result: "warn", always: true },
  /** A workload can have a worse placement than any that was simulated. Run the scenario that starts on it. */
  untriedPlacement: { result: "warn" },
  /** The run ended before a runbook had finished. Raise the horizon. */
  pendingRunbook: { result: "warn" },
  /** Slow responses count as successful only because the traffic has no timeout. Set a timeout. */
  overload: { result: "warn", always: true, isHarm: true },
  /** A Service, or the quorum of etcd or of a store, does not recover until the repair. Remedy the cause. */
  lastingOutage: { result: "warn", isHarm: true, about: ["requests", "quorum"] },
  /** The loss of a node, rack or centre misses the RTO or RPO objective for a place around it. Remedy the cause. */
  missedForPart: { result: "warn", isHarm: true },
  /** A Service without an objective fails for longer than any RTO allowed for the failure. Remedy the cause, or add one. */
  longOutage: { result: "warn", isHarm: true },
  /** A store loses acknowledged writes, and no objective bounds that. Add an RPO objective, or mark it as a cache. */
  dataLoss: { result: "warn", always: true, isHarm: true },
  /** A Service has an outage that no objective bounds. Add an objective. */
  uncoveredOutage: { result: "warn", isHarm: true },
  /** A workload is left without a running pod. Add a replica that survives, or traffic and an objective. */
  noRunningPod: { result: "warn", isHarm: true },
  /** The runs do not show whether a store loses writes. Give it a serving rule. */
  untestedStore: { result: "warn" },
  /** A required isolation rule is broken. Enforce it, or make it preferred. */
  isolation: { result: "warn", isHarm: true },
  /** An object is in a state that needs attention, such as a pod that stays Pending. Remedy the cause. */
  badState: { result: "warn", always: true, isHarm: true },
  /** Requests still fail at the end, a runbook or a Job has stopped, or pods are stuck. Remedy the cause. */
  obstacle: { result: "warn", isHarm: true },
  /** The challenge is missing, for one of the causes below. Run the command so that it has the whole challenge. */
  unchallenged: { result: "warn", always: true },
  /** A comparison cannot stand behind its choice. Its answer says what is missing. */
  doubtfulChoice: { result: "warn", always: true },
  /** Some input that can matter is not simulated. Follow the remedy of the gap, or accept it with `ignores`. */
  unmodelled: { result: "warn", always: true },
  /** An internal Service is harmed, and the input does not show who needs it. List its caller, or mark it as auxiliary. */
  internalHarm: { result: "warn", isHarm: true },
} as const satisfies Record<string, ReasonRule>;

export type ReasonKind = keyof typeof TABLE;

export type FullReasonKind = {
  [Kind in ReasonKind]: (typeof TABLE)[Kind] extends { about: readonly (infer About extends string)[] }
    ? `${Kind}/${About}`
    : Kind;
}[ReasonKind];

export type PlanReasonKind = {
  [Kind in ReasonKind]: (typeof TABLE)[Kind] extends { ofPlan: true } ? Kind : never;
}[ReasonKind];

export const REASONS: Readonly<Record<ReasonKind, ReasonRule>> = TABLE;

/** What a reason has besides its subject. The other kinds have nothing. */
interface ReasonDetails {
  objective: { readonly metric: string };
  requirement: { readonly harm: JudgedHarm };
  runTooShort:
    | { readonly about: "objective"; readonly metric: string }
    | { readonly about: "data" }
    | { readonly about: "requirement"; readonly harm: JudgedHarm };
  sharedRuns: { readonly metric: string };
  /** It lapses if one of these workloads misses its RTO objective. */
  wasDown: { readonly unlessMissed?: readonly string[] };
  noSuchFailure: { readonly failures?: readonly FailureSelector[] };
  untriedRequirement: {
    readonly about: "recovery" | "capacity";
    readonly failures: readonly FailureSelector[];
  };
  lateHarm: { readonly harm: JudgedHarm };
  earlyRepair: { readonly harm: JudgedHarm };
  unmeasured: { readonly metric: string };
  untriedWayBack: Omit<UntriedWayBack, "runbook">;
  /** Without `objective`, `spec.requirements` is at risk. */
  atRisk: { readonly placement: RiskPlacement; readonly objective?: Objective };
  unrestored: Pick<Unrestored, "place" | "lost">;
  /** It has neither if the placement is unknown. */
  untriedPlacement: { readonly placement?: RiskPlacement; readonly witness?: WitnessFile };
  doubt: Omit<ReportedDoubt, "policy" | "candidate">;
  simplification: Reliance;
  missedRuns: { readonly metric: string };
  overload: { readonly seconds: number };
  lastingOutage: { readonly about: "requests" | "quorum" } & RepairOutlook;
  missedForPart: {
    /** The name of the failure. `failure` joins the names of all that share its runs. */
    readonly part: string;
    /** The place that has the objective, such as `centre a`. */
    readonly place: string;
    /** The metric of the objective. */
    readonly bounded: string;
    readonly atMost: number;
    /** It is null if the subject does not recover until the repair, or if no copy of its data is left. */
    readonly reached: number | null;
    /** Set if the run ended during an outage that may still end by itself. `reached` is then a lower bound. */
    readonly isOpen?: true;
  };
  longOutage: { readonly seconds: number; readonly allowedSeconds: number };
  /** `isTotal` is set if no copy is left. */
  dataLoss: { readonly isTotal?: true };
  /** `secondsAnyway` is its length, if no failure caused it. */
  uncoveredOutage: { readonly workloads: readonly string[]; readonly secondsAnyway?: number };
  badState: ReasonDetails["obstacle"];
  /** `isMinor` is set if the pods only wait for a repair. */
  obstacle: { readonly condition: ConditionName; readonly isMinor?: true };
  unchallenged: UnchallengedCause;
  /** `reason` is the one that a Service with users would have. */
  internalHarm: { readonly reason: InternalHarm | Reason<"atRisk"> };
}

/** The harms to a Service or its workloads that count only if requests of users need it. */
const INTERNAL_HARM_KINDS = [
  "wasDown",
  "openOutage",
  "overload",
  "lastingOutage",
  "longOutage",
  "uncoveredOutage",
  "badState",
  "obstacle",
] as const satisfies readonly ReasonKind[];

export type InternalHarm = Reason<(typeof INTERNAL_HARM_KINDS)[number]>;

/** A store without a quorum accepts no writes from any client, so that is no harm of one Service. */
export function isInternalHarm(reason: Reason): reason is InternalHarm {
  const kinds: readonly ReasonKind[] = INTERNAL_HARM_KINDS;
  return kinds.includes(reason.kind) && fullKindOf(reason) !== "lastingOutage/quorum";
}

/**
 * Why an answer lacks the challenge, or a part of it.
 *
 * An answer keeps this reason beside its judgement, in the field `omission`, where it turns a PASS into MET (label.ts). Only
 * with the causes `stopped` and `skippedVariant` does it also enter the judgement, and so lead to a WARN.
 */
export type UnchallengedCause =
  /** The user has passed `--no-challenge`. */
  | { readonly cause: "declined" }
  /** The user has passed `--no-simulate` to a plan. */
  | { readonly cause: "unsimulated" }
  /** `--replication` repeats a single run. */
  | { readonly cause: "oneReplication" }
  /** The scenario is a witness, which repeats a single placement. */
  | { readonly cause: "witness" }
  /** The shards of a study have no challenge, although a variant needs one. */
  | { readonly cause: "notStored" }
  /** The command was interrupted. */
  | { readonly cause: "stopped" }
  /** A failure has random times, and the challenge needs fixed ones. */
  | { readonly cause: "randomTimes" }
  /** A comparison of layouts has tried each failure alone, although a file has several in one run. */
  | { readonly cause: "splitFailures" }
  /** `--failure` has left out the other failures. */
  | { readonly cause: "oneFailure"; readonly onlyFailure: string }
  /** The user's policy has thrown an error on another placement. */
  | { readonly cause: "policyError"; readonly policy: string; readonly error: string }
  /** A study with `--each-failure` has no challenge for this variant. */
  | { readonly cause: "skippedVariant"; readonly variant: number };

/** It is plain data. Whatever stores or prints one translates it with ../released-reasons.ts. */
export type Reason<Kind extends ReasonKind = ReasonKind> = {
  [Each in Kind]: {
    readonly kind: Each;
    /** The subject, such as `service/shop/web`, `etcd` or `cluster`, or the name of a failure or runbook. */
    readonly of: string;
    readonly failure?: string;
    /** In a comparison: the policy, variant or layout. */
    readonly candidate?: string;
  } & (Each extends keyof ReasonDetails ? ReasonDetails[Each] : unknown);
}[Kind];

/** Removes duplicates, and puts the highest rank first. Reasons of equal rank keep their order. */
export function ranked(reasons: readonly Reason[]): Reason[] {
  const distinct = new Map(reasons.map((reason) => [JSON.stringify(reason), reason]));
  const rankOf = (reason: Reason): number => RANKED_NAMES.indexOf(fullKindOf(reason));
  return [...distinct.values()].sort((a, b) => rankOf(a) - rankOf(b));
}

/** The kind together with what it is about, such as `runTooShort/data`. Code that groups alike reasons uses this. */
export function fullKindOf(reason: Reason): FullReasonKind {
  return "about" in reason ? (`${reason.kind}/${reason.about}` as FullReasonKind) : reason.kind;
}

const RANKED_NAMES = Object.entries(REASONS).flatMap(
  ([kind, { about }]) => about?.map((subject) => `${kind}/${subject}`) ?? kind,
);

export function missingChallenge(details: UnchallengedCause): Reason<"unchallenged"> {
  return { kind: "unchallenged", of: "cluster", ...details };
}

export function isOfPlan(reason: Reason): reason is Reason<PlanReasonKind> {
  return REASONS[reason.kind].ofPlan === true;
}
