/**
 * Schedules the members' ticks, and implements idle fast-forward for a group on a TCP network. A connected
 * group is described in idle-fast-forward.ts, and a partitioned one in steady-partition.ts.
 */
import { present } from "../base/assert.ts";
import type { Micros } from "../base/units/time.ts";
import type { MemberId, Role } from "../raft/state.ts";
import type { EtcdClock } from "./events.ts";
import { HeartbeatForecast, type HeartbeatLinks } from "./heartbeat-forecast.ts";
import { fastForwardIdle, type IdleFollower, type IdleGroup, roundsBefore } from "./idle-fast-forward.ts";
import type { Member } from "./member/member.ts";
import type { Server } from "./member/server.ts";
import { dialTimeoutUs, type EtcdModel, type HostId, type MemberNumber, raftId } from "./model.ts";
import {
  isRefusedBy,
  type PartitionedLinks,
  SETTLING_US,
  type SteadyPartition,
  skipCampaigns,
  steadyPartitionOf,
} from "./steady-partition.ts";
import type { Network } from "./tcp/types.ts";

/** What fast-forward needs from the network in addition to sockets. */
export interface FastForwardNetwork extends Network, HeartbeatLinks, PartitionedLinks {
  readonly pathsDown: number;
  readonly changedUs: Micros;
  isStale(kind: number, subject: number, detail: number): boolean;
  isCutOff(kind: number, subject: number, hosts: readonly HostId[]): boolean;
  skipRetries(untilUs: Micros, dialTimeoutUs: Micros): void;
}

interface Ticker {
  readonly member: Member;
  nextUs: Micros;
  /**
   * A sequence number that records in which order the members' pending ticks were scheduled. Fast-forward
   * reschedules them in the same order.
   */
  order: number;
  /**
   * Whether a tick was missed while the process was paused. As with Go's time.Ticker, one missed tick is
   * delivered later and the rest are dropped.
   */
  isMissed: boolean;
}

export class MemberTicks implements IdleGroup {
  readonly tickUs: Micros;
  /** The number of heartbeat rounds that idle fast-forward has skipped. */
  roundsSkipped = 0;
  readonly #clock: EtcdClock;
  readonly #network: FastForwardNetwork;
  readonly #members: readonly Member[];
  readonly #hosts: readonly HostId[];
  readonly #tickers: readonly Ticker[];
  readonly #forecast: HeartbeatForecast;
  readonly #skips: boolean;
  readonly #skipsPartitions: boolean;
  readonly #dialTimeoutUs: Micros;
  #scheduledCount = 0;
  /** A lower bound on the time of the next tick of any running process. */
  #firstTickUs = Number.POSITIVE_INFINITY;

  constructor(
    clock: EtcdClock,
    network: FastForwardNetwork,
    members: readonly Member[],
    model: Pick<EtcdModel, "members" | "heartbeatUs" | "electionUs" | "skipsPartitions">,
    skips: boolean,
  ) {
    this.#clock = clock;
    this.#network = network;
    this.tickUs = model.heartbeatUs;
    this.#forecast = new HeartbeatForecast(network, model);
    this.#skips = skips;
    this.#skipsPartitions = model.skipsPartitions === true;
    this.#dialTimeoutUs = dialTimeoutUs(model);
    this.#members = members;
    this.#hosts = model.members.map(({ host }) => host);
    this.#tickers = members.map((member) => ({ member, nextUs: 0, order: 0, isMissed: false }));
  }

  get nowUs(): Micros {
    return this.#clock.now;
  }

  /** Schedules the first tick of a process. */
  start(member: MemberNumber): void {
    this.#ticker(member).isMissed = false;
    this.#scheduleTick(this.#ticker(member), this.nowUs + this.tickUs);
  }

