/**
 * Brings the replicas that are behind up to date. One that was only away fetches its backlog, and one that has no data
 * or has diverged fetches the whole store first. The primary keeps writing meanwhile, so the gap closes at the
 * bandwidth minus the rate of writes. Both are constant between two changes, from which the end follows.
 *
 * Only one member of a standby cluster fetches from the primary. The others fetch from it once it has caught up (the
 * standby leader and the cascade replicas of Patroni's docs/standby_cluster.rst).
 */
import { instantOrNever, type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Flow, LinkShares } from "./link-shares.ts";
import type { Member } from "./members.ts";
import type { Replica, Replicas } from "./replicas.ts";
import type { RecoveryModel, StoreModel } from "./rules/model.ts";
import { assumedCopyUs } from "./rules/step-times.ts";
import { NO_DATA, type WriteLog } from "./write-log.ts";

interface Transfer {
  /** The position that the replica will have once `baseBytes` have arrived. */
  readonly basePositionUs: Micros;
  /** What is left to copy of the whole store. */
  baseBytes: number;
  /** 0 while the transfer is paused. */
  bytesPerUs: number;
  endsUs: Micros;
  /** Whether the writes took all of its last rate. Unlike {@link Transfers.isOutrun}, other transfers can cause that. */
  losesGround?: boolean;
}

export class Transfers<One extends Replica = Member> {
  readonly #core: ClusterCore;
  readonly #name: string;
  readonly #members: Replicas<One>;
  readonly #log: WriteLog;
  readonly #shares: LinkShares;
  readonly #recovery: RecoveryModel;
  readonly #writtenBytesPerUs: number;
  readonly #transfers = new Map<One, Transfer>();
  readonly #standbyLeaders = new Map<number, One>();
  /** The centres for which {@link report} has a condition. */
  readonly #reported = new Set<number>();
  /** When the members that copy a restored store at an unknown rate will have done so. */
  readonly #assumedEndsUs = new Map<One, Micros>();
  /** The times at which such copies were completed. */
  readonly assumedCompletionsUs: Micros[] = [];
  #advancedUs: Micros = 0;

  constructor(
    core: ClusterCore,
    { name, recovery = {}, writesPerSecond = 0 }: StoreModel,
    members: Replicas<One>,
    log: WriteLog,
    shares: LinkShares,
  ) {
    this.#core = core;
    this.#name = name;
    this.#members = members;
    this.#log = log;
    this.#shares = shares;
    this.#recovery = recovery;
    this.#writtenBytesPerUs = (writesPerSecond * (recovery.writeBytes ?? 0)) / SECOND;
  }

