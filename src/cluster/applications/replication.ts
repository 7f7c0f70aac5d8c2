/** Decides which replicas receive the leader's writes, and records what each promotion loses. */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { CopySource } from "../../base/metrics/damage-facts.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { everyPair } from "../../base/units/lists.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { meanDelayUs } from "../../topology/routing.ts";
import type { ClusterCore } from "../core.ts";
import { type DataLoss, dataLossMetrics, dataLossRows, withoutWrites } from "../results/data-loss.ts";
import { Backups, type Reach } from "./backups.ts";
import { Commit } from "./commit.ts";
import { Confirmations } from "./confirmations.ts";
import type { LinkShares } from "./link-shares.ts";
import type { Member } from "./members.ts";
import type { Replica, Replicas } from "./replicas.ts";
import type { StoreModel } from "./rules/model.ts";
import { allOf, confirmedAfter, type Wait } from "./rules/write-plan.ts";
import { Transfers } from "./transfers.ts";
import { NO_DATA, WriteLog } from "./write-log.ts";

/** Fewer unconfirmed writes than this are failed requests, but do not count as a stop of the store. */
const STOPPED_FRACTION_MIN = 0.01;

/** For a store with partitions, these take the place of what its one leader would give. */
export interface PartitionedWrites {
  readonly latencyUs: Micros;
  readonly stoppedFraction: number;
  readonly hasLostData: boolean;
}

export class Replication<One extends Replica = Member> {
  readonly log: WriteLog;
  readonly transfers: Transfers<One>;
  readonly backups: Backups;
  /** Whether a runbook has made the replication asynchronous. */
  isRelaxed = false;
  /** The fraction of the writes that the streams to the awaited replicas can carry. */
  carriedFraction = 1;
  /** Whether the writes to only some of its partitions have stopped. */
  isPartlyStopped = false;
  /** Set while a store with shards serves without a leader: the fraction of them whose members are lost. */
  lostShardsFraction: number | undefined;
  /** When the leader stops waiting for confirmations, or Infinity if it does not wait or never stops. */
  waitsUntilUs: Micros = Infinity;
  partitions: PartitionedWrites | undefined;
  readonly #core: ClusterCore;
  readonly #model: StoreModel;
  readonly #members: Replicas<One>;
  /** The leader and the replicas that receive its writes as they happen. */
  #receiving: readonly One[] = [];
  /** Those of these replicas without which no write is confirmed. */
  #awaited: readonly One[] = [];
  readonly #rules: readonly Confirmations<One>[];
  /** The standby clusters that have been in step. With `sync`, each write waits for one of them. */
  readonly #standbys = new Set<number>();
  #latencyUs: Micros = 0;
  #hasFailureBegun = false;
  #isRerouted = false;
  #advancedUs: Micros = 0;
  readonly #totals = { writableUs: 0, latency: 0, reroutedUs: 0, reroutedLatency: 0 };
  readonly #losses: DataLoss[] = [];

  constructor(core: ClusterCore, model: StoreModel, members: Replicas<One>, shares: LinkShares) {
    this.#core = core;
    this.#model = model;
    this.#members = members;
    this.#rules = [model.replication].flat().map((rule) => new Confirmations(core, model, rule, members));
    this.log = new WriteLog(core.model.warmUpUs);
    this.transfers = new Transfers(core, model, members, this.log, shares);
    this.backups = new Backups(core, model, this.log);
  }

