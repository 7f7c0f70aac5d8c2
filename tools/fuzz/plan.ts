/**
 * A fuzz run as serialisable data: the cluster, the clients and the faults. A plan can be saved, replayed and
 * shrunk (shrink.ts). All remaining randomness derives from `seed`. Saved plans use these field names, so
 * they must not change.
 */

import type { Micros } from "../../src/base/units/time.ts";
import type { Variate } from "../../src/base/units/variate.ts";
import type { EtcdModel, HostId, MemberNumber } from "../../src/etcd/model.ts";
import type { MixedOperation } from "./clients/mixed-client.ts";

export interface FuzzPlan {
  /** Seeds the random streams of the network, the disks and the clients. */
  readonly seed: string;
  readonly model: EtcdModel;
  /** The host that sends administrative requests such as membership changes. */
  readonly adminHost: HostId;
  readonly clients: readonly ClientPlan[];
  /** In time order. */
  readonly faults: readonly Fault[];
  /**
   * The end of the fault phase. At this time the active faults are reverted and the members that are down are
   * restarted. The clients continue until the cluster has recovered and they have issued at least
   * `operationsLeast` operations.
   */
  readonly faultsEndUs: Micros;
  readonly operationsLeast: number;
  /** The maximum time after `faultsEndUs` that the cluster may take to recover. */
  readonly healingMostUs: Micros;
  /** The bug to inject, if any (injected-bugs.ts). */
  readonly plant?: BugName;
}

export const BUG_NAMES = [
  "read-without-index",
  "commit-without-majority",
  "lost-fsync",
  "double-vote",
  "wiped-member",
  "lease-not-extended",
  "key-outlives-lease",
  "watch-skips-after-snapshot",
] as const;

export type BugName = (typeof BUG_NAMES)[number];

interface ClientBase {
  readonly name: string;
  readonly host: HostId;
  /** The members that the client may contact. It starts with the first. */
  readonly targets: readonly MemberNumber[];
  readonly timeoutUs: Micros;
  readonly startUs: Micros;
}

export type ClientPlan =
  | (ClientBase & {
      readonly type: "mixed";
      readonly keys: readonly string[];
      readonly pauseUs: Variate;
      readonly leaseTtl: number;
      /** Relative weights of the operations. By default the client issues all kinds. */
      readonly weights?: Partial<Readonly<Record<MixedOperation, number>>>;
      /** The maximum number of operations. By default the client runs until it is stopped. */
      readonly operationsMost?: number;
    })
  | (ClientBase & {
      readonly type: "watcher";
      readonly progressNotify: boolean;
      readonly silenceUs?: Micros /** If undefined, the watcher never times out. */;
    })
  | (ClientBase & { readonly type: "lease-holder"; readonly ttl: number });

/** "leader" selects the leader at the time of the fault. If there is none, the fault is skipped. */
export type MemberSelector = MemberNumber | "leader";

interface FaultBase {
  readonly atUs: Micros;
}

interface TemporaryFault extends FaultBase {
  readonly forUs: Micros;
}

/**
 * A fault or an administrator's action. When a kill or power-off ends, the member is restarted unless it is
 * already running.
 */
export type Fault =
  | (TemporaryFault & { readonly type: "kill"; readonly member: MemberSelector })
  /**
   * Powers the members off. With `isMidWrite`, the fault waits up to a second for each member to have an
   * unsynced write.
   */
  | (TemporaryFault & {
      readonly type: "power-off";
      readonly members: readonly MemberSelector[];
      readonly isMidWrite: boolean;
    })
  /** Takes a link down in one direction. */
  | (TemporaryFault & { readonly type: "cut"; readonly from: HostId; readonly to: HostId })
  /** Partitions the member from the other members, or from all hosts if `fromClients` is set. */
  | (TemporaryFault & {
      readonly type: "isolate";
      readonly member: MemberSelector;
      readonly fromClients: boolean;
    })
  | (TemporaryFault & { readonly type: "isolate-centre"; readonly centre: string })
  /** Takes a link down and up repeatedly in both directions. */
  | (TemporaryFault & {
      readonly type: "flap";
      readonly between: readonly [HostId, HostId];
      readonly downUs: Micros;
      readonly upUs: Micros;
    })
  /** Degrades one direction of a link temporarily. */
  | (TemporaryFault & {
      readonly type: "line";
      readonly what: "loss" | "jitter" | "slow";
      readonly from: HostId;
      readonly to: HostId;
      readonly oneWayUs: Variate;
      readonly loss: number;
    })
  | (TemporaryFault & {
      readonly type: "slow-disk";
      readonly member: MemberSelector;
      readonly fsyncUs: Variate;
    })
  /**
   * Adds the member to the cluster, and starts its process `startAfterUs` after the add request has been
   * answered.
   */
  | (FaultBase & {
      readonly type: "add";
      readonly member: MemberNumber;
      readonly isLearner: boolean;
      readonly startAfterUs: Micros;
    })
  | (FaultBase & { readonly type: "promote"; readonly member: MemberNumber })
  | (FaultBase & { readonly type: "remove"; readonly member: MemberSelector })
  /** The member loses power and its disk. It is then removed and replaced by an empty member. */
  | (FaultBase & {
      readonly type: "lose-disk";
      readonly member: MemberSelector;
      readonly replacement: MemberNumber;
    })
  | (FaultBase & { readonly type: "move-leader"; readonly target: MemberNumber })
  | (FaultBase & { readonly type: "compact"; readonly keep: number })
  /** Sends a burst of puts to one member, possibly faster than it can apply them. */
  | (FaultBase & {
      readonly type: "burst";
      readonly host: HostId;
      readonly member: MemberNumber;
      readonly puts: number;
      readonly intervalUs: Micros;
    })
  /**
   * Sends large puts until etcd's storage quota is exceeded. After `forUs`, the space is freed and the
   * NOSPACE alarm is disarmed.
   */
  | (TemporaryFault & { readonly type: "fill" })
  /**
   * The member loses its disk and rejoins with its old ID. Generated only for the injected bug
   * "wiped-member".
   */
  | (TemporaryFault & { readonly type: "wipe"; readonly member: MemberNumber });

export type FaultType = Fault["type"];
