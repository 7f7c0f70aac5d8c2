/** The members' ticks on the event list, and what may be left out of them: quiet-time.ts in a group on a TCP network. */
import { present } from "../base/assert.js";
import type { Micros } from "../base/units/time.js";
import type { RaftNode } from "../raft/node.js";
import type { MemberId } from "../raft/types.js";
import { BeatForecast, type BeatLines } from "./beat-forecast.js";
import type { EtcdClock } from "./events.js";
import type { Member } from "./member/member.js";
import type { Server } from "./member/server.js";
import { type EtcdModel, type HostId, type MemberNumber, raftId } from "./model.js";
import { passQuietTime, type QuietFollower, type QuietGroup } from "./quiet-time.js";
import type { Network } from "./tcp/types.js";

/** What is asked of the network beside its sockets. */
export interface BeatNetwork extends Network, BeatLines {
  isStale(kind: number, subject: number, detail: number): boolean;
}

interface Ticker {
  readonly member: Member;
  nextUs: Micros;
  /** When its tick was put on the list, as a count of such moments. */
  order: number;
  /** Of the ticks of a process that stands still one is kept, the others are dropped (time.Ticker). */
  isMissed: boolean;
}

export class MemberTicks implements QuietGroup {
  readonly tickUs: Micros;
  /** Rounds that were left out. */
  roundsPassed = 0;
  readonly #clock: EtcdClock;
  readonly #network: BeatNetwork;
  readonly #tickers: readonly Ticker[];
  readonly #forecast: BeatForecast;
  readonly #skips: boolean;
  #orders = 0;
  /** No process ticks earlier. */
  #firstTickUs = Number.POSITIVE_INFINITY;

  constructor(
    clock: EtcdClock,
    network: BeatNetwork,
    members: readonly Member[],
    model: Pick<EtcdModel, "members" | "heartbeatUs">,
    skips: boolean,
  ) {
    this.#clock = clock;
    this.#network = network;
    this.tickUs = model.heartbeatUs;
    this.#forecast = new BeatForecast(network, model);
    this.#skips = skips;
    this.#tickers = members.map((member) => ({ member, nextUs: 0, order: 0, isMissed: false }));
  }

  get nowUs(): Micros {
    return this.#clock.now;
  }

  /** A process' first tick is put on the list. */
  start(member: MemberNumber): void {
    this.#ticker(member).isMissed = false;
    this.#put(this.#ticker(member), this.nowUs + this.tickUs);
  }

  /** A tick has come: the process ticks now, unless it is of another process or was put off. */
  due(number: MemberNumber, incarnation: number): void {
    const ticker = this.#ticker(number);
    const { server } = ticker.member;
    if (server === undefined || ticker.member.incarnation !== incarnation || ticker.nextUs !== this.nowUs)
      return;
    if (ticker.member.inbox.paused) {
      ticker.isMissed = true;
      this.#put(ticker, this.nowUs + this.tickUs);
      return;
    }
    if (this.#skips && server.loop.node.role === "leader" && this.#passQuietTime(ticker)) return;
    this.#put(ticker, this.nowUs + this.tickUs);
    server.tick();
  }

  /** A process that a signal had stopped goes on. */
  resumed(member: MemberNumber): void {
    const ticker = this.#ticker(member);
    if (!ticker.isMissed) return;
    ticker.isMissed = false;
    ticker.member.server?.tick();
  }

  quietUntilUs(): Micros {
    return this.#clock.idleUntil(this.#isIgnored);
  }

  /**
   * Where the next event is the tick of a leader whose group is quiet: the time of the earliest event that is more than a tick
   * or what follows from one. Until then nothing can be seen of the group, and whoever runs it may leave it alone.
   */
  restsUntilUs(): Micros | undefined {
    const leader = this.#skips && this.#clock.nextTime >= this.#firstTickUs ? this.#leaderNext() : undefined;
    return leader === undefined ? undefined : this.#restUnder(leader);
  }

  #restUnder(leader: Ticker): Micros | undefined {
    const { nextTime } = this.#clock;
    const others = this.#tickers.filter((one) => one !== leader && one.member.server !== undefined);
    const { node } = serverOf(leader).loop;
    const isQuiet =
      others.every((one) => one.nextUs <= nextTime + this.tickUs) &&
      this.#canPass(leader, others) &&
      node.isIdleWith(others.map((one) => serverOf(one).loop.node));
    if (!isQuiet) return undefined;
    const otherUs = this.#clock.nextTimeExcept(this.#isIgnored);
    const most = Math.ceil((otherUs - nextTime) / this.tickUs);
    const rounds = this.roundsInTime(node.id, most);
    return rounds === most ? otherUs : nextTime + rounds * this.tickUs;
  }