  /**
   * Handles a tick event. The event is ignored if it belongs to an earlier process of the member, or if the
   * tick was rescheduled.
   */
  handleTick(number: MemberNumber, incarnation: number): void {
    const ticker = this.#ticker(number);
    const { server } = ticker.member;
    if (server === undefined || ticker.member.incarnation !== incarnation || ticker.nextUs !== this.nowUs)
      return;
    if (ticker.member.inbox.paused) {
      ticker.isMissed = true;
      this.#scheduleTick(ticker, this.nowUs + this.tickUs);
      return;
    }
    if (this.#skips && this.#beginsRounds(ticker) && this.#fastForward(ticker)) return;
    this.#scheduleTick(ticker, this.nowUs + this.tickUs);
    server.tick();
  }

  /** Delivers the missed tick, if any, when a paused process resumes. */
  resumed(member: MemberNumber): void {
    const ticker = this.#ticker(member);
    if (!ticker.isMissed) return;
    ticker.isMissed = false;
    ticker.member.server?.tick();
  }

  /**
   * If the next event is a tick and the group is idle, returns the time at which something else may happen.
   * The enclosing simulation need not advance the group before then. Returns undefined otherwise.
   */
  nextActivityUs(): Micros | undefined {
    const { nextTime } = this.#clock;
    if (!this.#skips || nextTime < this.#firstTickUs) return undefined;
    const first = this.#tickers.find((one) => one.nextUs === nextTime && this.#beginsRounds(one));
    if (first === undefined) return undefined;
    const partition = this.#steadyPartition(nextTime);
    const isIgnored = partition === undefined ? this.#isIgnored : this.#isIgnoredInPartition;
    if (first.member.role !== "leader")
      return partition === undefined ? undefined : this.#clock.nextTimeExcept(isIgnored);
    const followers =
      partition === undefined ? this.#followersIfConnected(first) : this.#tickersOf(partition.followers);
    const { node } = serverOf(first).loop;
    const isGroupIdle =
      followers?.every((one) => one.nextUs <= nextTime + this.tickUs && this.#hasIdleStreams(first, one)) ===
        true && node.isIdleWith(followers.map((one) => serverOf(one).loop.node));
    if (!isGroupIdle) return undefined;
    const otherUs = this.#clock.nextTimeExcept(isIgnored);
    const maxRounds = Math.ceil((otherUs - nextTime) / this.tickUs);
    const rounds = this.roundsOnTime(node.id, maxRounds);
    return rounds === maxRounds ? otherUs : nextTime + rounds * this.tickUs;
  }

  roundsOnTime(leader: MemberId, maxRounds: number): number {
    const { incarnation, server } = this.#ticker(leader - 1).member;
    const { ticks } = present(server, "the leader has no running process").loop;
    return this.#forecast.roundsOnTime(this.#hostOf(leader), { incarnation, tick: ticks }, maxRounds);
  }

  heartbeatDelayUs(leader: MemberId, follower: MemberId, tick: number): Micros {
    const { incarnation, server } = this.#ticker(leader - 1).member;
    const { ticks } = present(server, "the leader has no running process").loop;
    const heartbeatId = { incarnation, tick: ticks + tick };
    return this.#network.heartbeatDelayUs(this.#hostOf(leader), this.#hostOf(follower), heartbeatId);
  }

  readonly #isIgnored = (kind: number, subject: number, detail: number): boolean =>
    kind === this.#clock.kinds["member-tick"] || this.#network.isStale(kind, subject, detail);

  readonly #isIgnoredInPartition = (kind: number, subject: number, detail: number): boolean =>
    this.#isIgnored(kind, subject, detail) || this.#network.isCutOff(kind, subject, this.#hosts);

  /** Whether skipped rounds can begin at this member's tick. Without a leader, any pre-candidate's will do. */
  #beginsRounds({ member: { role } }: Ticker): boolean {
    return role === "leader" || (role === "pre-candidate" && !this.#hasMemberIn("leader"));
  }

  #hasMemberIn(role: Role): boolean {
    return this.#members.some((member) => member.role === role);
  }

  /** Skips as many rounds as possible, beginning with the current tick. Returns whether it skipped any. */
  #fastForward(first: Ticker): boolean {
    const rounds = this.#skipInPartition() || this.#skipWhileConnected(first);
    if (rounds === 0) return false;
    this.roundsSkipped += rounds;
    const running = this.#tickers.filter(({ member }) => member.server !== undefined);
    for (const ticker of running.sort((a, b) => a.order - b.order)) {
      serverOf(ticker).skipTicks(rounds);
      this.#scheduleTick(ticker, ticker.nextUs + rounds * this.tickUs);
    }
    return true;
  }

  #skipWhileConnected(first: Ticker): number {
    if (first.member.role !== "leader") return 0;
    const untilUs = this.#clock.idleUntil(this.#isIgnored);
    if (untilUs <= this.nowUs + this.tickUs) return 0;
    const followers = this.#followersIfConnected(first);
    return followers === undefined ? 0 : this.#skipHeartbeats(first, followers, untilUs);
  }

