/**
 * The Raft side of idle fast-forward, which skips over periods in which nothing happens.
 *
 * A group is idle when every running follower has the leader's whole log and receives its heartbeats.
 * Simulating such a group tick by tick is expensive, yet ticks, heartbeats and their responses change only
 * counters. This file detects the idle state and advances those counters by any number of ticks
 * arithmetically. The result equals, field by field, what the ticks and messages would have produced (see
 * test/raft/idle.test.ts).
 *
 * For the ticks that it skips, the caller must guarantee that:
 * - each member ticks once per tick of the leader;
 * - the round trip of a heartbeat takes less than one tick;
 * - nothing else happens to any member;
 * - at the start and at the end, the leader is about to tick and no message is in flight.
 *
 * An outsider is a member that no leader reaches. Its ticks can be skipped too, if its campaigns change nothing.
 */
import { assert } from "../base/assert.ts";
import { isVoter } from "./configuration.ts";
import type { RaftCore } from "./core.ts";
import { isInLease } from "./election.ts";
import type { Progress } from "./progress.ts";
import { NONE } from "./state.ts";

/**
 * Returns true if the group is idle and will stay idle as long as only heartbeats are exchanged. `leader`
 * must be about to tick. `followers` are the running members, which must be connected to the leader in both
 * directions. No message from any other member may arrive.
 */
export function isIdle(leader: RaftCore, followers: readonly RaftCore[]): boolean {
  return (
    isLeaderIdle(leader) &&
    followers.every((one) => isCaughtUp(leader, one)) &&
    keepsQuorum(leader, followers)
  );
}

/**
 * Of the leader's next `count` ticks, returns the number (counted from 1) of the last one that sends
 * heartbeats. Returns 0 if none does.
 */
export function lastHeartbeatWithin(leader: RaftCore, count: number): number {
  return Math.max(0, count - ((leader.heartbeatElapsed + count) % leader.config.heartbeatTicks));
}

/** Advances the leader by `count` ticks in which `followers` respond to every heartbeat. */
export function skipTicksAsLeader(leader: RaftCore, followers: readonly RaftCore[], count: number): void {
  assert(Number.isSafeInteger(count) && count > 0, `cannot skip ${count} ticks`);
  assert(isIdle(leader, followers), `member ${leader.id} does not lead an idle group`);
  const { electionTicks, heartbeatTicks, checkQuorum } = leader.config;
  const lastHeartbeat = lastHeartbeatWithin(leader, count);
  leader.heartbeatElapsed = (leader.heartbeatElapsed + count) % heartbeatTicks;
  leader.electionElapsed = (leader.electionElapsed + count) % electionTicks;
  // The quorum check runs in the tick in which `electionElapsed` wraps to 0, before that tick's heartbeats.
  const lastCheck = checkQuorum ? count - leader.electionElapsed : 0;
  for (const progress of leader.progress) {
    if (lastCheck > 0) progress.recentActive = false;
    if (lastHeartbeat > 0 && lastHeartbeat >= lastCheck && includesMember(followers, progress))
      progress.recentActive = true;
  }
}

/**
 * Advances a follower's election timer by `count` skipped ticks. `ticksSinceHeartbeat` is how many of those
 * ticks come after the last heartbeat arrived, or undefined if no heartbeat arrived.
 */
export function skipTicksAsFollower(
  follower: RaftCore,
  count: number,
  ticksSinceHeartbeat: number | undefined,
): void {
  assert(
    follower.role === "follower" && follower.leader !== NONE,
    `member ${follower.id} is not following a leader`,
  );
  follower.electionElapsed = ticksSinceHeartbeat ?? follower.electionElapsed + count;
  assert(
    follower.electionElapsed < follower.config.electionTicks || !isVoter(follower.configuration, follower.id),
    `member ${follower.id} would have campaigned during the skipped ticks`,
  );
}

/**
 * Returns true if an outsider changes nothing but its election timer, as long as it exchanges messages only
 * with `neighbours`. Each of those must be such an outsider too, or a follower in an idle group.
 *
 * A voter must be a pre-candidate that too few members answer. A pre-vote round changes no term and keeps the
 * election timeout, so the rounds repeat exactly. Without PreVote, each campaign raises the term and samples a
 * new timeout, and must be simulated.
 */
