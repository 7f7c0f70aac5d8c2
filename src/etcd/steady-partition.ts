/**
 * Idle fast-forward for a group that is partitioned or has no quorum.
 *
 * Such a group is never idle in the sense of idle-fast-forward.ts. Members without a leader keep asking for
 * pre-votes, and every dial across the partition times out and is repeated. That costs about 180 events per
 * second, although the group can reach a steady state that only a change from outside can end:
 *
 * - Any two members are either connected by healthy streams, or separated so that no message gets through.
 * - The leader, if there is one, is idle with the followers that it is connected to.
 * - Every other member is an outsider, whose pre-vote rounds cannot succeed (raft/idle.ts).
 *
 * Everything that repeats in this state has a fixed period, so it can be postponed by whole periods and keeps
 * its phase: the ticks, the outsiders' campaigns, the dials and the link heartbeats. TCP's retransmission and
 * keep-alive timers do not repeat, and they fire as usual. The last dial timeout before anything else happens
 * is simulated in full, so a partition that heals finds the same dials in progress as without fast-forward.
 *
 * The result is not exact. Skipped packets use no random numbers, so later packets get other delays from the
 * same distribution. A stalled stream gets the bytes of the skipped messages, but not the messages themselves.
 */
import { present } from "../base/assert.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { membersOf } from "../raft/configuration.ts";
import type { RaftNode } from "../raft/node.ts";
import type { Member } from "./member/member.ts";
import { MESSAGE_BYTES } from "./member/message-bytes.ts";
import type { Server } from "./member/server.ts";
import { type HostId, raftId } from "./model.ts";

/**
 * A partition is simulated in full for this long after a link or a process has changed. By then every stream
 * across it has stalled, even one that could still deliver in one direction.
 */
export const SETTLING_US: Micros = 60 * SECOND;

/** What this file needs to know about the network. */
export interface PartitionedLinks {
  isReachable(from: HostId, to: HostId): boolean;
  acceptsDials(from: HostId, to: HostId): boolean;
}

/** The running members of a group in a steady partition. */
export interface SteadyPartition {
  readonly leader: Member | undefined;
  readonly followers: readonly Member[];
  readonly outsiders: readonly Member[];
}

/**
 * Returns the members by their part in a steady partition, or undefined if the group is not in one. The caller
 * must also check that no message is in flight, and that the leader is idle with its followers.
 */
export function steadyPartitionOf(
  members: readonly Member[],
  links: PartitionedLinks,
): SteadyPartition | undefined {
  if (members.some(({ inbox }) => inbox.paused)) return undefined;
  const running = members.filter(({ server }) => server !== undefined);
  const areLinksSteady = running.every((from) =>
    members.every((to) => from === to || areConnected(from, to) || sendsInVain(from, to, links)),
  );
  if (!areLinksSteady) return undefined;
  const neighboursOf = (member: Member) => running.filter((one) => areConnected(member, one));
  const leader = running.find(({ role }) => role === "leader");
  const followers = leader === undefined ? [] : neighboursOf(leader);
  const outsiders = running.filter((one) => one !== leader && !followers.includes(one));
  const isSteady = outsiders.every((one) => nodeOf(one).staysOutside(neighboursOf(one).map(nodeOf)));
  return isSteady ? { leader, followers, outsiders } : undefined;
}

/** Advances the outsiders by `rounds` ticks, and fills the stalled streams with what would have been sent. */
export function skipCampaigns(
  { followers, outsiders }: SteadyPartition,
  rounds: number,
  tickUs: Micros,
): void {
  for (const member of [...followers, ...outsiders]) {
    const node = nodeOf(member);
    const campaigns = outsiders.includes(member) ? node.skipTicksAsOutsider(rounds) : 0;
    for (const id of membersOf(node.configuration)) {
      const preVotes = node.voters.includes(id) ? campaigns : 0;
      serverOf(member).peers.recordSkippedWhileStalled(id - 1, preVotes, MESSAGE_BYTES, rounds * tickUs);
    }
  }
}

function areConnected(one: Member, other: Member): boolean {
  return one.server?.peers.isClean(other.number) === true && other.server?.peers.isClean(one.number) === true;
}

/** Whether no message gets from one member to the other, and further attempts leave the sender as it is. */
function sendsInVain(from: Member, to: Member, links: PartitionedLinks): boolean {
  if (!isPeer(from, to) || !isCut(from, to, links)) return isRefusedBy(from, to, links);
  // Heartbeats come faster than dials time out, so a leader's pipeline ends up full. Any other member's ends up
  // empty, once it has dropped what it queued as a leader.
  const backlog = serverOf(from).peers.backlogTo(to.number);
  return sendsNoEntries(from, to) && backlog === (from.role === "leader" ? "full" : "none");
}

/**
 * Whether each message from one member to the other, if there are any, ends in a refused dial. That leaves no
 * trace, whereas a dial across a partition keeps one of the pipeline's workers busy until it times out.
 */
export function isRefusedBy(from: Member, to: Member, links: PartitionedLinks): boolean {
  if (!isPeer(from, to)) return true;
  if (isCut(from, to, links) || links.acceptsDials(from.model.host, to.model.host)) return false;
  return sendsNoEntries(from, to) && serverOf(from).peers.isSilent(to.number);
}

function isPeer(from: Member, to: Member): boolean {
  return membersOf(nodeOf(from).configuration).includes(raftId(to.number));
}

function isCut({ model: one }: Member, { model: other }: Member, links: PartitionedLinks): boolean {
  return !links.isReachable(one.host, other.host) || !links.isReachable(other.host, one.host);
}

/** A leader sends only heartbeats to a member that it is probing, until that member responds. */
function sendsNoEntries(from: Member, to: Member): boolean {
  return from.role !== "leader" || nodeOf(from).progress(raftId(to.number))?.state === "probe";
}

function nodeOf(member: Member): RaftNode {
  return serverOf(member).loop.node;
}

function serverOf({ server }: Member): Server {
  return present(server, "the member has no running process");
}
