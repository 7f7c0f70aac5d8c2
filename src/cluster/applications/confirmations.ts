/** Applies one rule of replication: which replicas confirm the writes, and how long these wait for one that is missing. */
import { everyPair } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Replica, Replicas } from "./replicas.ts";
import { namesReplicas, type ReplicationModel, type StoreModel } from "./rules/model.ts";
import type { Wait } from "./rules/write-plan.ts";

interface Situation<One> {
  readonly isNewLeader: boolean;
  readonly isRelaxed: boolean;
  readonly isStarting: boolean;
  /** The replicas whose streams carry less than is written, so that their confirmations outlast any timeout. */
  readonly congested: readonly One[];
}

export class Confirmations<One extends Replica> {
  /** The replicas that have every acknowledged write. */
  confirming: readonly One[] = [];
  /** For each of them, the replicas that could as well have been chosen in its place. */
  readonly tiedWith = new Map<One, readonly One[]>();
  readonly #core: ClusterCore;
  readonly #store: StoreModel;
  readonly #rule: ReplicationModel;
  readonly #members: Replicas<One>;
  /** How many replicas have confirmed the last acknowledged write. */
  #confirmedCount = 0;
  /** The replicas that may confirm a write now, and those that could confirm the last one (Patroni's sync key). */
  #named: readonly One[] = [];
  #recorded: readonly One[] = [];
  #leader: One | undefined;
  /** When writes stop waiting for the replicas that are missing. */
  #resumesUs: Micros = 0;
  /** When each confirming replica that went silent is replaced by another. */
  readonly #replacedUs = new Map<One, Micros>();
  /** The replicas that are connected, but so slow that the leader has given them up. */
  #expired: readonly One[] = [];
  /** The lost replicas for which writes last began to wait. A stall may have started their timeout earlier. */
  #missing: readonly One[] = [];

  constructor(core: ClusterCore, store: StoreModel, rule: ReplicationModel, members: Replicas<One>) {
    this.#core = core;
    this.#store = store;
    this.#rule = rule;
    this.#members = members;
  }

  takeOver(warm: Confirmations<One>, isSame: (own: One, other: One) => boolean): boolean {
    this.#resumesUs = warm.#resumesUs;
    return everyPair(this.confirming, warm.confirming, isSame);
  }

  /** When the leader stops waiting, or Infinity if it does not wait or never stops. */
  get waitsUntilUs(): Micros {
    return this.#resumesUs > this.#core.sim.now ? this.#resumesUs : Infinity;
  }