export function staysOutside(core: RaftCore, neighbours: readonly RaftCore[]): boolean {
  if (!hasNoPendingWork(core)) return false;
  if (!isVoter(core.configuration, core.id)) return core.role === "follower";
  if (core.role !== "pre-candidate" || neighbours.some((one) => one.term > core.term)) return false;
  // Heartbeats renew the lease of a follower, so it ignores every request. A learner may be an outsider whose
  // lease is running out.
  const answering = [
    core,
    ...neighbours.filter((one) => !isInLease(one) || !isVoter(one.configuration, one.id)),
  ];
  const { progress } = core;
  return (
    core.quorumVote((i) => (includesMember(answering, progress[i] as Progress) ? "granted" : "none")) !==
    "won"
  );
}

/** Advances an outsider's election timer by `count` ticks, and returns the number of pre-vote rounds in them. */
export function skipTicksAsOutsider(core: RaftCore, count: number): number {
  core.electionElapsed += count;
  if (core.role !== "pre-candidate") return 0;
  const campaigns = Math.floor(core.electionElapsed / core.randomizedElectionTicks);
  core.electionElapsed %= core.randomizedElectionTicks;
  return campaigns;
}

/**
 * Whether the leader has no pending write, read, unapplied entry, configuration change or leadership
 * transfer.
 */
export function isLeaderIdle(leader: RaftCore): boolean {
  return (
    leader.role === "leader" &&
    leader.leadTransferee === NONE &&
    leader.reads.isEmpty &&
    !leader.configuration.autoLeave &&
    hasNoPendingWork(leader)
  );
}

function hasNoPendingWork(core: RaftCore): boolean {
  const { log, wal } = core;
  return wal.durableSequence === wal.writeSequence && core.deliveredIndex === log.commitIndex;
}

/**
 * Whether the follower is fully caught up, so that a heartbeat and its response carry no new information, and
 * heartbeats arrive often enough to prevent its election timeout.
 */
function isCaughtUp(leader: RaftCore, follower: RaftCore): boolean {
  const { electionTicks, heartbeatTicks } = leader.config;
  // A heartbeat arrives less than a tick after it is sent, which adds at most one tick between two arrivals.
  const ticksToFirst = heartbeatTicks - leader.heartbeatElapsed;
  return (
    hasWholeLog(leader, follower) &&
    follower.electionElapsed + ticksToFirst < follower.config.electionTicks &&
    heartbeatTicks + 1 < electionTicks &&
    electionTicks === follower.config.electionTicks
  );
}

/** Whether the follower has saved and acknowledged all of the leader's entries, and applied the committed ones. */
export function hasWholeLog(leader: RaftCore, follower: RaftCore): boolean {
  const progress = leader.progressOf(follower.id);
  return (
    follower.role === "follower" &&
    follower.term === leader.term &&
    follower.leader === leader.id &&
    hasNoPendingWork(follower) &&
    progress?.state === "replicate" &&
    progress.matchIndex === leader.log.lastIndex &&
    progress.inflights.count === 0 &&
    follower.log.commitIndex === leader.log.commitIndex
  );
}

/**
 * Returns true if all of the leader's future quorum checks will pass. The members that have already responded
 * must form a majority for the next check, and `followers` must form one for the later checks.
 */
function keepsQuorum(leader: RaftCore, followers: readonly RaftCore[]): boolean {
  if (!leader.config.checkQuorum) return true;
  const { progress } = leader;
  const isWon = (isActive: (one: Progress) => boolean) =>
    leader.quorumVote((i) => {
      const one = progress[i] as Progress;
      return one.id === leader.id || isActive(one) ? "granted" : "refused";
    }) === "won";
  return isWon((one) => one.recentActive) && isWon((one) => includesMember(followers, one));
}

function includesMember(cores: readonly RaftCore[], progress: Progress): boolean {
  for (const core of cores) if (core.id === progress.id) return true;
  return false;
}
