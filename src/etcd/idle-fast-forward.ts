/**
 * Idle fast-forward for a Raft group.
 *
 * A healthy group of five exchanges 80 heartbeats and responses per second, or 2.5 billion per year, and none
 * of them changes anything important. A simulation of several years would spend nearly all its events on
 * them. They cannot simply be dropped, because the tick counters at the time of a failure decide which member
 * campaigns first.
 *
 * While only ticks, heartbeats and responses occur, the state at any later tick of the leader can be computed
 * directly. The counters follow by arithmetic, and the time since each follower last heard from the leader
 * follows from the delay of one heartbeat, which is a function of the tick number. A round is one tick of
 * every member.
 *
 * To use this, a host calls {@link fastForwardIdle} in the leader's tick handler, before it ticks the node,
 * and passes all other running members. If rounds were skipped, the host adds that number to each member's
 * tick count, postpones each member's next tick (including the leader's current one) by as many ticks, and
 * returns without ticking. It must reschedule the ticks in the order in which they were last scheduled,
 * because simultaneous events run in that order. It must also invalidate the old tick events, for example
 * with a generation number.
 *
 * The host must guarantee the following:
 * 1. Before `idleUntilUs`, nothing affects or inspects the members except their own ticks, heartbeats and
 *    responses. If everything else is an event (messages in flight, disk writes, client timers),
 *    `Simulation.idleUntil` gives this time when it ignores exactly this group's ticks. The host must
 *    separately account for other work in its tick handler, such as a check on every nth tick.
 * 2. In the rounds that `roundsOnTime` counts, no heartbeat or response is lost or arrives as late as the
 *    next tick.
 * 3. The delays and losses of heartbeats and responses depend only on the sender, the receiver, the leader's
 *    incarnation and its tick number. They consume no numbers from a sequential random stream.
 * 4. A tick runs before a message that arrives at the same instant. This holds if each tick schedules the
 *    next one and messages take less than a tick.
 * 5. Heartbeats and responses affect only the Raft nodes. The host itself must update any other state that
 *    they would change, such as the time at which a kernel last heard from its peer.
 * 6. A heartbeat to a member that is down changes nothing. If the transport reports such a member as
 *    unreachable, it must already have done so.
 *
 * It is always safe to call {@link fastForwardIdle}, because it skips nothing unless the group is certainly
 * idle.
 */

import type { Micros } from "../base/units/time.ts";
import type { RaftNode } from "../raft/node.ts";
import type { MemberId } from "../raft/state.ts";

/** The minimum number of heartbeat rounds to skip. Skipping fewer costs more than simulating them. */
const ROUNDS_MIN = 2;

/** A running member other than the leader. */
export interface IdleFollower {
  readonly node: RaftNode;
  /** The time of its next scheduled tick. */
  readonly nextTickUs: Micros;
}

/** The state of a group at a tick of its leader that has not been handled yet. */
export interface IdleGroup {
  readonly nowUs: Micros;
  /** The tick interval, which must be the same for all members. */
  readonly tickUs: Micros;
  /**
   * Returns how many consecutive heartbeat rounds from now, up to `maxRounds`, are on time. A round is on
   * time if each heartbeat and its response together take less than one tick, whichever members are running.
   */
  roundsOnTime(leader: MemberId, maxRounds: number): number;
  /**
   * Returns the time from the leader's `tick`th tick from now (1 is the current one) until `follower` has
   * processed that tick's heartbeat.
   */
  heartbeatDelayUs(leader: MemberId, follower: MemberId, tick: number): Micros;
}

/**
 * Skips as many heartbeat rounds (one tick of every member) as are certain to be idle, and returns their
 * number. If it returns 0, the caller handles the leader's tick as usual. Before `idleUntilUs`, only ticks,
 * heartbeats and their responses may happen in the group (guarantee 1 in the file header).
 */
export function fastForwardIdle(
  group: IdleGroup,
  leader: RaftNode,
  followers: readonly IdleFollower[],
  idleUntilUs: Micros,
): number {
  const { nowUs, tickUs } = group;
  const maxRounds = roundsBefore(idleUntilUs - nowUs, tickUs);
  if (maxRounds < ROUNDS_MIN) return 0;
  const rounds = group.roundsOnTime(leader.id, maxRounds);
  if (rounds < ROUNDS_MIN) return 0;
  // Do not skip if a follower's next tick is more than one interval away, as can happen in a newly started
  // process.
  if (!followers.every((one) => one.nextTickUs <= nowUs + tickUs)) return 0;
  const nodes = followers.map((one) => one.node);
  if (!leader.isIdleWith(nodes)) return 0;
  const heartbeat = leader.lastHeartbeatWithin(rounds);
  leader.skipTicksAsLeader(nodes, rounds);
  for (const { node, nextTickUs } of followers) {
    const lastTickUs = nextTickUs + (rounds - 1) * tickUs;
    if (heartbeat === 0) node.skipTicksAsFollower(rounds, undefined);
    else {
      const receivedUs =
        nowUs + (heartbeat - 1) * tickUs + group.heartbeatDelayUs(leader.id, node.id, heartbeat);
      node.skipTicksAsFollower(rounds, ticksAfter(receivedUs, lastTickUs, tickUs));
    }
  }
  return rounds;
}

/**
 * Returns how many heartbeat rounds can be skipped so that the leader's next tick still comes strictly before
 * the end of `spanUs`. At the end of that span, another event may read the group's state.
 */
export function roundsBefore(spanUs: Micros, tickUs: Micros): number {
  return Math.ceil(spanUs / tickUs) - 1;
}

/**
 * Counts a follower's ticks after it received a heartbeat at `receivedUs`, up to and including `lastTickUs`.
 * A tick at exactly `receivedUs` runs before the heartbeat is received, so it is not counted.
 */
function ticksAfter(receivedUs: Micros, lastTickUs: Micros, tickUs: Micros): number {
  return Math.max(0, Math.ceil((lastTickUs - receivedUs) / tickUs));
}
