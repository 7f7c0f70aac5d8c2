/**
 * Drives a simulated etcd cluster in the same way as the measuring program drove the real one. The members
 * start together, and successive trials then reuse the same processes, connections and disks. Times are in
 * milliseconds unless a name says otherwise.
 */

import { MILLISECOND, type Micros } from "../../../src/base/units/time.ts";
import { type CounterBasedStream, RandomStreams } from "../../../src/engine/random.ts";
import type { CallResult, ClientHost } from "../../../src/etcd/clients/client.ts";
import {
  type ClientRecord,
  type RecordSink,
  type Target,
  targetOf,
} from "../../../src/etcd/clients/client-record.ts";
import type { EtcdObserver, StartOptions } from "../../../src/etcd/group-types.ts";
import type { EtcdModel, MemberNumber } from "../../../src/etcd/model.ts";
import type { Request } from "../../../src/etcd/requests.ts";
import { EtcdSimulation } from "../../../src/etcd/simulation.ts";
import { clientHostOf, modelOf, pathOf, type Setup, toUs } from "./setup.ts";

/**
 * An election event, as a member would log it. "stepped down" means that a leader became a follower.
 * "elected" and "lost" mean that the member learned of a leader or lost its leader.
 */
export interface LogLine {
  readonly us: Micros;
  readonly member: MemberNumber;
  readonly what: "pre-candidate" | "candidate" | "leader" | "stepped down" | "elected" | "lost";
  /** The new leader, in an "elected" line. */
  readonly leader: MemberNumber | undefined;
  readonly term: number;
}

/** The polling interval of the measuring program. */
const POLL_MS = 10;
/** The default timeout of `waitFor`. */
const WAIT_TIMEOUT_MS = 120_000;
const CALL_TIMEOUT_US = 2000 * MILLISECOND;

export class Harness {
  readonly world: EtcdSimulation;
  readonly model: EtcdModel;
  readonly setup: Setup;
  /** The election events since the caller last cleared this log. */
  log: LogLine[] = [];
  readonly #random: CounterBasedStream;
  readonly #clients = new Map<string, ClientHost>();
  #sampleCount = 0;

  constructor(setup: Setup, seed: string, observer: Pick<EtcdObserver, "sent"> = {}) {
    this.setup = setup;
    this.model = modelOf(setup);
    this.world = new EtcdSimulation(this.model, seed, {
      role: (member, role, before, term) => {
        if (role === "follower" && before !== "leader") return;
        this.#addLine(member, role === "follower" ? "stepped down" : role, undefined, term);
      },
      ...observer,
      leader: (member, leader, term) =>
        this.#addLine(member, leader === undefined ? "lost" : "elected", leader, term),
    });
    this.#random = new RandomStreams(`${seed}/harness`).counted("uniform");
    this.world.group.start();
  }

  get nowUs(): Micros {
    return this.world.simulation.now;
  }

  /** Returns a uniform random number in [from, to). */
  uniform(from: number, to: number): number {
    return from + (to - from) * this.#random.uniform(this.#sampleCount++);
  }

  run(ms: number): void {
    this.world.run(this.nowUs + toUs(ms));
  }

  runUntil(us: Micros): void {
    if (us > this.nowUs) this.world.run(us);
  }

  /** Runs the simulation and polls until the condition holds. Returns false on timeout. */
  waitFor(condition: () => boolean, timeoutMs = WAIT_TIMEOUT_MS, pollMs = POLL_MS): boolean {
    const until = this.nowUs + toUs(timeoutMs);
    while (!condition()) {
      if (this.nowUs >= until) return false;
      this.run(pollMs);
    }
    return true;
  }

