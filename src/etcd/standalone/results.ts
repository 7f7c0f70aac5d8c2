/**
 * The results of one run of an etcd study, as plain data that a worker can send and from which the tables are
 * built.
 */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { MetricValue } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import type { StudyAction } from "./model.ts";

/**
 * The reason for an election:
 * - "first": There was no earlier leader.
 * - "needed": The previous leader was down or without a quorum within two election timeouts before the
 *   campaign.
 * - "unnecessary": The previous leader was running and connected to a quorum.
 * - "transfer": A leadership transfer was requested.
 */
export type ElectionCause = "first" | "needed" | "unnecessary" | "transfer";

export interface ElectionRow {
  readonly atUs: Micros;
  readonly term: number;
  readonly leader: string;
  readonly centre: string;
  /** The previous leader, or null if there was none. */
  readonly before: string | null;
  readonly cause: ElectionCause;
  /** The number of campaigns since the previous election, including pre-vote rounds. */
  readonly campaigns: number;
  /**
   * How long the group had been without a working leader (one connected to a quorum) when this election
   * ended.
   */
  readonly leaderlessUs: Micros;
}

export interface OccurrenceRow {
  readonly event: string;
  readonly kind: StudyAction["kind"];
  /** The members or links that the event affected. */
  readonly target: string;
  readonly atUs: Micros;
  /** When the occurrence ended, or null if it did not end before the horizon. */
  readonly endedUs: Micros | null;
  /**
   * The time from the event until the group has a leader that is connected to a quorum. It is 0 if the leader
   * was not lost, and null if the run ended first.
   */
  readonly leaderUs: Micros | null;
  /**
   * The time from the event until any client completed a write that it had started after the event. It is
   * null if the run ended first.
   */
  readonly writeUs: Micros | null;
  /**
   * The time from the event until the operator's request, such as adding a member, succeeded. It is null if
   * the request never succeeded or the event involves none.
   */
  readonly doneUs: Micros | null;
  /** The error of the operator's last attempt, or "" if the request succeeded or there was none. */
  readonly refusal: string;
}

export type MemberState =
  | "down"
  | "starting"
  | "learner"
  | "follower"
  | "followerWithoutLeader"
  | "pre-candidate"
  | "candidate"
  | "leader"
  | "leaderWithoutQuorum";

export interface MemberChange {
  readonly atUs: Micros;
  /** The member's index in the variant's list of members. */
  readonly member: number;
  readonly state: MemberState;
  readonly term: number;
}

/** The periods that the outage metrics add up. */
export interface OutagePeriods {
  /** `client/NAME`, or `clients` for the periods in which no client completed a write. */
  readonly of: string;
  readonly periods: readonly (readonly [fromUs: Micros, toUs: Micros])[];
}

/** What the report's timeline shows of a run, besides its elections and occurrences. */
export interface EtcdHistory {
  /** In order of time. A member has no state before its process first starts. */
  readonly changes: readonly MemberChange[];
  readonly outages: readonly OutagePeriods[];
  /** The end of the run, or the time at which the history became too long to keep. */
  readonly untilUs: Micros;
}

export interface EtcdReplication {
  readonly cell: string;
  readonly replication: number;
  readonly metrics: readonly MetricValue[];
  readonly elections: readonly ElectionRow[];
  readonly occurrences: readonly OccurrenceRow[];
  /** The abnormal conditions, in order of their start. It is absent if there were none. */
  readonly conditions?: readonly ConditionRow[];
  readonly history: EtcdHistory;
  /** A hash of all role changes, process starts and exits, and finished operations, with their times. */
  readonly digest: string;
  /** The number of simulation events that were handled. */
  readonly steps: number;
}
