/** What a diagnosis consists of. It is data; root-text.ts and stage-text.ts put it into words. */

import type { BadState } from "../../base/metrics/bad-states.ts";
import type {
  BudgetLimit,
  CauseFacts,
  Eviction,
  PlacementCause,
  Recoveries,
  Shortage,
  StoreRecoveryStep,
} from "../../base/metrics/cause-facts.ts";
import type { Cause, CauseRow } from "../../base/metrics/causes.ts";
import type {
  CauseName,
  ConditionFacts,
  ConditionRow,
  DatabaseFacts,
  LaunchOutcome,
} from "../../base/metrics/conditions.ts";
import type { DamageFacts } from "../../base/metrics/damage-facts.ts";
import type { PodRejection } from "../../base/metrics/pod-rejection.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import type { Setting } from "../../base/metrics/settings.ts";
import type { CapacityHolder, Slowness } from "../../base/metrics/state-facts.ts";
import type { RolloutWait } from "../../base/metrics/wait-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Binding } from "./binding.ts";
import type { TimedStage } from "./stages.ts";

/** The tables of a run that a diagnosis reads. */
export type DiagnosedRun = Partial<
  Pick<
    Replication,
    "causes" | "conditions" | "failures" | "unfelt" | "facts" | "backends" | "clusters" | "runbooks"
  >
>;

export interface DiagnosedPeriod {
  readonly fromUs: Micros;
  readonly untilUs: Micros;
  /** True if the period was cut off at `untilUs`, by the end of the run or of a trial. */
  readonly ongoing: boolean;
}

export type RecoveryStep = StoreRecoveryStep | "forceNewCluster";

/** One link in the chain that explains a cause. */
export type Root =
  | PlacementCause
  | { readonly kind: "oneReplica"; readonly autoscaler: string | undefined }
  | { readonly kind: "lastPod" }
  | ({ readonly kind: "orderedWait" } & NonNullable<CauseFacts["orderedWait"]>)
  | { readonly kind: "neverReady"; readonly lastHealthyPod: NonNullable<CauseFacts["lastHealthyPod"]> }
  | { readonly kind: "evictedWhileCutOff" }
  | { readonly kind: "maxReplicas"; readonly autoscaler: string; readonly maxReplicas: number }
  | ({ readonly kind: "rejected"; readonly holder?: CapacityHolder } & Binding)
  | { readonly kind: "cordoned"; readonly nodes: number }
  | {
      readonly kind: "blockedDrain";
      readonly budgets: readonly BudgetLimit[];
      /** The nodes whose drains wait, as `node/NAME`. */
      readonly nodes: readonly string[];
    }
  | { readonly kind: "notAdmitted"; readonly rejection: PodRejection }
  | { readonly kind: "overQuota"; readonly quota: string | undefined }
  /** `write` is set if it rejects another write than the creation of a pod. */
  | {
      readonly kind: "webhook";
      readonly webhook: string;
      readonly blocksItself?: true;
      readonly write?: string;
    }
  /** `reason` is the autoscaler's own. */
  | {
      readonly kind: "noNewNode";
      readonly autoscaler: string;
      readonly reason: string;
      readonly groupToSplit?: string;
    }
  | { readonly kind: "noLeader" }
  | { readonly kind: "lostApiEndpoint"; readonly node: string }
  | { readonly kind: "noFailover"; readonly setting?: string }
  | { readonly kind: "blockedMirror" }
  | { readonly kind: "notRerouted"; readonly isRouted: boolean }
  /** `isLasting` is set if the users had not left when the run ended. */
  | { readonly kind: "usersCutOff"; readonly moveBy: CauseFacts["usersMoveBy"]; readonly isLasting: boolean }
  /** `isPlanned` is set if a runbook scales the cluster up. */
  | { readonly kind: "reducedCluster"; readonly cluster: string; readonly isPlanned: boolean }
  /** The application cannot fail over by itself. `isPlanned` is set if a runbook has the step. */
  | {
      readonly kind: "needsRunbook";
      readonly step: RecoveryStep;
      readonly isPlanned: boolean;
      /** Set if the outage outlasted the run: a runbook was still at work, none had reached the step, or it was refused. */
      readonly atEnd?: "working" | "notReached" | "refused";
    }
  /** The product documents no step that replaces what the store lacks. */
  | { readonly kind: "noProcedure"; readonly lacks: keyof Recoveries }
  | { readonly kind: "operatorLost"; readonly operator: string }
  | { readonly kind: "onePodService"; readonly service: string }
  | ({ readonly kind: "evicted" } & Exclude<Eviction, { by: "drain" }>)
  | StateRoot;

