/**
 * Follows an application whose data is divided into shards, as in Redis Cluster. Each shard has a master with
 * asynchronous replicas, and fails over by itself. Only the masters vote: a master stays in office, and a replica is
 * promoted, only while it reaches a majority of them.
 */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { everyPair } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { dataLossMetrics, dataLossRows, withoutWrites } from "../results/data-loss.ts";
import type { PodRecord } from "../store/records.ts";
import type { Election } from "./elections.ts";
import { Leadership } from "./leadership.ts";
import type { LinkShares } from "./link-shares.ts";
import { type Member, Members } from "./members.ts";
import { Replication } from "./replication.ts";
import type { ApplicationModel, Role, ShardLayout } from "./rules/model.ts";
import { majorityOf } from "./rules/quorum.ts";

interface Shard {
  readonly pods: readonly string[];
  readonly members: Members;
  readonly replication: Replication;
  readonly leadership: Leadership;
  /** The pod in which the master was last in office. */
  advertised?: PodRecord;
}

export class Shards {
  /** The members that answered requests at the last {@link update}. */
  serving: readonly Member[] = [];
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #needsAll: boolean;
  readonly #shards: readonly Shard[];
  /** The time for which at least one shard has accepted no writes. */
  #stoppedUs: Micros = 0;
  #accountedToUs: Micros;

  constructor(
    core: ClusterCore,
    model: ApplicationModel,
    layout: ShardLayout,
    isRunning: (pod: PodRecord) => boolean,
    shares: LinkShares,
  ) {
    this.#core = core;
    this.#model = model;
    this.#needsAll = layout.needsAll;
    this.#accountedToUs = core.model.warmUpUs;
    this.#shards = layout.pods.map((pods, index) => {
      const [firstPrimary = ""] = pods;
      const own = { ...model, firstPrimary, primaryOn: model.primaryOn?.slice(index, index + 1) ?? [] };
      const members = new Members(core, own, isRunning);
      const replication = new Replication<Member>(core, own, members, shares);
      const leadership = new Leadership(core, own, members, this.#electionIn(index), replication);
      return { pods, members, replication, leadership };
    });
  }

  takeOver(warm: Shards): boolean {
    return everyPair(
      this.#shards,
      warm.#shards,
      (own, other) =>
        own.members.takeOver(other.members) &&
        own.leadership.takeOver(other.leadership) &&
        own.replication.takeOver(other.replication),
    );
  }

  /** When {@link update} must be called even if nothing else changes. */
  get nextUs(): Micros {
    const { sim, model } = this.#core;
    const firstUs = sim.now < model.warmUpUs ? model.warmUpUs : Infinity;
    return Math.min(
      ...this.#shards.map(({ leadership }) => (leadership.leader ? leadership.nextUs : firstUs)),
      ...this.#shards.map(({ members }) => members.heartbeats.nextUs),
    );
  }

  /** The pods to which clients send their requests. A lost master stays among them until it is replaced. */
  get masters(): PodRecord[] {
    return this.#shards.flatMap(({ advertised }) => advertised ?? []);
  }

  get leaderships(): Leadership[] {
    return this.#shards.map(({ leadership }) => leadership);
  }

  add(pod: PodRecord, role: Role): void {
    this.#shards.find(({ pods }) => pods.includes(pod.name))?.members.add(pod, role);
  }

  update(): void {
    this.#advance();
    for (const { members } of this.#shards) members.refresh();
    for (const shard of this.#shards) {
      const { leadership } = shard;
      leadership.update();
      if (leadership.leader !== undefined && leadership.isInOffice) shard.advertised = leadership.leader.pod;
    }
    const isDown = this.#needsAll && this.#shards.some(({ leadership }) => leadership.isVacant);
    this.serving = this.#shards.flatMap(({ members, replication, leadership }) => {
      const master = leadership.isInOffice && !isDown ? leadership.leader : undefined;
      replication.follow(master);
      return master === undefined ? [] : members.running.filter((one) => members.reaches(one, master));
    });
  }

  whyNotServing(): "tooFewMasters" | "shardLost" | "failover" {
    const running = this.#shards.flatMap(({ members }) => members.running);
    if (!running.some((one) => this.#reachesMajority(one))) return "tooFewMasters";
    const isLost = ({ leadership }: Shard): boolean =>
      !leadership.isInOffice && leadership.whyNoLeader() !== "failover";
    return this.#shards.some(isLost) ? "shardLost" : "failover";
  }

  /** Each shard receives an equal fraction of the writes. */
  results(): { metrics: Measurement[]; conditions: ConditionRow[] } {
    this.#advance();
    const { name: of, writesPerSecond } = this.#model;
    const written = this.#shards.filter(({ replication }) => replication.log.hasWrites);
    const losses = written.flatMap(({ replication, leadership }) =>
      replication.losses(leadership.leader).filter(({ missingUs }) => missingUs > 0),
    );
    const rate = writesPerSecond === undefined ? undefined : writesPerSecond / this.#shards.length;
    const metrics = dataLossMetrics(of, rate, { losses, stoppedUs: this.#stoppedUs });
    return {
      metrics:
        written.length === 0 ? withoutWrites(metrics) : [...metrics, measurement("writeLatency", of, 0)],
      conditions: rate === undefined ? [] : dataLossRows(of, rate, losses, this.#core.model.topology),
    };
  }

  #advance(): void {
    const { now } = this.#core.sim;
    for (const { replication } of this.#shards) replication.advance();
    if (now <= this.#accountedToUs) return;
    if (this.#shards.some(({ replication }) => !replication.log.isWritable))
      this.#stoppedUs += now - this.#accountedToUs;
    this.#accountedToUs = now;
  }

  #electionIn(index: number): Election {
    const { sim, model } = this.#core;
    return {
      isConfirmed: (master) => this.#reachesMajority(master),
      isSuspected: (_, isConfirmed) => !isConfirmed,
      // A replica that starts before its master does not take its place, unless the master misses the warm-up.
      isElectable: (candidate) =>
        (this.#shards[index]?.leadership.leader !== undefined || sim.now >= model.warmUpUs) &&
        this.#reachesMajority(candidate),
      obstacle: () => undefined,
      lockObstacle: () => undefined,
      labellingCentre: () => -1,
    };
  }

  #reachesMajority(member: Member): boolean {
    const reached = this.#shards.filter(({ members, leadership }) => {
      const master = leadership.leader ?? members.running[0];
      return master !== undefined && members.runs(master) && members.reaches(member, master);
    });
    return reached.length >= majorityOf(this.#shards.length);
  }
}
