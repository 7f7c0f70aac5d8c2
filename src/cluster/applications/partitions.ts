/** Follows the brokers to which Kafka's partitions are assigned. Kafka moves no replica when brokers come, move or go. */
import { sum } from "d3-array";
import { everyPair } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import { isZoneLabel } from "../../kube/api/provisioners.ts";
import type { ClusterCore } from "../core.ts";
import type { Member, Members } from "./members.ts";
import type { PartitionedWrites, Replication } from "./replication.ts";
import { type PartitionModel, ROLES, type TopicModel, topicsOf } from "./rules/model.ts";
import { type Broker, hasOfflinePartitions, planPartitions } from "./rules/partition-writes.ts";
import type { WritePlan } from "./rules/write-plan.ts";
import { NO_DATA } from "./write-log.ts";

/** A leader looks for lagging followers twice per replica.lag.time.max.ms (ReplicaManager), so this is the mean. */
const LAG_TIMES_TO_SHRINK = 1.25;

interface Assignment extends Pick<Broker, "rack" | "home"> {
  member: Member;
  /** When it stopped serving, or Infinity while it serves. */
  leftUs: Micros;
  /** Whether it leads partitions, which it has neither handed over nor lost to another broker. */
  isLeader: boolean;
  /** The brokers that have writes which it lacks, and since when. */
  readonly behindUs: Map<Assignment, Micros>;
}

export class Partitions implements PartitionedWrites {
  /** The plans of the brokers in each centre. */
  plans: ReadonlyMap<number, WritePlan> = new Map();
  /** The mean time of a confirmed write, without lost packets. */
  latencyUs: Micros = 0;
  /** The fraction of the writes that are not confirmed. */
  stoppedFraction = 1;
  readonly #core: ClusterCore;
  readonly #model: PartitionModel;
  readonly #members: Members;
  readonly #replication: Replication;
  #assigned: readonly Assignment[] = [];
  /** When the followers behind each cut link leave the ISR. */
  #shrinksUs: ReadonlyMap<string, Micros> = new Map();
  #plannedFor = "";
  #hasLostVolumes = false;

  constructor(core: ClusterCore, model: PartitionModel, members: Members, replication: Replication) {
    this.#replication = replication;
    this.#core = core;
    this.#model = model;
    this.#members = members;
  }

  takeOver(warm: Partitions): boolean {
    return everyPair(
      this.#assigned,
      warm.#assigned,
      (own, other) =>
        own.member.pod.id === other.member.pod.id && own.rack === other.rack && own.home === other.home,
    );
  }