/** The links that explain bad states. Some explain failed requests as well. */
export type StateRoot =
  /** `isOwn` is set if the holder is the workload that suffers. */
  | ({ readonly kind: "shortage"; readonly isOwn: boolean } & Shortage)
  | ({ readonly kind: "overlappingJobs"; readonly jobs: number } & CapacityHolder)
  /** The nodes that an autoscaler requested for Pending pods. */
  | {
      readonly kind: "newNodes";
      readonly autoscaler: string;
      readonly pools: readonly string[];
      readonly outcome: LaunchOutcome;
      /** Set if the autoscaler waited for its `--max-node-provision-time` before it gave up on a pool. */
      readonly timedOut: boolean;
    }
  /** The Pending pod of a DaemonSet is meant for one node, so that further nodes do not help. */
  | { readonly kind: "daemonPod" }
  | { readonly kind: "notAttempted" }
  | { readonly kind: "zeroMaxUnavailable"; readonly value: string; readonly replicas: number }
  | { readonly kind: "lostPods"; readonly nodes: string }
  | { readonly kind: "brokenRevision" }
  | { readonly kind: "rolloutWait"; readonly waitsFor: RolloutWait["waitsFor"] }
  | ({ readonly kind: "slow" } & Slowness)
  | ({ readonly kind: "noRequest" | "twoAutoscalers"; readonly of: string } & NonNullable<
      ConditionFacts["scaling"]
    >)
  /** `of` is etcd, the controller manager or the scheduler. */
  | { readonly kind: "leaderless"; readonly of: string; readonly cause: CauseName }
  | ({ readonly kind: "databaseFull"; readonly cause: CauseName } & DatabaseFacts)
  | ({ readonly kind: "providerWait" } & NonNullable<ConditionFacts["provider"]>)
  | { readonly kind: "inFlightLimit" }
  | { readonly kind: "strictReconfigCheck" };

/** A setting whose change would alter the outcome. */
export interface BlamedField {
  /** The object that has the setting, or should have it. */
  readonly object: string;
  readonly setting: Setting;
}

/** Why a workload lacks pods, or why an operation waits. */
export interface ExplainedWait {
  /** The workload, Service or entry point to look at. */
  readonly object: string;
  /** Each link explains the one before it. The last is the root cause. */
  readonly chain: readonly Root[];
  /** It is undefined if the model knows of no setting that would make a difference. */
  readonly field: BlamedField | undefined;
}

/** Why requests failed. */
export interface Diagnosis extends ExplainedWait {
  readonly cause: CauseRow;
  /** Set if the store that the requests needed had damaged data then. */
  readonly damage?: {
    readonly of: string;
    readonly facts: DamageFacts;
    readonly earlierRestores?: EarlierRestores;
  };
}

/** The restores of other stores that a runbook made first. `waitedUs` is their part of the stage `decision`. */
export interface EarlierRestores {
  readonly runbook: string;
  readonly waitedUs: Micros;
}

/** Why something was in a bad state. If it has neither a cause nor a chain, the model does not know. */
export interface StateDiagnosis extends ExplainedWait {
  readonly row: BadState;
  /** What happened to the pods, if the state does not say so by itself. The chain then explains this. */
  readonly cause?: Cause | undefined;
  /** Whether the state is known to follow from the injected failures. */
  readonly isCaused: boolean;
  /** The failures to blame. It is empty if the run had several that the diagnosis cannot tell apart. */
  readonly failures: readonly string[];
  /** The state as it was in the run without failures, if that run has it too. */
  readonly withoutFailures: ConditionRow | undefined;
}

/** Why a Service went down, and what it then waited for. */
export interface OutageDiagnosis extends Diagnosis {
  /** In order. They add up to the length of the outage. */
  readonly stages: readonly TimedStage[];
  /** If the outage did not end: why requests were failing at the end. */
  readonly atEnd: Diagnosis | undefined;
}