  get namesReplicas(): boolean {
    return namesReplicas(this.#store, this.#rule);
  }

  canBeMetBy(replicas: readonly One[]): boolean {
    return this.#rule.timeoutUs < Infinity || this.#eligible(replicas).length >= this.#needed;
  }

  acknowledged(): void {
    this.#confirmedCount = this.confirming.length;
    this.#recorded = this.#named;
  }

  promoted(): void {
    this.#confirmedCount = 0;
    this.#recorded = [];
  }

  /**
   * Whether the record proves that the replica can have every acknowledged write. With quorum commit, it must reach so
   * many of the recorded replicas that one of them has confirmed the last write (_is_healthiest_node in Patroni).
   */
  isRecorded(replica: One): boolean {
    if (this.#needed === 0) return true;
    const members = this.#members;
    const lost = this.#recorded.filter(
      (one) => !members.running.includes(one) || !members.reaches(replica, one),
    );
    return this.#recorded.includes(replica) && lost.length < this.#confirmedCount;
  }

  /** Returns whether the rule lets writes be acknowledged now. `replicas` are those in step, the nearest first. */
  follow(
    leader: One,
    replicas: readonly One[],
    { isNewLeader, isRelaxed, isStarting, congested }: Situation<One>,
  ): boolean {
    const { now } = this.#core.sim;
    const { timeoutUs, promoteAsync, centre } = this.#rule;
    const isWaived =
      (isRelaxed && this.#store.serves === "primary") || centre === this.#members.homeOf(leader);
    const needed = isWaived ? 0 : this.#needed;
    const offered = isStarting
      ? (this.#members.synchronousFirst?.(replicas) ?? replicas)
      : this.#offered(leader, replicas, congested);
    const candidates = this.#eligible(isNewLeader || isStarting ? offered : this.#chosenFirst(offered));
    this.#expired =
      needed === 0 ? [] : candidates.filter((one) => this.#hasExpired(one, leader, congested.includes(one)));
    const timely = candidates.filter((one) => !this.#expired.includes(one));
    const confirming = (timeoutUs === Infinity ? [...timely, ...this.#expired] : timely).slice(0, needed);
    const count = confirming.length;
    const expected = this.confirming.filter(
      (one) => !this.#resigns(one, leader) && !this.#expired.includes(one),
    );
    if (isNewLeader || isRelaxed) this.#replacedUs.clear();
    else this.#followSilentReplicas(leader);
    if (count >= needed) this.#resumesUs = Math.max(now, ...this.#replacedUs.values());
    else if (timeoutUs === Infinity) this.#resumesUs = Infinity;
    // A new primary adds replicas as they connect (Patroni's process_sync_replication_prepromote).
    else if (isNewLeader) this.#resumesUs = now;
    else if (count < expected.length) {
      const awaited = this.#resumesUs > now ? this.#missing : [];
      this.#resumesUs = now + timeoutUs;
      this.#missing = [...awaited, ...expected].filter((one) => !confirming.includes(one));
    } else if (
      this.#missing.length > 0 &&
      this.#missing.every((one) => confirming.includes(one) || this.#hasExpired(one, leader))
    )
      this.#resumesUs = Math.min(now, this.#resumesUs);
    for (const one of confirming.filter((chosen) => !this.confirming.includes(chosen)))
      this.tiedWith.set(
        one,
        isStarting
          ? []
          : timely.filter((other) => !confirming.includes(other) && !this.#isLate(other, congested)),
      );
    this.confirming = confirming;
    this.#named = this.namesReplicas ? confirming : candidates;
    this.#leader = leader;
    // Patroni gives up a synchronous standby only after it has recorded that beside its lock, so that the standby of
    // a primary that is cut off stays safe to promote (docs/replication_modes.rst, Synchronous mode implementation).
    const givesUpStandby = this.#store.election === "lease" && !promoteAsync && count < this.#confirmedCount;
    return this.#resumesUs <= now && !(givesUpStandby && this.#members.reachesLock?.(leader) === false);
  }

  /** Returns the wait of a write that is sent from a centre to `replicas`. */
  waitFrom(from: number, replicas: readonly One[]): Wait {
    const awaited = this.namesReplicas ? this.confirming : this.#eligible(replicas);
    const to = awaited.map((one) => this.#members.homeOf(one));
    return { from, to, count: Math.min(this.confirming.length, to.length) };
  }

  get #needed(): number {
    const { confirmations } = this.#rule;
    const members = this.#members;
    if (confirmations === "majority") return members.primary.quorum - 1;
    if (!members.isPlaced) return confirmations;
    // A promoted standby is a store of its own, and a forced quorum gives up the replicas that it has left out.
    const replicas = members.all.filter((one) => one.holdsData && one.votes && !members.isStandby(one));
    return Math.min(confirmations, replicas.length - 1);
  }

  #eligible(replicas: readonly One[]): One[] {
    const members = this.#members;
    const { confirmations, centre } = this.#rule;
    return replicas.filter(
      (one) =>
        !members.isStandby(one) &&
        (one.votes || confirmations !== "majority") &&
        (centre === undefined || centre === members.homeOf(one)),
    );
  }

  /**
   * Patroni names another standby only while it can record that. It takes the most advanced of those that have connected
   * (_ReplicaList), and does not measure distance. A former primary connects last, because it has to restart.
   */
  #offered(leader: One, replicas: readonly One[], congested: readonly One[]): readonly One[] {
    if (this.#rule.replacementUs === undefined) return replicas;
    if (this.#store.election === "lease" && this.#members.reachesLock?.(leader) === false)
      return replicas.filter((one) => this.#recorded.includes(one));
    const lateness = (one: One): number => Number(this.#isLate(one, congested));
    return [...replicas].sort((a, b) => lateness(a) - lateness(b) || (a.rank ?? 0) - (b.rank ?? 0));
  }

  #isLate(replica: One, congested: readonly One[]): boolean {
    return replica === this.#leader || congested.includes(replica);
  }

  /**
   * A primary that chooses its confirming replicas keeps them, even if others are faster. That includes
   * one that is back before it was replaced.
   */
  #chosenFirst(replicas: readonly One[]): readonly One[] {
    const { sim } = this.#core;
    if (!this.namesReplicas) return replicas;
    const awaited = replicas.filter((one) => (this.#replacedUs.get(one) ?? 0) > sim.now);
    return [
      ...new Set([...awaited, ...replicas.filter((one) => this.confirming.includes(one)), ...replicas]),
    ];
  }

  /** Patroni has no timeout for a commit. It gives up a standby that has dropped out of the members (_ReplicaList). */
  #hasExpired(replica: One, leader: One, isCongested = false): boolean {
    const members = this.#members;
    const { heartbeats } = members;
    const { timeoutUs, replacementUs, promoteAsync } = this.#rule;
    const centre = members.homeOf(replica);
    if (this.#store.election !== "lease" || (promoteAsync && replacementUs === undefined))
      return (
        (isCongested && timeoutUs < Infinity) ||
        heartbeats.hasTimedOut(members.homeOf(leader), centre, timeoutUs)
      );
    return (
      heartbeats.hasLostMembership(centre, replacementUs ?? timeoutUs) &&
      (this.#expired.includes(replica) || members.reachesLock?.(leader) === true)
    );
  }

  #followSilentReplicas(leader: One): void {
    const { replacementUs } = this.#rule;
    if (replacementUs === undefined) return;
    for (const one of this.confirming) this.#replacedUs.set(one, this.#core.sim.now + replacementUs);
    for (const one of this.#replacedUs.keys())
      if (this.#members.reaches(leader, one) || this.#hasExpired(one, leader)) this.#replacedUs.delete(one);
  }

  /** Whether the replica was shut down, and has told the leader not to wait for it. */
  #resigns(replica: One, leader: One): boolean {
    const members = this.#members;
    return (
      this.#rule.replacementUs !== undefined &&
      members.isLeaving?.(replica) === true &&
      members.reaches(leader, replica)
    );
  }
}
