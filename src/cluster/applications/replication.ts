/**
 * Tracks which replicas have the leader's writes, and so what a failover loses. Writes arrive continuously, so
 * a replica's position is the time at which it last had all of them.
 */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import { MILLISECOND, type Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import { type DataLoss, dataLossMetrics, dataLossRows } from "../results/data-copies.js";
import type { Member, Members } from "./members.js";
import type { ApplicationModel } from "./rules/model.js";

export class Replication {
  /** Whether writes are acknowledged now. */
  isWritable = false;
  /** When the leader stops waiting for confirmations, or Infinity if it does not wait or never stops. */
  waitsUntilUs: Micros = Infinity;
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #members: Members;
  /** The leader and the replicas that receive its writes. */
  #receiving: readonly Member[] = [];
  #confirming: readonly Member[] = [];
  /** The members that have confirmed the last acknowledged write, including its leader. */
  #confirmed: readonly Member[] = [];
  /** When writes stop waiting for the replicas that are missing. */
  #resumesUs: Micros = 0;
  /** When each confirming replica that went silent is replaced by another. */
  readonly #replacedUs = new Map<Member, Micros>();
  #lastWriteUs: Micros = -1;
  #latencyUs: Micros = 0;
  #hasFailureBegun = false;
  #advancedUs: Micros = 0;
  #accountedToUs: Micros;
  readonly #totals = { stoppedUs: 0, writableUs: 0, latency: 0 };
  readonly #losses: DataLoss[] = [];

  constructor(core: ClusterCore, model: ApplicationModel, members: Members) {
    this.#core = core;
    this.#model = model;
    this.#members = members;
    this.#accountedToUs = core.model.warmUpUs;
  }

  get hasWrites(): boolean {
    return this.#lastWriteUs >= 0;
  }

  /** Accounts for the time since the last change. It must be called before the state changes. */
  advance(): void {
    const { now } = this.#core.sim;
    // One failure stops several members in turn at the same instant. No write happens in between.
    if (now === this.#advancedUs) return;
    this.#advancedUs = now;
    if (this.isWritable) {
      this.#lastWriteUs = now;
      this.#confirmed = this.#confirming;
    }
    for (const member of this.#receiving) member.syncedUs = this.#lastWriteUs;
    const spanUs = now - this.#accountedToUs;
    if (spanUs <= 0) return;
    this.#accountedToUs = now;
    if (!this.isWritable) this.#totals.stoppedUs += spanUs;
    else if (!this.#hasFailureBegun) {
      this.#totals.writableUs += spanUs;
      this.#totals.latency += spanUs * this.#latencyUs;
    }
  }

  /** The write latency describes normal operation, so its measurement ends with the first failure. */
  failureBegan(): void {
    this.advance();
    this.#hasFailureBegun = true;
  }

  /** Sets the member that accepts writes. Its nearest replicas are the ones that confirm them. */
  follow(leader: Member | undefined): void {
    if (leader === undefined) {
      this.#receiving = [];
      this.isWritable = false;
      this.waitsUntilUs = Infinity;
      return;
    }
    const members = this.#members;
    const { now } = this.#core.sim;
    const { confirmations, timeoutUs } = this.#model.replication;
    const isByMajority = confirmations === "majority";
    const needed = isByMajority ? members.quorum - 1 : confirmations;
    // In a Raft or Paxos group every voter confirms writes. The arbiter of a primary has nothing to confirm.
    const receives = (one: Member): boolean =>
      one.holdsData || (one.votes && this.#model.serves === "majority");
    const replicas = members.running
      .filter((one) => one !== leader && receives(one) && members.reaches(leader, one))
      .sort((a, b) => members.roundTripUs(leader, a) - members.roundTripUs(leader, b));
    const confirming = replicas.filter(({ votes }) => votes || !isByMajority).slice(0, needed);
    this.#followSilentReplicas(leader);
    if (confirming.length >= needed) this.#resumesUs = Math.max(now, ...this.#replacedUs.values());
    else if (timeoutUs === Infinity) this.#resumesUs = Infinity;
    // A new primary adds replicas as they connect (Patroni's process_sync_replication_prepromote).
    else if (leader !== this.#receiving[0]) this.#resumesUs = now;
    else if (1 + confirming.length < this.#confirming.filter((one) => !this.#resigns(one, leader)).length)
      this.#resumesUs = now + timeoutUs;
    this.isWritable = this.#resumesUs <= now;
    this.waitsUntilUs = this.isWritable ? Infinity : this.#resumesUs;
    this.#receiving = [leader, ...replicas];
    this.#latencyUs = Math.max(0, ...confirming.map((one) => members.roundTripUs(leader, one)));
    this.#confirming = [leader, ...confirming];
  }

  /** Returns the length of the period whose acknowledged writes the member lacks. */
  missingUs(member: Member): Micros {
    if (this.#lastWriteUs < 0 || this.#confirmed.includes(member)) return 0;
    const missingUs = this.#lastWriteUs - member.syncedUs + this.#model.replication.lagUs;
    return Math.min(this.#lastWriteUs, missingUs);
  }

  /** Records the loss from promoting a member. A leader that hands over sends its last writes first. */
  promote(member: Member, isHandover: boolean): void {
    const isComplete = isHandover && member.syncedUs === this.#lastWriteUs;
    if (!isComplete && this.missingUs(member) > 0) this.#losses.push(this.#lossAt(member));
    this.#confirmed = [member];
  }

  /**
   * If the leader is still down at the end of the run, the losses include what a manual promotion of the best
   * surviving replica would lose.
   */
  losses(leader: Member | undefined): DataLoss[] {
    if (leader === undefined || this.#members.runs(leader)) return this.#losses;
    const survivors = this.#members.running.filter(({ holdsData }) => holdsData);
    return [
      ...this.#losses,
      this.#lossAt(survivors.sort((a, b) => this.missingUs(a) - this.missingUs(b))[0]),
    ];
  }

  results(leader: Member | undefined): { metrics: Measurement[]; conditions: ConditionRow[] } {
    this.advance();
    const { name: of, writesPerSecond } = this.#model;
    const losses = this.losses(leader);
    const { stoppedUs, writableUs, latency } = this.#totals;
    const measured = dataLossMetrics(of, writesPerSecond, losses, stoppedUs);
    const metrics = this.hasWrites ? measured : withoutWrites(measured);
    if (writableUs > 0) metrics.push(measurement("writeLatency", of, latency / writableUs / MILLISECOND));
    const reported = losses.filter(({ missingUs }) => missingUs > 0);
    const { topology } = this.#core.model;
    const conditions =
      writesPerSecond === undefined ? [] : dataLossRows(of, writesPerSecond, reported, topology);
    return { metrics, conditions };
  }

  #followSilentReplicas(leader: Member): void {
    const { replacementUs } = this.#model.replication;
    if (replacementUs === undefined) return;
    if (leader !== this.#receiving[0]) {
      this.#replacedUs.clear();
      return;
    }
    for (const one of this.#confirming.slice(1))
      this.#replacedUs.set(one, this.#core.sim.now + replacementUs);
    for (const one of this.#replacedUs.keys()) {
      if (this.#members.reaches(leader, one)) this.#replacedUs.delete(one);
    }
  }

  /** Whether the replica was shut down, and has told the leader not to wait for it. */
  #resigns(replica: Member, leader: Member): boolean {
    return (
      this.#model.replication.replacementUs !== undefined &&
      replica !== leader &&
      replica.pod.deletingUs >= 0 &&
      this.#members.reaches(leader, replica)
    );
  }

  #lossAt(member: Member | undefined): DataLoss {
    return {
      atUs: this.#lastWriteUs,
      untilUs: null,
      missingUs: member === undefined ? Infinity : this.missingUs(member),
      centre: member === undefined ? -1 : this.#members.centreOf(member.pod),
    };
  }
}

/** A store that never accepted a write had nothing to lose, which says nothing about its RPO. */
export function withoutWrites(metrics: readonly Measurement[]): Measurement[] {
  return metrics.map((one) => (one.metric === "writesStopped" ? one : { ...one, untouched: true }));
}
