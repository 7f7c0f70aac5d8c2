/**
 * etcd's strict reconfiguration check, which rejects a membership change that would leave less than a quorum
 * of started or connected members (server/etcdserver/api/membership and server.go in 3.5).
 */
import type { Micros } from "../../base/units/time.ts";
import type { MemberNumber } from "../model.ts";
import type { PeerTransport } from "../peers/types.ts";

/** The voters according to the member that handles the request. */
export interface VoterCounts {
  /** The current number of voters. */
  readonly voters: number;
  /**
   * The number of voters that have started, which means that they have announced themselves through the log.
   */
  readonly started: number;
}

export function quorumOf(members: number): number {
  return Math.floor(members / 2) + 1;
}

/**
 * A voter may be added if the started voters still form a quorum afterwards, or if the group grows from one
 * member to two.
 */
export function isReadyToAddVoter({ voters, started }: VoterCounts): boolean {
  const members = voters + 1;
  return (started === 1 && members === 2) || started >= quorumOf(members);
}

/**
 * Whether the started voters still form a quorum after a voter is removed. `others` counts the voters that
 * remain.
 */
export function isReadyToRemoveVoter(others: VoterCounts): boolean {
  return others.started >= quorumOf(others.voters);
}

/**
 * Whether the started voters form a quorum after a learner is promoted. The learner itself counts as started.
 */
export function isReadyToPromote({ voters, started }: VoterCounts): boolean {
  return started + 1 >= quorumOf(voters + 1);
}

/**
 * Whether the connected voters still form a quorum after a member is added. `connected` counts the voters,
 * including this member, that have been connected for etcd's health interval (5 s). The new member counts as
 * disconnected. A single-member group may always grow.
 */
export function isConnectedAfterAdding(connected: number, voters: number): boolean {
  return voters === 1 || connected >= quorumOf(voters + 1);
}

/** Whether the remaining connected voters form a quorum after a connected voter is removed. */
export function isConnectedAfterRemoving(connected: number, voters: number): boolean {
  return connected - 1 >= 1 + Math.floor((voters - 1) / 2);
}

/** Whether the other member has been connected since before `sinceUs`. */
export function isConnectedSince(
  peers: Pick<PeerTransport, "activeSinceUs">,
  member: MemberNumber,
  sinceUs: Micros,
): boolean {
  const activeSinceUs = peers.activeSinceUs(member);
  return activeSinceUs !== undefined && activeSinceUs < sinceUs;
}