  roundsInTime(leader: MemberId, most: number): number {
    const { incarnation, server } = this.#ticker(leader - 1).member;
    const { ticks } = present(server, "a leader has a process").loop;
    return this.#forecast.inTime(this.#hostOf(leader), { incarnation, tick: ticks }, most);
  }

  heartbeatDelayUs(leader: MemberId, follower: MemberId, tick: number): Micros {
    const { incarnation, server } = this.#ticker(leader - 1).member;
    const { ticks } = present(server, "a leader has a process").loop;
    const beat = { incarnation, tick: ticks + tick };
    return this.#network.beatDelayUs(this.#hostOf(leader), this.#hostOf(follower), beat);
  }

  readonly #isIgnored = (kind: number, subject: number, detail: number): boolean =>
    kind === this.#clock.kinds["member-tick"] || this.#network.isStale(kind, subject, detail);

  /** Who leads, and ticks at the time of the next event. */
  #leaderNext(): Ticker | undefined {
    const timeUs = this.#clock.nextTime;
    for (const ticker of this.#tickers)
      if (ticker.nextUs === timeUs && ticker.member.server?.loop.node.role === "leader") return ticker;
    return undefined;
  }

  #passQuietTime(leader: Ticker): boolean {
    if (this.quietUntilUs() <= this.nowUs + this.tickUs) return false;
    const others = this.#tickers.filter((one) => one !== leader && one.member.server !== undefined);
    if (!this.#canPass(leader, others)) return false;
    const { node } = serverOf(leader).loop;
    const rounds = passQuietTime(this, node, others.map(followerOf));
    if (rounds === 0) return false;
    this.roundsPassed += rounds;
    const { tickUs } = this;
    const lastUs = this.nowUs + (rounds - 1) * tickUs;
    for (const one of others) {
      const [from, to] = [leader.member.number, one.member.number];
      const answeredUs = lastUs + this.heartbeatDelayUs(node.id, raftId(to), rounds);
      const answer = { incarnation: leader.member.incarnation, tick: serverOf(leader).loop.ticks + rounds };
      const backUs = this.#network.beatDelayUs(one.member.model.host, leader.member.model.host, answer);
      serverOf(leader).peers.passedBeats(to, rounds, tickUs, lastUs, answeredUs);
      serverOf(one).peers.passedBeats(from, rounds, tickUs, answeredUs, answeredUs + backUs);
    }
    for (const ticker of [leader, ...others].sort((a, b) => a.order - b.order)) {
      const { server } = ticker.member;
      present(server, "it is up").passedTicks(rounds);
      this.#put(ticker, ticker.nextUs + rounds * tickUs);
    }
    return true;
  }

  /** What the transport has to say: streams stand with whoever is up, and whoever is not is not reached at all. */
  #canPass(leader: Ticker, others: readonly Ticker[]): boolean {
    if (this.#tickers.some(({ member }) => member.inbox.paused)) return false;
    const { peers, loop } = serverOf(leader);
    const from = leader.member.number;
    for (const { member } of this.#tickers) {
      const id = raftId(member.number);
      if (member.number === from || loop.node.progress(id) === undefined) continue;
      if (member.server === undefined && !(peers.isSilent(member.number) && isProbed(loop.node, id)))
        return false;
    }
    return others.every((one) => {
      const to = one.member.number;
      const back = serverOf(one).peers;
      const line = [leader.member.model.host, one.member.model.host] as const;
      // In rounds that are in time nothing takes longer than a tick.
      const spreadUs = Math.min(this.#network.slowestUs(...line), this.tickUs);
      return (
        peers.isClean(to) &&
        back.isClean(from) &&
        peers.canPassBeats(to, this.tickUs, 0) &&
        back.canPassBeats(from, this.tickUs, spreadUs)
      );
    });
  }

  #put(ticker: Ticker, atUs: Micros): void {
    ticker.nextUs = atUs;
    ticker.order = ++this.#orders;
    this.#firstTickUs = atUs;
    for (const { member, nextUs } of this.#tickers)
      if (member.server !== undefined && nextUs < this.#firstTickUs) this.#firstTickUs = nextUs;
    const { number, incarnation } = ticker.member;
    this.#clock.schedule(atUs, this.#clock.kinds["member-tick"], number, incarnation);
  }

  #hostOf(id: MemberId): HostId {
    return this.#ticker(id - 1).member.model.host;
  }

  #ticker(member: MemberNumber): Ticker {
    return present(this.#tickers[member], "a member of this group");
  }
}

function followerOf(ticker: Ticker): QuietFollower {
  return { node: serverOf(ticker).loop.node, nextTickUs: ticker.nextUs };
}

function serverOf({ member }: Ticker): Server {
  return present(member.server, "it is up");
}

/** The leader has given up sending it anything but heartbeats. */
function isProbed(leader: RaftNode, id: MemberId): boolean {
  const progress = leader.progress(id);
  return progress?.state === "probe";
}
