/** The shape of an entry in the table of failure kinds (failure-kinds.ts). */
import type { FailureParameters, FaultInjector } from "./fault-injector.ts";
import type { FailureScope, FailureTarget } from "./targets.ts";

export interface FailureKind {
  /**
   * The scopes (kinds of target, such as `node` or `link`) that a scenario may use with this kind of failure.
   */
  readonly scopes: readonly FailureScope[];
  /** The group of settings that this kind requires. Settings of other groups are validation errors. */
  readonly parameters?: keyof FailureParameters;
  /** Called once for each target when the failure begins. */
  inject(faults: FaultInjector, target: FailureTarget, parameters: FailureParameters): void;
  /** Called once for each target when the failure ends. */
  repair(faults: FaultInjector, target: FailureTarget, parameters: FailureParameters): void;
  readonly traits: readonly FailureTrait[];
  /** The state of an affected node or link in a few words, for timelines. */
  readonly label: string;
  /** A clause in the past tense, for summaries: "node a lost its power". */
  summary(subject: FailureSubject): string;
  /** Full sentences for the manual. */
  readonly description: string;
  /**
   * The label of the button that injects this kind of failure on the web page. If it is undefined, the page
   * has no such button.
   */
  readonly button?: string;
}

/**
 * The effects that a kind of failure has until it is repaired. The results use them to avoid naming a failure
 * as the cause of something that it cannot cause.
 */
export type FailureTrait =
  /** Affected nodes run nothing. */
  | "stopsNodes"
  /** Users cannot reach the pods on affected nodes. Without this trait, the pods serve until the cluster removes them. */
  | "disruptsPods"
  /** Control plane processes do not run, whether they are targets themselves or part of an affected centre. */
  | "stopsProcesses"
  /** An affected controller manager or scheduler cannot hold its leader election lease. */
  | "stopsLeaders"
  /** Stopped processes keep their memory, and act on stale state after the repair. */
  | "pausesProcesses"
  /** Messages between running components are held up until the repair. */
  | "partitionsNetwork"
  /** Packets are delayed or lost. On a centre or site, only the network is affected, so no pod and no leader is lost. */
  | "degradesNetwork"
  /** Only the provider's API fails, and nothing in the affected centres. */
  | "stopsProvider"
  /** The data of a store is wrong on every replica. Nothing stops, and only a restore ends the failure's effect. */
  | "damagesData"
  | "slowsDisks"
  | "skewsClocks"
  /** Its nodes become NotReady, although their pods keep running. */
  | "marksNotReady"
  | "expiresCertificates"
  /** The pods of its nodes end or are deleted without a manual action, so that a StatefulSet replaces them too. */
  | "removesPods"
  /**
   * On a node, rack, centre or site, this kind of failure has the same effect as `power`, and the results
   * report it as a power loss.
   */
  | "isPowerLossOnMachines"
  /** An operator does this on purpose, so the nodes are not shown as failed and no repair is expected. */
  | "isMaintenance";

/** The targets of a failure, as the subject of a sentence. */
export interface FailureSubject {
  /** For example "nodes a and b". */
  readonly text: string;
  readonly isPlural: boolean;
  /** The kind of each target. */
  readonly kinds: readonly (FailureTarget["kind"] | "controlPlane")[];
  /** For `slow`, if it is known and the same for all targets. */
  readonly slow?: FailureParameters["slow"];
}