  /** Returns the client process of a centre. */
  client(centre: string): ClientHost {
    return this.#clients.getOrInsertComputed(centre, () =>
      this.world.clientHost(clientHostOf(this.setup, centre)),
    );
  }

  target(member: MemberNumber): Target {
    return targetOf(this.model, member);
  }

  centreOf(member: MemberNumber): string {
    return this.setup.members[member]?.centre ?? "";
  }

  get members(): MemberNumber[] {
    return [...this.setup.members.keys()];
  }

  /** Sends one request and runs the simulation until it completes. */
  call(
    centre: string,
    member: MemberNumber,
    request: Request,
    timeoutMs = CALL_TIMEOUT_US / MILLISECOND,
  ): CallResult {
    let result: CallResult | undefined;
    this.client(centre).call(this.target(member).host, request, toUs(timeoutMs), (response) => {
      result = response;
    });
    this.waitFor(() => result !== undefined, 2 * timeoutMs, 1);
    return result ?? { type: "timeout", isSent: true };
  }

  /** Whether all members are ready, follow the same leader and have the same applied index. */
  isHealthy(): boolean {
    const { group } = this.world;
    const leader = group.leader();
    if (leader === undefined) return false;
    const applied = group.member(leader).appliedIndex;
    return this.members.every((number) => {
      const member = group.member(number);
      return member.isReady && member.leader === leader && member.appliedIndex === applied;
    });
  }

  /** Whether all members follow the same leader. */
  isAgreed(): boolean {
    const { group } = this.world;
    const leader = group.leader();
    return leader !== undefined && this.members.every((member) => group.member(member).leader === leader);
  }

  /** Prepares a trial by waiting for a healthy cluster and moving the leadership to this member. */
  settle(leader: MemberNumber): void {
    const { group } = this.world;
    for (let tries = 0; tries < 20; tries++) {
      this.waitFor(() => this.isHealthy());
      const from = group.leader();
      if (from === leader) return;
      if (from !== undefined) this.call(this.centreOf(from), from, { type: "moveLeader", target: leader });
    }
    throw new Error(
      `could not make member ${leader} the leader of the ${this.setup.members.length}-member cluster`,
    );
  }

  /**
   * Kills each follower in turn and restarts it after a random delay, so that the members' Raft ticks are not
   * synchronised.
   */
  restartFollowers(leader: MemberNumber): void {
    for (const member of this.members) {
      if (member === leader) continue;
      this.world.group.kill(member);
      this.run(this.uniform(0, (2 * this.setup.heartbeatUs) / MILLISECOND));
      this.start(member);
      this.waitFor(() => this.isHealthy());
    }
  }

  kill(members: readonly MemberNumber[]): void {
    for (const member of members) this.world.group.kill(member);
  }

  start(member: MemberNumber, options?: StartOptions): void {
    if (options === undefined) this.world.group.startMember(member);
    else this.world.group.startMember(member, options);
  }

  /** Takes directed links between members down. */
  partition(links: readonly Link[]): void {
    for (const { from, to } of links) this.world.network.partition(from, to);
  }

  heal(links: readonly Link[]): void {
    for (const { from, to } of links) this.world.network.heal(from, to);
  }

  /** Returns the links in both directions between these members and all others. */
  linksAround(members: readonly MemberNumber[]): Link[] {
    return [
      ...this.linksFrom(members),
      ...this.linksFrom(members).map(({ from, to }) => ({ from: to, to: from })),
    ];
  }

  /** Returns the links from these members to all others. */
  linksFrom(members: readonly MemberNumber[]): Link[] {
    const others = this.members.filter((member) => !members.includes(member));
    return members.flatMap((from) => others.map((to) => ({ from, to })));
  }

  setPath(link: Link, oneWayUs: Micros, loss: number): void {
    this.world.network.setPath(link.from, link.to, pathOf(oneWayUs, loss));
  }

  resetPath({ from, to }: Link): void {
    const path = this.model.paths[from]?.[to];
    if (path !== undefined) this.world.network.setPath(from, to, path);
  }

  #addLine(
    member: MemberNumber,
    what: LogLine["what"],
    leader: MemberNumber | undefined,
    term: number,
  ): void {
    this.log.push({ us: this.nowUs, member, what, leader, term });
  }
}

/** A directed link between two members. A member's host has the same number as the member. */
export interface Link {
  readonly from: MemberNumber;
  readonly to: MemberNumber;
}

/** Collects the results of one client's requests. */
export class Attempts implements RecordSink {
  /** The successful requests in order of completion. */
  readonly successes: { readonly startUs: Micros; readonly endUs: Micros }[] = [];
  begun(): void {
    this.count++;
  }
  count = 0;
  failures = 0;

  ended(record: ClientRecord): void {
    if (record.ok && record.endUs !== undefined)
      this.successes.push({ startUs: record.startUs, endUs: record.endUs });
    else this.failures++;
  }

  /**
   * Returns the milliseconds from the time `us` until the end of the first successful request that started at
   * or after that time, or null if there is none.
   */
  firstAfter(us: Micros): number | null {
    for (const { startUs, endUs } of this.successes) if (startUs >= us) return (endUs - us) / MILLISECOND;
    return null;
  }

  /** Counts the successful requests that started in [fromUs, toUs). */
  startedWithin(fromUs: Micros, toUs: Micros): number {
    return this.successes.filter(({ startUs }) => startUs >= fromUs && startUs < toUs).length;
  }

  /**
   * Returns the longest gap in milliseconds between consecutive successes, from the last one before `fromUs`
   * to the first one after `toUs`.
   */
  longestGap(fromUs: Micros, toUs: Micros): number | null {
    const ends = this.successes.map(({ endUs }) => endUs).sort((a, b) => a - b);
    let longest: number | null = null;
    for (let i = 1; i < ends.length; i++) {
      const [before, after] = [ends[i - 1] as number, ends[i] as number];
      if (after < fromUs || before > toUs) continue;
      longest = Math.max(longest ?? 0, (after - before) / MILLISECOND);
    }
    return longest;
  }

  /** Returns the median latency in milliseconds of the successful requests that started in [fromUs, toUs). */
  medianLatency(fromUs: Micros, toUs: Micros): number | null {
    const latencies = this.successes
      .filter(({ startUs }) => startUs >= fromUs && startUs < toUs)
      .map(({ startUs, endUs }) => (endUs - startUs) / MILLISECOND)
      .sort((a, b) => a - b);
    if (latencies.length === 0) return null;
    const middle = (latencies.length - 1) / 2;
    return ((latencies[Math.floor(middle)] as number) + (latencies[Math.ceil(middle)] as number)) / 2;
  }
}

/**
 * Returns the milliseconds from `sinceUs` until one of the members first logged the event `what`, or null if
 * none did so by `toUs`.
 */
export function firstLine(
  log: readonly LogLine[],
  what: LogLine["what"],
  members: readonly MemberNumber[],
  sinceUs: Micros,
  toUs: Micros = Number.POSITIVE_INFINITY,
): number | null {
  for (const line of log) {
    if (line.what === what && line.us >= sinceUs && line.us <= toUs && members.includes(line.member)) {
      return (line.us - sinceUs) / MILLISECOND;
    }
  }
  return null;
}