  get nextUs(): Micros {
    const endsUs = [...this.#transfers.values()].map((transfer) => transfer.endsUs);
    return Math.min(...endsUs, ...this.#assumedEndsUs.values());
  }

  isBehind(member: One): boolean {
    return this.#transfers.has(member) || member.needsRebuild || member.positionUs === NO_DATA;
  }

  /** Whether the replica never catches up, because the writes alone fill its path. */
  isOutrun(leader: One, replica: One): boolean {
    return this.bytesPerSecond(leader, replica) / SECOND <= this.#writtenBytesPerUs;
  }

  /** The rate of a transfer that has its path to itself, or Infinity if the scenario gives no limit. */
  bytesPerSecond(leader: One, replica: One): number {
    const onPath = this.#core.network.bytesPerSecond(...this.#flowOf(leader, replica));
    return Math.min(onPath ?? Infinity, this.#limitOf(this.#flowOf(leader, replica)));
  }

  /** Returns the fraction of the writes that congestion control lets through to a replica. */
  carriedFraction(leader: One, replica: One): number {
    if (this.#writtenBytesPerUs === 0) return 1;
    const bytesPerUs =
      this.#core.network.hops.streamBytesPerSecond(...this.#flowOf(leader, replica)) / SECOND;
    return Math.min(1, bytesPerUs / this.#writtenBytesPerUs);
  }

  /** How much further than usual a replica that is in step falls behind, because its stream is slow. */
  addedLagUs(leader: One, replica: One): Micros {
    return leader === replica ? 0 : this.#core.network.hops.addedLagUs(...this.#flowOf(leader, replica));
  }

  /** Accounts for the time since the last call. The log must have been advanced first. */
  advance(): void {
    const { now } = this.#core.sim;
    for (const [member, transfer] of this.#transfers) {
      const sentBytes = transfer.bytesPerUs * (now - this.#advancedUs);
      const backlogBytes = sentBytes - transfer.baseBytes;
      transfer.baseBytes = Math.max(0, -backlogBytes);
      if (now >= transfer.endsUs) this.#complete(member);
      else if (backlogBytes > 0 && this.#writtenBytesPerUs > 0) {
        const fromUs = member.positionUs === NO_DATA ? transfer.basePositionUs : member.positionUs;
        const reachedUs = Math.floor(fromUs + backlogBytes / this.#writtenBytesPerUs);
        member.positionUs = Math.max(fromUs, Math.min(reachedUs, this.#inStepAtUs(member)));
      }
    }
    this.#advancedUs = now;
  }

  /** Begins the transfers that the leader's replicas need, and returns the replicas that need none. */
  inStep(leader: One, replicas: readonly One[], awaited: readonly One[]): One[] {
    this.#transfers.delete(leader);
    leader.awaitsCleanData &&= false;
    this.#chooseStandbyLeaders(replicas);
    const { sizeBytes } = this.#recovery;
    const direct = replicas.filter((one) => this.#sourceOf(leader, one) === leader);
    for (const replica of new Set([...direct, ...replicas])) {
      const source = this.#sourceOf(leader, replica);
      const takesTime = this.#transfers.has(source) || this.bytesPerSecond(source, replica) < Infinity;
      if (sizeBytes !== undefined && replica.holdsData && takesTime)
        this.#begin(leader, replica, sizeBytes, awaited.includes(replica));
      else if (replica.awaitsCleanData) this.#copyInAssumedTime(replica);
      else if (this.isBehind(replica)) this.#complete(replica);
    }
    return replicas.filter((one) => !this.#isCopying(one));
  }

  #isCopying(member: One): boolean {
    return this.#transfers.has(member) || this.#assumedEndsUs.has(member);
  }

  #copyInAssumedTime(replica: One): void {
    const { now } = this.#core.sim;
    const endsUs = this.#assumedEndsUs.get(replica) ?? now + assumedCopyUs(this.#recovery);
    if (now < endsUs) {
      this.#assumedEndsUs.set(replica, endsUs);
      return;
    }
    this.assumedCompletionsUs.push(now);
    this.#complete(replica);
  }

  /** Sets the rates until the next change. A transfer pauses while its replica is not among `replicas`. */
  schedule(leader: One | undefined, replicas: readonly One[]): void {
    // Without a rate, the progress of an interrupted copy is unknown, so it begins again.
    for (const member of this.#assumedEndsUs.keys())
      if (!replicas.includes(member)) this.#assumedEndsUs.delete(member);
    if (this.#recovery.sizeBytes === undefined) return;
    const { now } = this.#core.sim;
    const served = replicas.filter(
      (one) => leader && this.#transfers.has(one) && !this.#transfers.has(this.#sourceOf(leader, one)),
    );
    const flows = leader ? served.map((one) => this.#flowOf(this.#sourceOf(leader, one), one)) : [];
    const shares = this.#shares.share(this, flows);
    for (const [member, transfer] of this.#transfers) {
      const share = shares[served.indexOf(member)] ?? 0;
      const flow = flows[served.indexOf(member)];
      transfer.bytesPerUs = flow === undefined ? 0 : Math.min(share, this.#limitOf(flow)) / SECOND;
      if (transfer.bytesPerUs > 0) transfer.losesGround = transfer.bytesPerUs <= this.#writtenBytesPerUs;
      const gainPerUs = transfer.bytesPerUs - (this.#log.isWritable ? this.#writtenBytesPerUs : 0);
      const positionUs = member.positionUs === NO_DATA ? transfer.basePositionUs : member.positionUs;
      const gapBytes = transfer.baseBytes + this.#backlogBytes(member, positionUs);
      const ends = leader !== undefined && gainPerUs > 0 && !this.isOutrun(leader, member);
      // A transfer completes only when time advances, even if it has nothing left to fetch.
      transfer.endsUs = ends ? instantOrNever(now + Math.max(1, Math.ceil(gapBytes / gainPerUs))) : Infinity;
    }
  }

  /** Reports the running replicas that are behind as a condition, one for each centre. */
  report(): void {
    const { observer, model } = this.#core;
    const behind = this.#members.running.filter((one) => this.#isCopying(one));
    for (const { id, name: detail } of model.topology.centres) {
      const there = behind.filter((one) => this.#members.homeOf(one) === id);
      // Another cluster's instance of the application may be reporting this centre.
      if (there.length > 0) this.#reported.add(id);
      else if (!this.#reported.delete(id)) continue;
      const isOutrun = there.some((one) => this.#transfers.get(one)?.losesGround);
      const fact = { of: this.#name, condition: "catchingUp", unit: "members", detail } as const;
      const cause = isOutrun ? "writesOutrunLink" : null;
      const key = `catching-up/${this.#name}/${id}`;
      observer.condition(key, there.length === 0 ? undefined : { ...fact, cause, amount: there.length });
    }
  }

  /** Gives the member the data that has just been restored. */
  load(member: One): void {
    member.positionUs = this.#log.headUs;
    this.#complete(member);
  }

  /** Drops the member's data, which is damaged, and whatever it has copied so far. */
  discardDamaged(member: One): void {
    this.#transfers.delete(member);
    this.#assumedEndsUs.delete(member);
    member.positionUs = NO_DATA;
    member.needsRebuild = true;
    member.awaitsCleanData = true;
  }

  /** A copy of the whole store begins again if the log is cut before the position at which it was taken. */
  logTruncated(): void {
    for (const [member, { basePositionUs }] of this.#transfers)
      if (basePositionUs > this.#log.headUs) this.#transfers.delete(member);
  }

  /** A standby leader is replaced when it is lost, or when another member has caught up before it. */
  #chooseStandbyLeaders(replicas: readonly One[]): void {
    const holders = replicas.filter((one) => one.holdsData && this.#members.isStandby(one));
    for (const [cluster, one] of this.#standbyLeaders)
      if (!holders.includes(one)) this.#standbyLeaders.delete(cluster);
    for (const one of holders) {
      const current = this.#standbyLeaders.get(one.cluster);
      if (current === undefined || (this.isBehind(current) && !this.isBehind(one)))
        this.#standbyLeaders.set(one.cluster, one);
    }
  }

  #sourceOf(leader: One, replica: One): One {
    const source = this.#standbyLeaders.get(replica.cluster);
    return source === undefined || source === replica ? leader : source;
  }

  #begin(leader: One, replica: One, sizeBytes: number, isAwaited: boolean): void {
    const source = this.#sourceOf(leader, replica);
    const hasLostData = replica.positionUs === NO_DATA && !this.#transfers.has(replica);
    const paused = { bytesPerUs: 0, endsUs: Infinity };
    if (replica.needsRebuild || hasLostData) {
      replica.needsRebuild = false;
      replica.positionUs = NO_DATA;
      const basePositionUs = this.#inStepAtUs(replica);
      this.#transfers.set(replica, { basePositionUs, baseBytes: sizeBytes, ...paused });
    } else if (!this.#transfers.has(replica)) {
      // The run begins with replicas that are in step, although their pods start one after the other.
      const hasBacklog =
        replica.syncedUs >= 0 &&
        this.#backlogBytes(replica, replica.positionUs + this.addedLagUs(leader, replica)) > 0;
      // Writes cannot outrun a congested stream that they wait for. It holds them back instead.
      const isOutrun =
        this.isOutrun(source, replica) && !(isAwaited && this.carriedFraction(source, replica) < 1);
      if (hasBacklog || this.#transfers.has(source) || isOutrun)
        this.#transfers.set(replica, { basePositionUs: NO_DATA, baseBytes: 0, ...paused });
    }
  }

  #complete(member: One): void {
    this.#transfers.delete(member);
    this.#assumedEndsUs.delete(member);
    member.needsRebuild = false;
    member.awaitsCleanData &&= false;
    member.syncedUs = this.#log.lastWriteUs;
    this.#log.bringUpToDate(member, this.#members.lagOf(member));
  }

  #backlogBytes(member: One, positionUs: Micros): number {
    return Math.max(0, this.#inStepAtUs(member) - positionUs) * this.#writtenBytesPerUs;
  }

  /** Returns the position at which the member has caught up. */
  #inStepAtUs(member: One): Micros {
    return this.#log.headUs - this.#members.lagOf(member);
  }

  /** The bytes per second of one transfer, whatever the bandwidth of its links. */
  #limitOf(flow: Flow): number {
    const { copyBytesPerSecond = Infinity } = this.#recovery;
    return Math.min(copyBytesPerSecond, this.#core.network.hops.streamBytesPerSecond(...flow));
  }

  #flowOf(leader: One, replica: One): Flow {
    return [this.#members.homeOf(leader), this.#members.homeOf(replica)];
  }
}
