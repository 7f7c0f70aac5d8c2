/** What replication needs to know of the members of a store. They are pods (members.ts) or centres (centre-members.ts). */
import type { Micros } from "../../base/units/time.ts";
import type { Heartbeats } from "./heartbeats.ts";
import type { Copy } from "./write-log.ts";

export interface Replica extends Copy {
  readonly cluster: number;
  votes: boolean;
  /** A random number that breaks ties. */
  readonly rank?: number;
  readonly holdsData: boolean;
  /** The time of the last write when it last followed the leader, or -1. */
  syncedUs: Micros;
  /** A runbook has stopped a `fenced` member, and has gone on without a `detached` one, which does not know that. */
  standing: "active" | "fenced" | "detached";
  /** Whether it must copy the whole store before it follows the leader again. */
  needsRebuild: boolean;
  /** Set from the restore of damaged data until it has copied the restored store. */
  awaitsCleanData?: boolean;
  /** Whether it has writes that the leader lacks. */
  hasDiverged?: boolean;
}

export interface Replicas<One extends Replica> {
  readonly all: readonly One[];
  /** Those whose processes run. */
  readonly started: readonly One[];
  /** Those of them that are neither fenced nor detached. */
  readonly running: readonly One[];
  /** Whether they are those of an external service or a volume. */
  readonly isPlaced?: boolean;
  readonly heartbeats: Heartbeats;
  readonly primary: { readonly quorum: number };
  /** The voters that a forced quorum has left out, and the way back for one that has caught up. */
  readonly outvoted?: ReadonlySet<One>;
  restoreVote?(member: One): void;
  reaches(a: One, b: One): boolean;
  /** Returns the centre in which the member last ran, or -1. */
  homeOf(member: One): number;
  isStandby(member: One): boolean;
  /** How far the member is behind while it follows the leader and confirms nothing. */
  lagOf(member: One): Micros;
  isOnNetwork(member: One): boolean;
  /** Whether a member that counts as down only lacks access, and has not lost its data. */
  keepsData?(member: One): boolean;
  /** Moves the replicas that `synchronousOn` names to the front. */
  synchronousFirst?(replicas: readonly One[]): readonly One[];
  /** Whether it is being shut down gracefully. */
  isLeaving?(member: One): boolean;
  /** Whether it can write to the store that keeps the lock of a primary. */
  reachesLock?(member: One): boolean;
}