  #skipInPartition(): number {
    const { nowUs, tickUs } = this;
    if (this.#clock.until - this.#dialTimeoutUs <= nowUs + tickUs) return 0;
    const partition = this.#steadyPartition(nowUs);
    if (partition === undefined) return 0;
    const untilUs = this.#clock.idleUntil(this.#isIgnoredInPartition) - this.#dialTimeoutUs;
    const { leader, followers } = partition;
    const rounds =
      leader === undefined
        ? roundsBefore(untilUs - nowUs, tickUs)
        : this.#skipHeartbeats(this.#ticker(leader.number), this.#tickersOf(followers), untilUs);
    if (rounds <= 0) return 0;
    skipCampaigns(partition, rounds, tickUs);
    this.#network.skipRetries(nowUs + rounds * tickUs, this.#dialTimeoutUs);
    return rounds;
  }

  #steadyPartition(atUs: Micros): SteadyPartition | undefined {
    const network = this.#network;
    if (!this.#skipsPartitions || atUs < network.changedUs + SETTLING_US) return undefined;
    const isSplit = network.pathsDown > 0 || this.#hasMemberIn("pre-candidate");
    return isSplit ? steadyPartitionOf(this.#members, network) : undefined;
  }

  /** Skips the heartbeats before `untilUs` if the leader and its followers are idle, and returns the rounds. */
  #skipHeartbeats(leader: Ticker, followers: readonly Ticker[], untilUs: Micros): number {
    if (!followers.every((one) => this.#hasIdleStreams(leader, one))) return 0;
    const { node } = serverOf(leader).loop;
    const rounds = fastForwardIdle(this, node, followers.map(followerOf), untilUs);
    if (rounds === 0) return 0;
    const { tickUs } = this;
    const lastUs = this.nowUs + (rounds - 1) * tickUs;
    for (const one of followers) {
      const [from, to] = [leader.member.number, one.member.number];
      const respondedUs = lastUs + this.heartbeatDelayUs(node.id, raftId(to), rounds);
      const responseId = {
        incarnation: leader.member.incarnation,
        tick: serverOf(leader).loop.ticks + rounds,
      };
      const backUs = this.#network.heartbeatDelayUs(
        one.member.model.host,
        leader.member.model.host,
        responseId,
      );
      serverOf(leader).peers.recordSkippedHeartbeats(to, rounds, tickUs, lastUs, respondedUs);
      serverOf(one).peers.recordSkippedHeartbeats(from, rounds, tickUs, respondedUs, respondedUs + backUs);
    }
    return rounds;
  }

  /**
   * Returns all other running members, or undefined if a member is paused, or if a heartbeat to a member that is
   * down would change something.
   */
  #followersIfConnected(leader: Ticker): Ticker[] | undefined {
    for (const member of this.#members) {
      if (member.inbox.paused) return undefined;
      if (member.server === undefined && !isRefusedBy(leader.member, member, this.#network)) return undefined;
    }
    return this.#tickers.filter((one) => one !== leader && one.member.server !== undefined);
  }

  /** Whether the streams between the two are healthy, and allow heartbeats and responses to be skipped. */
  #hasIdleStreams(leader: Ticker, follower: Ticker): boolean {
    const [from, to] = [leader.member, follower.member];
    const [out, back] = [serverOf(leader).peers, serverOf(follower).peers];
    // Bound the jitter of the responses by one tick, because a round with a slower heartbeat is never skipped.
    const spreadUs = Math.min(this.#network.maxDelayUs(from.model.host, to.model.host), this.tickUs);
    return (
      out.isClean(to.number) &&
      back.isClean(from.number) &&
      out.canSkipHeartbeats(to.number, this.tickUs, 0) &&
      back.canSkipHeartbeats(from.number, this.tickUs, spreadUs)
    );
  }

  #scheduleTick(ticker: Ticker, atUs: Micros): void {
    ticker.nextUs = atUs;
    ticker.order = ++this.#scheduledCount;
    this.#firstTickUs = atUs;
    for (const { member, nextUs } of this.#tickers)
      if (member.server !== undefined && nextUs < this.#firstTickUs) this.#firstTickUs = nextUs;
    const { number, incarnation } = ticker.member;
    this.#clock.schedule(atUs, this.#clock.kinds["member-tick"], number, incarnation);
  }

  #hostOf(id: MemberId): HostId {
    return this.#ticker(id - 1).member.model.host;
  }

  #tickersOf(members: readonly Member[]): Ticker[] {
    return members.map(({ number }) => this.#ticker(number));
  }

  #ticker(member: MemberNumber): Ticker {
    return present(this.#tickers[member], "unknown member number");
  }
}

function followerOf(ticker: Ticker): IdleFollower {
  return { node: serverOf(ticker).loop.node, nextTickUs: ticker.nextUs };
}

function serverOf({ member }: Ticker): Server {
  return present(member.server, "the member has no running process");
}