  takeOver(warm: Replication<One>): boolean {
    this.log.takeOver(warm.log);
    this.backups.takeOver(warm.backups);
    const isSame = (own: One, other: One): boolean =>
      this.#members.all.indexOf(own) === warm.#members.all.indexOf(other);
    return (
      warm.#losses.length === 0 &&
      [this, warm].every((one) => one.#members.heartbeats.nextUs === Infinity) &&
      this.log.isWritable === warm.log.isWritable &&
      everyPair(this.#receiving, warm.#receiving, isSame) &&
      everyPair(this.#rules, warm.#rules, (own, other) => own.takeOver(other, isSame))
    );
  }

  /** Whether the leader has the replicas without which its configured mode acknowledges nothing. */
  get canConfirm(): boolean {
    const replicas = this.#receiving.slice(1);
    if (this.#standbys.size > 0 && this.#nearestStandby(replicas) === undefined) return false;
    return this.#rules.every((rule) => rule.canBeMetBy(replicas));
  }

  /** Whether a write needs the confirmation of another cluster. */
  get awaitsStandby(): boolean {
    return this.#standbys.size > 0 && !this.isRelaxed;
  }

  /** The member that accepts the writes now. Without a leader, it stands for all that do. */
  get writer(): One | undefined {
    return this.#receiving[0];
  }

  /** The synchronous replicas that the primary has named, so that no other can confirm in their place. */
  get namedReplicas(): One[] {
    return this.#rules.flatMap((rule) => (rule.namesReplicas ? rule.confirming : []));
  }

  /** Whether the primary names its synchronous replicas, and this one is not among them. */
  choseOthersThan(replica: One): boolean {
    const chosen = this.namedReplicas;
    return chosen.length > 0 && !chosen.includes(replica);
  }

  /** Returns the replicas that the primary could as well have named in place of this one. */
  tiedWith(replica: One): One[] {
    return this.#rules.flatMap((rule) =>
      rule.namesReplicas && rule.confirming.includes(replica) ? (rule.tiedWith.get(replica) ?? []) : [],
    );
  }

  isRecorded(replica: One): boolean {
    return this.#rules.every((rule) => rule.isRecorded(replica));
  }

  get #confirming(): One[] {
    return this.#rules.flatMap((rule) => rule.confirming);
  }

  /** In how many centres a shared volume has all writes. It is 0 if the volume is lost, or a standby has taken over. */
  get #volumeCopies(): number {
    const { sharedVolume } = this.#model;
    const first = sharedVolume && this.#members.all[0];
    if (sharedVolume === undefined || first === undefined || this.#members.isStandby(first)) return 0;
    const left = sharedVolume.filter((centre) => this.#core.network.isCentrePowered(centre)).length;
    return left >= sharedVolume.length - 1 ? left : 0;
  }

  /** Accounts for the time since the last change. It must be called before the state changes. */
  advance(): void {
    const { log } = this;
    const { now } = this.#core.sim;
    if (now === this.#advancedUs) return;
    this.#advancedUs = now;
    const { stoppedFraction = this.lostShardsFraction, latencyUs = this.#latencyUs } = this.partitions ?? {};
    const measuredUs = log.advanceTo(now, stoppedFraction);
    if (measuredUs > 0 && stoppedFraction && stoppedFraction < 1) this.isPartlyStopped = true;
    this.transfers.advance();
    for (const member of this.#receiving) member.syncedUs = log.lastWriteUs;
    this.backups.advance();
    if (!log.isWritable) return;
    for (const rule of this.#rules) rule.acknowledged();
    if (this.#isRerouted) {
      this.#totals.reroutedUs += measuredUs;
      this.#totals.reroutedLatency += measuredUs * latencyUs;
    }
    if (this.#hasFailureBegun) return;
    this.#totals.writableUs += measuredUs;
    this.#totals.latency += measuredUs * latencyUs;
  }

  /** The write latency describes normal operation, so its measurement ends with the first failure. */
  failureBegan(): void {
    this.advance();
    this.#hasFailureBegun = true;
  }

  /** Sets the member that accepts writes. Its nearest replicas are the ones that confirm them. */
  follow(leader: One | undefined): void {
    const { log, transfers } = this;
    const members = this.#members;
    this.backups.follow(leader && this.reachOf(leader));
    if (leader === undefined) {
      // A standby cluster keeps its lag while it is promoted.
      const { lagUs = 0 } = this.#model.acrossClusters ?? {};
      const isComplete = (one: One): boolean =>
        !transfers.isBehind(one) && log.missingUs(one) <= Math.max(lagUs, members.lagOf(one));
      this.#receiving = [];
      this.waitsUntilUs = Infinity;
      log.follow(false, new Map(), Math.max(this.#volumeCopies, this.#survivors().filter(isComplete).length));
      transfers.schedule(undefined, []);
      return;
    }
    // In a Raft or Paxos group every voter confirms writes. The arbiter of a primary has nothing to confirm.
    const receives = (one: One): boolean =>
      one.holdsData ||
      ((one.votes || members.outvoted?.has(one) === true) && this.#model.serves === "majority");
    const distanceUs = (one: One): Micros =>
      this.#tripUs(members.homeOf(leader), members.homeOf(one)) + transfers.addedLagUs(leader, one);
    const carried = (one: One): number => transfers.carriedFraction(leader, one);
    const reached = members.running
      .filter((one) => one !== leader && receives(one) && members.reaches(leader, one))
      .sort((a, b) => carried(b) - carried(a) || distanceUs(a) - distanceUs(b));
    leader.positionUs = log.headUs;
    const replicas = transfers.inStep(leader, reached, this.#awaited);
    // A voter that returns counts only once it has caught up, because writes would wait for it until then.
    for (const one of replicas) members.restoreVote?.(one);
    for (const one of replicas) one.hasDiverged &&= false;
    if (this.#model.acrossClusters?.mode === "sync") this.#followStandbys(replicas);
    const standby = this.awaitsStandby ? this.#nearestStandby(replicas) : undefined;
    this.#isRerouted = this.#core.network.isRerouted;
    // The run stands for a store whose nearest replicas confirm, although its pods start in any order.
    const { sim, model } = this.#core;
    const isStarting =
      !this.#hasFailureBegun && (sim.now < model.warmUpUs || replicas.some(({ syncedUs }) => syncedUs < 0));
    const congested = replicas.filter((one) => carried(one) < 1);
    const state = { congested, isNewLeader: leader !== this.writer, isRelaxed: this.isRelaxed, isStarting };
    const areMet = this.#rules.map((rule) => rule.follow(leader, replicas, state));
    this.waitsUntilUs = Math.min(...this.#rules.map((rule) => rule.waitsUntilUs));
    const isConfirmed = !areMet.includes(false) && (!this.awaitsStandby || standby !== undefined);
    const isWritable = isConfirmed && !this.isDamaged;
    if (isWritable) this.backups.storeServes();
    const awaited = standby === undefined ? this.#confirming : [...this.#confirming, standby];
    this.#receiving = [leader, ...replicas];
    this.#latencyUs = this.timeOfUs(this.waitsFrom(leader));
    const lagOf = (one: One): Micros =>
      isWritable && (one === leader || awaited.includes(one))
        ? 0
        : members.lagOf(one) +
          (this.#model.serves === "quorum" && !members.isStandby(one)
            ? 0
            : transfers.addedLagUs(leader, one));
    const lagsUs = new Map(this.#receiving.map((one) => [one, lagOf(one)]));
    // A replica has its lag from the start, even if the warm-up is too short to build it up.
    for (const [one, lagUs] of isStarting && isWritable ? lagsUs : [])
      if (sim.now + lagUs > model.warmUpUs) one.positionUs = Math.min(one.positionUs, log.headUs - lagUs);
    if (this.#volumeCopies > 0)
      for (const one of members.all)
        if (
          one.holdsData &&
          !members.isStandby(one) &&
          members.isOnNetwork(one) &&
          members.reaches(leader, one)
        )
          lagsUs.set(one, 0);
    const copies = this.#receiving.filter(({ holdsData }) => holdsData).length;
    log.follow(isWritable, lagsUs, Math.max(this.#volumeCopies, copies));
    const awaitsAll = this.#model.removal !== undefined || this.partitions !== undefined;
    this.#awaited = replicas.filter(
      (one) => awaited.includes(one) || (awaitsAll && one.holdsData && !members.isStandby(one)),
    );
    this.carriedFraction = Math.min(1, ...this.#awaited.map(carried));
    log.unconfirmedFraction = 1 - this.carriedFraction * (1 - this.#unconfirmedFraction(leader));
    transfers.schedule(leader, reached);
  }

  /** Returns what a write waits for, if `origin` sends it to the other members. */
  waitsFrom(origin: One): Wait[] {
    const members = this.#members;
    const from = members.homeOf(origin);
    const centresOf = (some: readonly One[]): number[] => some.map((one) => members.homeOf(one));
    const replicas = this.#receiving.filter((one) => one !== origin);
    const own = replicas.filter((one) => !members.isStandby(one));
    const standbys = replicas.filter((one) => one.holdsData && members.isStandby(one));
    const across = this.awaitsStandby ? [{ from, to: centresOf(standbys), count: 1 }] : [];
    if (this.#model.serves === "quorum" || this.partitions) return across;
    const { transport } = this.#model.commit ?? {};
    const waits =
      this.#model.removal === undefined
        ? this.#rules.map((rule) => rule.waitFrom(from, own))
        : this.#waitsForAll(from, centresOf(own.filter(({ holdsData }) => holdsData)));
    return [...waits.map((wait) => (transport ? { ...wait, transport } : wait)), ...across];
  }

  /** In a total order, a packet that is lost between two other members holds up the write too. */
  #waitsForAll(from: number, others: readonly number[]): Wait[] {
    const { network } = this.#core;
    const senders = this.#model.commit?.awaits === "totalOrder" ? others : [];
    const lossy = senders.map((one, index) =>
      allOf(
        one,
        others.slice(0, index).filter((other) => network.roundTripLoss(one, other) > 0),
      ),
    );
    return [allOf(from, others), ...lossy];
  }

  #unconfirmedFraction(leader: One): number {
    const { hops } = this.#core.network;
    const plan = hops.isAnyDegraded ? confirmedAfter(this.waitsFrom(leader)) : undefined;
    const fraction = plan === undefined ? 0 : new Commit(this.#model.name, plan, hops).lostFraction;
    return fraction < STOPPED_FRACTION_MIN ? 0 : fraction;
  }

  /** Whether the member is the leader, or receives its writes as they happen. */
  isInStep(member: One): boolean {
    return this.#receiving.includes(member);
  }

  /** Whether the data is damaged. The members still replicate and fail over, but no write is acknowledged. */
  get isDamaged(): boolean {
    return this.backups.damage !== undefined;
  }

  reachOf(member: One): Reach {
    const { heartbeats } = this.#members;
    return (centres) => {
      const own = this.#centreOf(member);
      const isReached = (centre: number): boolean =>
        this.#core.network.connected(own, centre) && !heartbeats.isSilent(own, centre);
      return own >= 0 && centres.some(isReached);
    };
  }

  /**
   * Records the loss from promoting a member. A leader that hands over sends its last writes first. `rewinds` applies
   * unless the scenario says whether diverged members do.
   */
  promote(member: One, isHandover: boolean, rewinds = false): void {
    // The loss of damaged data runs from the clean copy to the notice, whichever member leads until the restore.
    const losesNothing = isHandover || this.isDamaged;
    if (losesNothing) member.positionUs = this.log.headUs;
    this.#continueFrom(member, losesNothing ? this.#lossAt(member) : this.#failoverLossAt(member), rewinds);
  }

  /** Records that the partitions of a lost broker, which got this fraction of the writes, have new leaders. */
  replaceBroker(atUs: Micros, fraction: number, successor: One): void {
    const { unreplicatedUs: missingUs } = this.#model;
    if (missingUs !== undefined && !this.isDamaged)
      this.#losses.push({ atUs, untilUs: null, missingUs, centre: this.#centreOf(successor), fraction });
  }

  /** Records that the store has begun anew, without any of its writes. */
  startEmpty(): void {
    if (this.log.hasWrites) this.#losses.push(this.#lossAt(undefined));
  }

  /** Replaces the member's data by the backup, from which the log then continues. */
  restoreBackup(member: One, source: CopySource): void {
    const { damage } = this.backups;
    const loss = damage ? this.backups.lossBy(damage) : this.backups.loss(source);
    if (damage) damage.restoredUs = this.#core.sim.now;
    member.positionUs = this.log.headUs - loss.missingUs;
    this.#continueFrom(member, loss, false);
    for (const other of this.#members.all) if (other !== member && other.holdsData) other.needsRebuild = true;
  }

  /**
   * If the leader is still down at the end of the run, the losses include what a manual promotion of the best
   * surviving replica, or a restore of a newer backup, would lose.
   */
  losses(leader: One | undefined): DataLoss[] {
    const members = this.#members;
    const { damage } = this.backups;
    if (damage !== undefined) return [...this.#losses, this.backups.lossBy(damage)];
    if (leader === undefined || this.#volumeCopies > 0) return this.#losses;
    const isPartLost = this.partitions?.hasLostData === true;
    if (!isPartLost && members.running.includes(leader) && leader.positionUs !== NO_DATA) return this.#losses;
    const bestOf = (some: readonly One[]): One | undefined =>
      this.log.best(some.filter((one) => one.holdsData && (!isPartLost || members.isStandby(one))));
    const intact = [leader, ...members.all].filter((one) => members.keepsData?.(one));
    const promoted = this.#failoverLossAt(bestOf(members.running) ?? bestOf([...members.started, ...intact]));
    const restored = this.backups.loss();
    return [...this.#losses, restored.missingUs < promoted.missingUs ? restored : promoted];
  }

  /** `strandedUs` is the time for which a second primary accepted writes. */
  results(
    leader: One | undefined,
    strandedUs: Micros,
  ): { metrics: Measurement[]; conditions: ConditionRow[] } {
    this.advance();
    const { log } = this;
    const { name: of, writesPerSecond } = this.#model;
    const losses = this.losses(leader);
    const measured = dataLossMetrics(of, writesPerSecond, { losses, stoppedUs: log.stoppedUs, strandedUs });
    const metrics =
      log.hasWrites || this.isDamaged ? [...measured, log.singleCopy(of)] : withoutWrites(measured);
    metrics.push(...this.latencyMetrics());
    const reported = losses.filter(({ missingUs }) => missingUs > 0);
    const { topology } = this.#core.model;
    const conditions =
      writesPerSecond === undefined ? [] : dataLossRows(of, writesPerSecond, reported, topology);
    return {
      metrics,
      conditions: [...conditions, ...this.backups.rows(this.transfers.assumedCompletionsUs)],
    };
  }

  latencyMetrics(): Measurement[] {
    const of = this.#model.name;
    const { writableUs, latency, reroutedUs, reroutedLatency } = this.#totals;
    const metrics: Measurement[] = [];
    if (writableUs > 0) metrics.push(measurement("writeLatency", of, latency / writableUs / MILLISECOND));
    if (reroutedUs > 0)
      metrics.push(measurement("reroutedWriteLatency", of, reroutedLatency / reroutedUs / MILLISECOND));
    return metrics;
  }

  /** Returns the mean time of waits that run side by side. */
  timeOfUs(waits: readonly Wait[]): Micros {
    const waitUs = ({ from, to, count }: Wait): Micros =>
      to.map((centre) => this.#tripUs(from, centre)).sort((a, b) => a - b)[count - 1] ?? 0;
    return Math.max(0, ...waits.map(waitUs));
  }

  /** The mean round-trip time on the current routes, without `slow` failures. It counts as 0 within a centre. */
  #tripUs(from: number, to: number): Micros {
    const { network } = this.#core;
    return from === to ? 0 : meanDelayUs(network.route(from, to)) + meanDelayUs(network.route(to, from));
  }

  #centreOf(member: One): number {
    return this.#members.isOnNetwork(member) ? this.#members.homeOf(member) : -1;
  }

  #nearestStandby(replicas: readonly One[]): One | undefined {
    return replicas.find((one) => one.holdsData && this.#members.isStandby(one));
  }

  /** Writes wait neither for a cluster that is still copying the store, nor for one that is fenced or left out. */
  #followStandbys(inStep: readonly One[]): void {
    const members = this.#members;
    for (const one of inStep) if (one.holdsData) this.#standbys.add(one.cluster);
    const active = members.all.filter((one) => one.standing === "active" && members.isStandby(one));
    for (const cluster of this.#standbys)
      if (!active.some((one) => one.cluster === cluster)) this.#standbys.delete(cluster);
  }

  #continueFrom(member: One, loss: DataLoss, rewinds: boolean): void {
    const { recovery } = this.#model;
    for (const rule of this.#rules) rule.promoted();
    member.needsRebuild = false;
    if (loss.missingUs === 0) return;
    this.#losses.push(loss);
    this.backups.logTruncated(member.positionUs);
    for (const diverged of this.log.truncate(member.positionUs, this.#members.all)) {
      diverged.hasDiverged = true;
      diverged.needsRebuild ||=
        diverged.holdsData && recovery !== undefined && !(recovery.rewinds ?? rewinds);
    }
    this.transfers.logTruncated();
  }

  /** A fenced member keeps its data, but is relied on only if no other is left. */
  #survivors(): One[] {
    return this.#members.running.filter(({ holdsData }) => holdsData);
  }

  /** The leader of Kafka's controllers has no records, so {@link replaceBroker} counts those. */
  #failoverLossAt(member: One | undefined): DataLoss {
    const loss = this.#lossAt(member);
    const { unreplicatedUs = 0 } = this.#model;
    if (this.partitions === undefined) loss.missingUs = Math.max(loss.missingUs, unreplicatedUs);
    return loss;
  }

  #lossAt(member: One | undefined): DataLoss {
    // Where writes wait for every member, as in Galera, one that received the last write has them all.
    if (this.#model.removal !== undefined && member?.syncedUs === this.log.lastWriteUs && this.log.hasWrites)
      this.log.bringUpToDate(member, 0);
    return {
      atUs: this.log.lastWriteUs,
      untilUs: null,
      missingUs: member === undefined ? Infinity : this.log.missingUs(member),
      centre: member === undefined ? -1 : this.#centreOf(member),
    };
  }
}