  get nextUs(): Micros {
    return Math.min(...[...this.#shrinksUs.values()].filter((us) => us > this.#core.sim.now));
  }

  /** Whether some partition has writes that no running broker has. */
  get hasLostData(): boolean {
    const holders = new Set(this.#members.started.filter(({ positionUs }) => positionUs !== NO_DATA));
    if (this.#hasLostVolumes || this.#assigned.length === 0) return this.#hasLostVolumes;
    const brokers = this.#brokers(holders, new Set());
    return this.#topics.some(({ factor }) => hasOfflinePartitions(brokers, factor));
  }

  /** Must be called before a broker that has started empty copies the others, which may not have its partitions. */
  checkVolumes(): void {
    const isEmpty = ({ member }: Assignment): boolean =>
      member.positionUs === NO_DATA && this.#members.runs(member);
    if (this.#assigned.some(isEmpty)) this.#hasLostVolumes = this.hasLostData;
  }

  /** `registered` has the ids of the pods that are not fenced. */
  update(serving: readonly Member[], registered: ReadonlySet<number>): void {
    const members = this.#members;
    const live = new Set(serving.filter(({ holdsData, pod }) => holdsData && members.centreOf(pod) >= 0));
    const origins = new Map([...live].map((one) => [members.homeOf(one), one]));
    this.#assign();
    const cuts = this.#followCuts(origins);
    this.#followLeaders(live, registered);
    this.#followLogs(live, cuts);
    const blamed = this.#assigned.find(({ member }) => !live.has(member)) ?? this.#assigned[0];
    const state = {
      brokers: this.#brokers(live, registered),
      of: blamed?.member.pod.workload ?? "",
      origins: [...origins].map(([centre, one]) => ({ centre, waits: this.#replication.waitsFrom(one) })),
      cuts,
    };
    const key = JSON.stringify(state);
    if (key !== this.#plannedFor)
      this.plans = live.size === 0 ? new Map() : planPartitions(state, this.#topics);
    this.#plannedFor = key;
    this.#measure([...live], state.brokers.filter((one) => one.state === "silent").length);
  }

  get #topics(): TopicModel[] {
    const { length } = this.#assigned;
    return topicsOf(this.#model).map((one) => ({
      ...one,
      factor: Math.min(one.factor, length),
      minInSync: Math.min(one.minInSync, length),
    }));
  }

  /** The partitions are on the brokers that the manifests ask for, as far as these have started before any failure. */
  #assign(): void {
    const { all, primary, hasFailureBegun } = this.#members;
    const { cluster, members } = primary.instance;
    const brokers = all.filter((one) => one.cluster === cluster && one.holdsData && one.node >= 0);
    const assigned = new Map(
      this.#assigned.flatMap((one) => (one.member.cluster === cluster ? [[one.member, one]] : [])),
    );
    const wanted = sum(members, ({ role, replicas }) => (ROLES[role].holdsData ? replicas : 0));
    if (
      assigned.size <
      Math.max(...topicsOf(this.#model).map(({ factor }) => factor), hasFailureBegun ? 0 : wanted)
    ) {
      this.#assigned = brokers.map((member) => assigned.get(member) ?? this.#assignmentOf(member));
      return;
    }
    // A Deployment replaces a broker under a new name.
    for (const added of brokers.filter((one) => !assigned.has(one))) {
      const vacant = this.#assigned.find(
        ({ member }) =>
          member.pod.workload === added.pod.workload && member.pod.removed && !all.includes(member),
      );
      if (vacant !== undefined) vacant.member = added;
    }
  }

  #assignmentOf(member: Member): Assignment {
    const { rackLabel = "" } = this.#model;
    const home = this.#members.homeOf(member);
    const label = this.#core.model.topology.nodes[member.node]?.labels[rackLabel];
    return {
      member,
      home,
      rack: label ?? (isZoneLabel(rackLabel) ? String(home) : ""),
      leftUs: Infinity,
      isLeader: false,
      behindUs: new Map(),
    };
  }

  #brokers(live: ReadonlySet<Member>, registered: ReadonlySet<number>): Broker[] {
    const lost = this.#assigned.filter(({ member }) => !live.has(member));
    return this.#assigned.map(({ member, rack, home, behindUs }) => {
      if (!live.has(member))
        return { rack, home, centre: -1, state: registered.has(member.pod.id) ? "silent" : "lost" };
      const isStale = lost.some((one) => (behindUs.get(one) ?? Infinity) < one.leftUs);
      return { rack, home, centre: this.#members.homeOf(member), state: isStale ? "stale" : "inSync" };
    });
  }

  /** A broker that is shut down moves its leaders first. Any other keeps them until it is fenced. */
  #followLeaders(live: ReadonlySet<Member>, registered: ReadonlySet<number>): void {
    const [successor] = live;
    for (const one of this.#assigned) {
      const { member, leftUs } = one;
      if (live.has(member)) one.isLeader = true;
      else if (leftUs === Infinity && member.pod.deletingUs >= 0) one.isLeader = false;
      else if (one.isLeader && successor !== undefined && !registered.has(member.pod.id)) {
        one.isLeader = false;
        const atUs = Math.min(leftUs, this.#core.sim.now);
        if (this.#topics.some(({ factor }) => factor > 1))
          this.#replication.replaceBroker(atUs, 1 / this.#assigned.length, successor);
      }
    }
  }

  /** A broker falls behind while it is out of the ISR, and catches up only from one that serves and that it reaches. */
  #followLogs(live: ReadonlySet<Member>, cuts: Readonly<Record<string, boolean>>): void {
    const members = this.#members;
    const { now } = this.#core.sim;
    const leaders = this.#assigned.filter(({ member }) => live.has(member));
    for (const one of this.#assigned) {
      const isLive = live.has(one.member);
      one.leftUs = isLive ? Infinity : Math.min(one.leftUs, now);
      if (isLive && one.behindUs.size === 0 && this.#shrinksUs.size === 0) continue;
      for (const leader of leaders) {
        const isAwaited = cuts[`${members.homeOf(leader.member)}/${members.homeOf(one.member)}`];
        // A broker that is itself behind a lost one cannot lead the partitions that the two share.
        const isOut = isLive ? isAwaited === false : (leader.behindUs.get(one) ?? Infinity) >= one.leftUs;
        if (isLive && isAwaited === undefined) one.behindUs.delete(leader);
        else if (isOut && !one.behindUs.has(leader)) one.behindUs.set(leader, now);
      }
    }
  }

  /** A broker that still reaches the controller is not fenced, so each leader has to notice that it lags. */
  #followCuts(origins: ReadonlyMap<number, Member>): Record<string, boolean> {
    const { now } = this.#core.sim;
    const shrinksUs = now + Math.round(LAG_TIMES_TO_SHRINK * this.#model.lagTimeUs);
    const cuts = [...origins].flatMap(([from, leader]) =>
      [...origins].flatMap(([to, follower]) =>
        this.#members.reaches(leader, follower) ? [] : `${from}/${to}`,
      ),
    );
    this.#shrinksUs = new Map(cuts.map((cut) => [cut, this.#shrinksUs.get(cut) ?? shrinksUs]));
    return Object.fromEntries([...this.#shrinksUs].map(([cut, us]) => [cut, us > now]));
  }

  #measure(live: readonly Member[], silentCount: number): void {
    const members = this.#members;
    let [confirmed, stopped, totalUs] = [0, silentCount, 0];
    for (const [centre, { length }] of Map.groupBy(live, (one) => members.homeOf(one))) {
      for (const part of this.plans.get(centre) ?? []) {
        const weight = length * part.fraction;
        if (part.kind === "confirmed") {
          confirmed += weight;
          totalUs += weight * this.#replication.timeOfUs(part.stages.flat());
        } else stopped += weight;
      }
    }
    this.latencyUs = confirmed === 0 ? 0 : Math.round(totalUs / confirmed);
    this.stoppedFraction = confirmed === 0 ? 1 : stopped / (stopped + confirmed);
  }
}
