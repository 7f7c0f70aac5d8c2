/** Decides whether a group is steady enough for its commits to be computed (computed-commits.ts). */
import type { Micros } from "../base/units/time.ts";
import type { RaftNode } from "../raft/node.ts";
import type { Member } from "./member/member.ts";
import type { Server } from "./member/server.ts";
import type { HostId } from "./model.ts";
import type { TcpPath } from "./tcp/path.ts";

/**
 * The highest packet loss of a healthy link. A computed commit loses no packet, whereas such a link would delay about
 * one write in a thousand by a retransmission.
 */
const LOSS_MAX = 1e-4;

export interface Paths {
  path(from: HostId, to: HostId): TcpPath;
}

/** A leader, and the followers that have applied its whole log. */
export interface SteadyQuorum {
  readonly leader: Server;
  readonly followers: readonly Server[];
}

/**
 * Returns undefined unless each member either follows `head` over a healthy link and has nothing left to do, or is down
 * or cut off. Only an event from outside or a campaign can end that state.
 */
export function steadyQuorumOf(
  head: Member,
  members: readonly Member[],
  paths: Paths,
  tickUs: Micros,
): SteadyQuorum | undefined {
  const leader = head.server;
  if (leader?.hasNothingToDo !== true) return undefined;
  const followers: Server[] = [];
  const outsiders: Server[] = [];
  for (const { server, model } of members) {
    if (server === undefined || server === leader) continue;
    const [out, back] = [paths.path(head.model.host, model.host), paths.path(model.host, head.model.host)];
    if (!out.isUp || !back.isUp) outsiders.push(server);
    else if (isHealthy(out, back, tickUs) && isQuietFollower(server, leader)) followers.push(server);
    else return undefined;
  }
  if (!nodeOf(leader).isInStepWith(followers.map(nodeOf))) return undefined;
  // The logs lack the computed entries for a while, which must not make a member vote for an outsider.
  const hostOf = ({ member }: Server): HostId => (members[member] as Member).model.host;
  const cannotWin = (outsider: Server): boolean =>
    isBehind(nodeOf(outsider), nodeOf(leader)) ||
    [leader, ...followers].every((one) => !paths.path(hostOf(outsider), hostOf(one)).isUp);
  return outsiders.every(cannotWin) ? { leader, followers } : undefined;
}

/** Computed commits leave out TCP's congestion window, which adds whole round trips to a burst. */
function isHealthy(out: TcpPath, back: TcpPath, tickUs: Micros): boolean {
  return Math.max(out.loss, back.loss) <= LOSS_MAX && out.meanUs + back.meanUs < tickUs;
}

/** A proposal that the follower has forwarded must not be overtaken by a computed one. */
function isQuietFollower(follower: Server, leader: Server): boolean {
  return (
    follower.hasNothingToDo &&
    leader.peers.isClean(follower.member) &&
    follower.peers.isClean(leader.member) &&
    follower.peers.sendsOnlyHeartbeats(leader.member)
  );
}

/** Whether the member lacks the leader's last entry, which is committed. */
function isBehind({ log }: RaftNode, { log: { lastIndex }, term }: RaftNode): boolean {
  return log.lastIndex < lastIndex || log.termAt(log.lastIndex) < term;
}

function nodeOf(server: Server): RaftNode {
  return server.loop.node;
}
