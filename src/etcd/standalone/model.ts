/**
 * The definition of an etcd study as plain data. A study compares one or more variants, such as different
 * layouts or timers. Each variant is a group of members with its clients and events. Times are whole µs from
 * the start of the run.
 */

import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { EtcdModel, HostId, MaintenanceCommand, MemberNumber } from "../model.ts";

export interface EtcdStudyModel {
  readonly name: string;
  /** The question that the study's author wrote down, or "" if there is none. */
  readonly question: string;
  readonly seed: string;
  /** The number of runs of each variant. */
  readonly replications: number;
  /** The parameters that the study varies, in order. If there are none, the study has a single variant. */
  readonly axes: readonly StudyAxis[];
  /** The variants, which are the Cartesian product of the axes with the last axis varying fastest. */
  readonly cells: readonly EtcdVariant[];
  /** The metrics by which the variants are ranked, the primary one first. */
  readonly declaredMetrics?: readonly MetricRef[];
  /** The name of the axis whose values are ranked instead of the variants. */
  readonly rankBy?: string;
}

export interface StudyAxis {
  readonly name: string;
  /** The labels of the axis's values, in order. */
  readonly labels: readonly string[];
}

export interface EtcdVariant {
  /** A unique name made from the variant's values, or "base" if nothing is varied. */
  readonly name: string;
  /** The label of the variant's value on each axis. */
  readonly labels: readonly string[];
  /** The initial period that is excluded from the results. */
  readonly warmUpUs: Micros;
  readonly horizonUs: Micros;
  /** A gap between a client's successes counts as an outage if it is longer than this. */
  readonly outageGapUs: Micros;
  /**
   * The etcd group and its network. Its list of hosts has one host per member, in member order, then one per
   * client, and finally the human operator's host.
   */
  readonly etcd: EtcdModel;
  readonly clients: readonly ClientPlan[];
  readonly events: readonly EventPlan[];
  /**
   * The host from which the simulated human operator sends requests. It can reach every member regardless of
   * partitions.
   */
  readonly operatorHost: HostId;
  /** Set if the study concerns the size of the database, so that its metrics are reported even without an alarm. */
  readonly measuresSize?: true;
}

export interface ClientPlan {
  readonly name: string;
  readonly host: HostId;
  readonly op: "put" | "lin" | "ser";
  /** The key to read or write. Each writer uses its own name as the key, and a reader uses a writer's key. */
  readonly key: string;
  /**
   * The members that the client sends requests to. It starts with the first and moves to the next after a
   * failed request.
   */
  readonly targets: readonly MemberNumber[];
  /**
   * A "sequential" client pauses after each response. An "openLoop" client starts operations at intervals
   * without waiting.
   */
  readonly pace:
    | { readonly kind: "sequential"; readonly pauseUs: Variate; readonly retryPauseUs: Micros }
    | { readonly kind: "openLoop"; readonly everyUs: Variate };
  readonly timeoutUs: Micros;
  /** The simulated size of a value, if it is larger than the length of its text. */
  readonly valueBytes: number | undefined;
}

/** The target of an event. Scopes that refer to the leader are resolved when the event occurs. */
export type StudyScope =
  | { readonly kind: "members"; readonly members: readonly MemberNumber[] }
  /** The members of a centre and, for network faults, also its clients. */
  | { readonly kind: "centre"; readonly centre: string }
  /** The current leader. If there is none, the event waits for one. */
  | { readonly kind: "leader" }
  /** The centre of the current leader. */
  | { readonly kind: "leaderCentre" };

/** One direction of the network between two hosts. */
export type StudyLink = readonly [from: HostId, to: HostId];

export type StudyAction =
  /** Kills the processes like kill -9. They restart when the event ends. */
  | { readonly kind: "crash"; readonly scope: StudyScope }
  /**
   * Cuts the power, which loses unsynced writes. Power returns and the processes restart when the event ends.
   */
  | { readonly kind: "power"; readonly scope: StudyScope }
  /** Blocks the target's outgoing traffic ("out"), its incoming traffic ("in"), or both. */
  | { readonly kind: "isolate"; readonly scope: StudyScope; readonly direction: "both" | "in" | "out" }
  | { readonly kind: "linkDown"; readonly links: readonly StudyLink[] }
  /** Changes the delay or loss of links. An undefined value is left unchanged. */
  | {
      readonly kind: "slowLink";
      readonly links: readonly StudyLink[];
      readonly oneWayUs: Variate | undefined;
      readonly loss: number | undefined;
      /** Multiplies each link's own delay. It is never given together with `oneWayUs`. */
      readonly latencyFactor?: number;
    }
  | { readonly kind: "slowDisk"; readonly scope: StudyScope; readonly fsyncUs: Variate }
  | { readonly kind: "start"; readonly scope: StudyScope }
  | { readonly kind: "moveLeader"; readonly member: MemberNumber }
  | { readonly kind: "addMember"; readonly member: MemberNumber; readonly isLearner: boolean }
  | { readonly kind: "promote"; readonly member: MemberNumber }
  | { readonly kind: "removeMember"; readonly member: MemberNumber }
  | { readonly kind: "forceNewCluster"; readonly member: MemberNumber }
  | { readonly kind: "backup"; readonly member: MemberNumber }
  | Exclude<MaintenanceCommand, { readonly kind: "defragment" }>
  /** Defragments the members of the scope at the same time or, without a scope, all members in turn. */
  | { readonly kind: "defragment"; readonly scope: StudyScope | undefined }
  /**
   * Creates a new group of these members from a backup. `from` is the index of the backup event, whose latest
   * backup is used.
   */
  | { readonly kind: "restore"; readonly members: readonly MemberNumber[]; readonly from: number };

export type StudyOccurrence =
  | { readonly kind: "at"; readonly timesUs: readonly Micros[] }
  /** Repeats at a fixed interval until the horizon, or `count` times. */
  | {
      readonly kind: "every";
      readonly startUs: Micros;
      readonly everyUs: Micros;
      readonly count: number | undefined;
    }
  /**
   * The event occurs after a random time to failure. That time is measured first from `notBeforeUs`, and then
   * from the end of the previous occurrence.
   */
  | { readonly kind: "random"; readonly timeToFailureUs: Variate; readonly notBeforeUs: Micros }
  /** The event occurs `delayUs` after each occurrence of another event, whose index is `event`. */
  | { readonly kind: "after"; readonly event: number; readonly delayUs: Variate };

export interface EventPlan {
  /** The event's name, which is unique within the variant. */
  readonly name: string;
  readonly action: StudyAction;
  readonly occurrence: StudyOccurrence;
  /** Each occurrence is delayed by a uniformly distributed time of up to this long. */
  readonly spreadUs: Micros;
  /** The duration of each occurrence. Undefined means that it never ends. A defragmentation takes this long for each member. */
  readonly endAfterUs: Variate | undefined;
}
