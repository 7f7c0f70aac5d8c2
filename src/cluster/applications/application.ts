/** The state of one application during a run: its leader, the pods that serve, and the leader's label. */

import type { DataDamage } from "../../base/failures/fault-injector.ts";
import type { CauseName } from "../../base/metrics/conditions.ts";
import { measurement } from "../../base/metrics/metric-table.ts";
import { shortLived } from "../../base/units/short-lived.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { Damage } from "./damage.ts";
import { DataSteps } from "./data-steps.ts";
import { createElection, type Election } from "./elections.ts";
import { Leadership } from "./leadership.ts";
import type { LinkShares } from "./link-shares.ts";
import { type Member, Members } from "./members.ts";
import { Partitions } from "./partitions.ts";
import { Removals } from "./removals.ts";
import { Replication } from "./replication.ts";
import { Rivals } from "./rivals.ts";
import type { ApplicationModel, Role } from "./rules/model.ts";
import { stalledBy, throttled, toPrimary, type WritePlan } from "./rules/write-plan.ts";
import { Shards } from "./shards.ts";
import { NO_DATA } from "./write-log.ts";
import { planWrite } from "./write-routes.ts";

const LABEL_RETRY_US = SECOND;

/** Why pods that run do not serve. */
export interface Outage {
  readonly condition: "noQuorum" | "noPrimary";
  readonly cause: CauseName;
}

const DAMAGED: Outage = { condition: "noPrimary", cause: "dataDamaged" };

export interface NamedOutage extends Outage {
  /** The workload that the application is named after. A proxy or a data node has no quorum of its own to lose. */
  readonly of: string;
}

export class Application {
  readonly model: ApplicationModel;
  readonly members: Members;
  /** The pods of the application's operator. */
  readonly operators = new Set<PodRecord>();
  /** The pods that are part of the working application. */
  serving: ReadonlySet<PodRecord> = new Set();
  /** The leader's pod while it is in office. */
  primary: PodRecord | undefined;
  /** The pod that has the primary's label in the API. */
  labelled: PodRecord | undefined;
  /** The ids of the pods used by clients that follow the application's own view, in ascending order. */
  advertised: readonly number[] = [];
  outage: Outage | undefined;
  /** The pods that run, but answer nothing because they are fenced, detached or behind. */
  withheld: ReadonlySet<PodRecord> = new Set();
  /** What the writes to each pod wait for. A pod that has a plan but does not serve still answers reads. */
  plans: ReadonlyMap<PodRecord, WritePlan> = new Map();
  /** Set if volumes can hang. */
  isHung: ((pod: PodRecord) => boolean) | undefined;
  readonly steps: DataSteps;
  readonly #core: ClusterCore;
  readonly #election: Election;
  readonly #replication: Replication;
  readonly #leadership: Leadership;
  readonly #rivals: Rivals;
  readonly #removals: Removals | undefined;
  /** If there are shards, they take the place of the one leadership and its replication. */
  readonly #shards: Shards | undefined;
  readonly #partitions: Partitions | undefined;
  readonly #client: ApiClient | undefined;
  readonly #onLabelled: () => void;
  #isLabelling = false;
  #labelRetryUs: Micros = Infinity;
  /** For each advertised pod that has stopped serving, when its loss is detected. */
  #dropsUs: ReadonlyMap<number, Micros> = new Map();
  /** When clients that still use a silent primary find its successor. */
  #rediscoversUs: Micros = Infinity;
  /** When the automation promotes a standby cluster. */
  #promotesUs: Micros = Infinity;
  #hasServed = false;
  /** Without a leader: the member that last stood for those that accept the writes. */
  #writer: Member | undefined;
  /** The nodes of `synchronousOn` that had no standby when the first failure began. */
  #nodesWithoutStandby: string[] | undefined;

  /** `onLabelled` is called when the API has answered a write of the leader's label. */
  constructor(
    core: ClusterCore,
    model: ApplicationModel,
    isRunning: (pod: PodRecord) => boolean,
    onLabelled: () => void,
    shares: LinkShares,
    stores: readonly ClusterStore[],
  ) {
    this.#core = core;
    this.model = model;
    this.#onLabelled = onLabelled;
    this.members = new Members(core, model, isRunning, stores);
    this.#election = createElection(core, model, this.members, () => [...this.operators].filter(isRunning));
    const { members } = this;
    const election = this.#election;
    const replication = new Replication<Member>(core, model, members, shares);
    this.#rivals = new Rivals(core, model, members, replication);
    const leadership = new Leadership(core, model, members, election, replication, this.#rivals);
    this.#replication = replication;
    members.onEmptyStart = shortLived(() => replication.startEmpty());
    this.#leadership = leadership;
    this.steps = new DataSteps(core, model, { members, election, replication, leadership });
    this.#removals = model.removal && new Removals(core, model, this.members);
    this.#shards = model.shards && new Shards(core, model, model.shards, isRunning, shares);
    this.#partitions = model.partitions && new Partitions(core, model.partitions, members, replication);
    replication.partitions = this.#partitions;
    const hasLabels = model.services.some(({ endpoints }) => endpoints.endsWith("Label"));
    this.#client = hasLabels ? core.api.client(model.name, () => this.#labellingCentre(), 0, 0) : undefined;
  }

  takeOver(warm: Application): boolean {
    return (
      this.labelled?.id === warm.labelled?.id &&
      this.members.takeOver(warm.members) &&
      this.#leadership.takeOver(warm.#leadership) &&
      this.#replication.takeOver(warm.#replication) &&
      (warm.#partitions === undefined || this.#partitions?.takeOver(warm.#partitions) === true) &&
      (warm.#shards === undefined || this.#shards?.takeOver(warm.#shards) === true)
    );
  }

  /** When {@link update} must be called even if nothing else changes. */
  get nextUs(): Micros {
    return Math.min(
      (this.#shards ?? this.#leadership).nextUs,
      this.#removals?.nextUs ?? Infinity,
      this.#replication.waitsUntilUs,
      this.#replication.transfers.nextUs,
      this.#rivals.nextUs,
      this.members.heartbeats.nextUs,
      this.#partitions?.nextUs ?? Infinity,
      this.#promotesUs > this.#core.sim.now ? this.#promotesUs : Infinity,
      this.#labelRetryUs,
      this.#rediscoversUs,
      ...this.#dropsUs.values(),
    );
  }

  get isAtRest(): boolean {
    const hasTwoWriters = this.#rivals.rows().some(({ untilUs }) => untilUs === null);
    return Math.min(this.nextUs, this.steps.nextUs) === Infinity && !hasTwoWriters && !this.isDamaged;
  }

  add(pod: PodRecord, role: Role): void {
    if (this.#shards !== undefined) this.#shards.add(pod, role);
    else
      this.members.add(pod, role, (member, orphan) => {
        if (this.#hasRivals) this.#leadership.podReplaced(member, orphan);
      });
  }

  update(): void {
    const { members } = this;
    this.#replication.advance();
    members.refresh();
    this.#shards?.update();
    if (this.serving.size > 0) this.#partitions?.checkVolumes();
    let working = this.#working();
    if (this.#promotesStandby(working)) working = this.#working();
    if (this.model.recovery !== undefined) this.#followRecovery();
    if (this.#hasRivals) this.#rivals.update(this.#leadership);
    const serving = this.isDamaged ? [] : working.filter(({ pod }) => !this.withheld.has(pod));
    this.serving = new Set(serving.map(({ pod }) => pod));
    this.#hasServed ||= serving.length > 0;
    this.outage =
      (this.#hasServed || this.isDamaged) && serving.length === 0 ? this.whyNotServing() : undefined;
    this.#advertise();
    this.#partitions?.update(serving, new Set(this.advertised));
    this.#planWrites(serving);
    this.#label();
  }

  /** The application must be updated afterwards. */
  damageData(damage: DataDamage): void {
    this.#replication.advance();
    this.#replication.backups.noticeDamage(damage);
  }

  /** The damage that no restore has undone yet. */
  get damage(): Damage | undefined {
    return this.#replication.backups.damage;
  }

  get isDamaged(): boolean {
    return this.#replication.isDamaged;
  }

  get skippedSmartShutdown(): boolean {
    return this.#leadership.skippedSmartShutdown;
  }

  failureBegan(): void {
    this.#nodesWithoutStandby ??= this.#findNodesWithoutStandby();
    this.members.hasFailureBegun = true;
    this.#replication.failureBegan();
    for (const leadership of this.#leaderships) leadership.failureBegan();
  }

  /** They name the roles that could not start where `workload.placement` puts them. */
  get warnings(): string[] {
    const lacks = (node: string, role: string): string =>
      `workload.placement: ${this.model.name} has no member on ${node} that can start as its ${role}`;
    return [
      ...this.#leaderships.flatMap(({ awaitedNode }) =>
        awaitedNode === undefined ? [] : lacks(awaitedNode, "primary"),
      ),
      ...(this.#nodesWithoutStandby ?? this.#findNodesWithoutStandby()).map((node) =>
        lacks(node, "synchronous standby"),
      ),
    ];
  }

  #findNodesWithoutStandby(): string[] {
    const { members, model } = this;
    return (model.synchronousOn ?? []).filter(
      (node) => !members.running.some((one) => one !== this.#leadership.leader && members.isOn(one, node)),
    );
  }

  get #leaderships(): Leadership[] {
    return this.#shards?.leaderships ?? [this.#leadership];
  }

  /** Returns why a running pod does not serve. If other pods do, it is cut off from them. */
  whyNotServing(): Outage {
    const { serves } = this.model;
    const condition = serves === "primary" ? "noPrimary" : "noQuorum";
    if (this.isDamaged) return DAMAGED;
    if (this.#shards !== undefined) {
      const cause = this.#shards.whyNotServing();
      return { condition: cause === "tooFewMasters" ? "noQuorum" : "noPrimary", cause };
    }
    if (this.serving.size > 0) return { condition, cause: "membersCutOff" };
    if (this.#leadership.isStopped) return { condition: "noPrimary", cause: "restoring" };
    if (this.#leadership.successor !== undefined)
      return { condition: "noPrimary", cause: this.steps.isBusy ? "manualFailover" : "failover" };
    if (this.steps.awaitsProvider && this.#leadership.whyNoLeader() !== "failover")
      return { condition: "noPrimary", cause: "noProviderApi" };
    if (this.members.hasStartedEmpty) return { condition: "noPrimary", cause: "startedEmpty" };
    if (this.#hasOnlyStandbys())
      return { condition: "noPrimary", cause: this.#promotesUs < Infinity ? "failover" : "notPromoted" };
    if (this.#leadership.leader?.standing === "fenced" && !this.#leadership.isFailingOver)
      return { condition: "noPrimary", cause: "fenced" };
    if (this.stalledPod) return { condition: "noPrimary", cause: "storageDown" };
    if (this.#removals?.blocksWrites) return { condition: "noPrimary", cause: "memberLost" };
    if (this.#leadership.isInOffice) return { condition: "noPrimary", cause: "noSyncReplica" };
    const obstacle = serves === "quorum" ? "tooFewMembers" : this.#election.obstacle();
    if (obstacle === "tooFewMembers") {
      if (this.members.lacksHolders) return { condition: "noPrimary", cause: "belowMinReplicas" };
      const voters = this.members.primary.running.filter(({ votes }) => votes).length;
      return {
        condition: "noQuorum",
        cause: voters < this.members.primary.quorum ? obstacle : "membersCutOff",
      };
    }
    return { condition: "noPrimary", cause: obstacle ?? this.#leadership.whyNoLeader() };
  }

  /** Returns why a pod outside the primary cluster refuses a Service, or undefined for any other pod. */
  whyStandbyRefuses(pod: PodRecord, isGlobal: boolean): Outage | undefined {
    const { members, outage } = this;
    const member = members.of(pod);
    if (member === undefined || !members.isStandby(member) || this.isDamaged) return undefined;
    const condition = "noPrimary";
    const isEmpty = member.positionUs === NO_DATA;
    const { successor, isStopped } = this.#leadership;
    if (outage !== undefined && (successor !== undefined || isStopped || this.#hasOnlyStandbys()))
      return outage;
    if (outage !== undefined && isGlobal && members.primary.running.length > 0) return outage;
    if (members.separate.has(member.cluster))
      return { condition, cause: isEmpty ? "notRestored" : "leftOutCluster" };
    if (isEmpty) return { condition, cause: "standbyEmpty" };
    return { condition, cause: isGlobal ? "failover" : "standbyCluster" };
  }

  results(): ReturnType<Replication["results"]> {
    const { name, reportsData, writesPerSecond } = this.model;
    const rows = [...this.#rivals.rows(), ...this.steps.rows];
    if (!reportsData) return { metrics: [], conditions: rows };
    const { strandedUs } = this.#rivals;
    const { metrics, conditions } =
      this.#shards?.results() ??
      this.#replication.results(this.#leadership.leader ?? this.#writer, strandedUs);
    if (this.#hasRivals && writesPerSecond !== undefined)
      metrics.push(measurement("writesStranded", name, (strandedUs / SECOND) * writesPerSecond));
    return { metrics, conditions: [...conditions, ...rows] };
  }

  /**
   * The pods that keep their role while their volumes hang, because their heartbeats and locks need no disk. Any other
   * member with such a volume counts as down: it neither votes nor confirms, and cannot be promoted.
   */
  get officeHolders(): PodRecord[] {
    if (this.#shards !== undefined) return this.#shards.masters;
    const { leader, isInOffice } = this.#leadership;
    if (leader === undefined || !isInOffice) return [];
    const others = this.#partitions
      ? this.members.running.filter(({ holdsData }) => holdsData)
      : this.#replication.namedReplicas;
    return [
      leader,
      ...others.filter((one) => this.members.runs(one) && this.members.reaches(leader, one)),
    ].map(({ pod }) => pod);
  }

  /** The pod whose hung volume stops all writes, if there is one. */
  get stalledPod(): PodRecord | undefined {
    return this.isHung && this.#shards === undefined ? this.officeHolders.find(this.isHung) : undefined;
  }

  /** What a restore would lose now, or Infinity if no backup survives. `below` is a damage of the storage of its volumes. */
  sinceBackupUs(below?: Damage): Micros {
    const { backups } = this.#replication;
    const damage = below ?? backups.damage;
    return (damage ? backups.lossBy(damage) : backups.loss()).missingUs;
  }

  get isPartlyStopped(): boolean {
    return this.#replication.isPartlyStopped;
  }

  /** Whether a runbook has turned off its synchronous replication. */
  get isRelaxed(): boolean {
    return this.#replication.isRelaxed;
  }

  /** Without a step, only a single primary can be replaced while it accepts writes. */
  get #hasRivals(): boolean {
    return this.model.recovery !== undefined || this.model.serves === "primary";
  }

  #working(): readonly Member[] {
    return this.#shards?.serving ?? (this.model.serves === "quorum" ? this.#leaderless() : this.#led());
  }

  /** The data of an application without a leader is modelled only in several clusters. */
  #leaderless(): readonly Member[] {
    const { members } = this;
    for (const one of members.running) members.restoreVoteIfReached(one);
    const working = members.primary.running.filter(
      (member) => !this.#leadership.isStopped && members.hasQuorum(member),
    );
    if (!this.model.reportsData && this.model.acrossClusters === undefined) return working;
    const writer = this.#replication.log.best(working.filter(({ holdsData }) => holdsData));
    this.#writer = writer ?? this.#writer;
    this.#replication.follow(writer);
    return writer === undefined ? [] : working;
  }

  /**
   * Runs the automation of `promoteAfter`, and returns whether it has acted. A standby cannot tell a primary that is
   * lost from one that is cut off (Patroni's docs/ha_multi_dc.rst), so it is promoted in both cases.
   */
  #promotesStandby(working: readonly Member[]): boolean {
    const afterUs = this.model.acrossClusters?.promoteAfterUs;
    if (afterUs === undefined) return false;
    const { members } = this;
    const { sim, model } = this.#core;
    const { leader, isInOffice, successor } = this.#leadership;
    const writers = leader !== undefined && isInOffice ? [leader] : working;
    const standbys = members.running.filter((one) => members.isStandby(one));
    const isLost =
      (this.#hasServed || sim.now >= model.warmUpUs) &&
      successor === undefined &&
      !this.#leadership.isStopped &&
      standbys.length > 0 &&
      !standbys.some((one) => writers.some((writer) => members.reaches(one, writer)));
    this.#promotesUs = isLost ? Math.min(this.#promotesUs, sim.now + afterUs) : Infinity;
    if (sim.now < this.#promotesUs || !this.steps.promoteStandby()) return false;
    this.#promotesUs = Infinity;
    return true;
  }

  #hasOnlyStandbys(): boolean {
    const { primary, running } = this.members;
    return primary.running.length === 0 && running.some((one) => one.canLead && one.positionUs !== NO_DATA);
  }

  #followRecovery(): void {
    const { members, model } = this;
    const { transfers } = this.#replication;
    for (const one of members.running)
      if (!one.holdsData && model.serves === "primary") members.restoreVoteIfReached(one);
    const isWithheld = (one: Member): boolean =>
      one.standing !== "active" ||
      one.awaitsCleanData === true ||
      (model.serves !== "quorum" && transfers.isBehind(one));
    const withheld = members.started.filter(isWithheld).map(({ pod }) => pod);
    if (withheld.length !== this.withheld.size || withheld.some((pod) => !this.withheld.has(pod)))
      this.withheld = new Set(withheld);
    transfers.report();
  }

  /** Advances the failover, and returns the members that reach a leader that accepts writes. */
  #led(): readonly Member[] {
    this.#leadership.update();
    const leader = this.#leadership.isInOffice ? this.#leadership.leader : undefined;
    this.primary = leader?.pod;
    this.#removals?.update(leader);
    this.#replication.follow(this.#removals?.blocksWrites || this.stalledPod ? undefined : leader);
    this.#replication.lostShardsFraction = undefined;
    if (
      leader === undefined &&
      this.model.sharded &&
      !this.isDamaged &&
      this.#hasServed &&
      !this.#leadership.isStopped
    ) {
      const { running, count } = this.members.primary;
      const working = running.filter((one) => this.members.hasQuorum(one));
      this.#replication.lostShardsFraction = Math.max(
        0,
        1 - working.filter(({ votes }) => votes).length / count,
      );
      return working;
    }
    if (leader === undefined || !this.#replication.log.isWritable) return [];
    return this.members.primary.running.filter((one) => this.members.reaches(one, leader));
  }

  #planWrites(serving: readonly Member[]): void {
    if (this.#shards !== undefined) return;
    const { members, outage } = this;
    const leader = this.#leadership.isInOffice ? this.#leadership.leader : undefined;
    const plans = new Map<PodRecord, WritePlan>();
    for (const member of serving) {
      const plan =
        this.#partitions && member.holdsData
          ? this.#partitions.plans.get(members.homeOf(member))
          : planWrite(member, leader, this.model, members, this.#replication);
      if (plan !== undefined) plans.set(member.pod, throttled(plan, this.#replication.carriedFraction));
    }
    if (leader !== undefined && outage !== undefined && !this.isDamaged)
      for (const member of members.primary.running.filter((one) => members.reaches(one, leader))) {
        const readPath = member.holdsData ? [] : [toPrimary(members.homeOf(member), members.homeOf(leader))];
        plans.set(member.pod, stalledBy(outage.cause, readPath));
      }
    this.plans = plans;
  }

  /** A member that joins is advertised at once. One that is lost stays until its loss has been detected. */
  #advertise(): void {
    const { serves, services } = this.model;
    if (this.#partitions === undefined && !services.some(({ endpoints }) => endpoints === "direct")) return;
    const used = this.#shards?.masters ?? (serves === "primary" ? this.#discovered() : this.serving);
    if (used === undefined) return;
    if (used === this.serving) this.#detectLosses();
    const pods = [...[...used].map(({ id }) => id), ...this.#dropsUs.keys()].sort((a, b) => a - b);
    if (pods.join() !== this.advertised.join()) this.advertised = pods;
  }

  /** Returns the primary in office, unless the clients still wait for the previous one. */
  #discovered(): PodRecord[] | undefined {
    const { sim, noise, store } = this.#core;
    const { name, rediscoveryUs } = this.model;
    const { primary } = this;
    const [former] = this.advertised;
    const isAwaited =
      rediscoveryUs !== undefined &&
      primary !== undefined &&
      former !== undefined &&
      !this.members.heartbeats.connects(store.pod(former).node, primary.node);
    if (isAwaited && this.#rediscoversUs === Infinity)
      this.#rediscoversUs = sim.now + noise.us(`rediscovery/${name}`, rediscoveryUs);
    if (isAwaited && sim.now < this.#rediscoversUs) return undefined;
    this.#rediscoversUs = Infinity;
    return primary && [primary];
  }

  #detectLosses(): void {
    const { sim, noise, store } = this.#core;
    const { name, detectionUs, handover } = this.model;
    const dropsUs = new Map<number, Micros>();
    for (const id of this.advertised) {
      const pod = store.pod(id);
      if (this.serving.has(pod) || (handover && pod.deletingUs >= 0)) continue;
      const atUs = this.#dropsUs.get(id) ?? sim.now + noise.us(`detection/${name}`, detectionUs);
      if (atUs > sim.now) dropsUs.set(id, atUs);
    }
    this.#dropsUs = dropsUs;
  }

  /** Moves the primary's label, which needs a write to the API. */
  #label(): void {
    const { primary } = this;
    const { sim } = this.#core;
    if (sim.now >= this.#labelRetryUs) this.#labelRetryUs = Infinity;
    if (this.#client === undefined || primary === undefined || primary === this.labelled) return;
    const { firstPrimary, primaryOn = [] } = this.model;
    const isMovedInSnapshot = sim.now === 0 && primaryOn.length > 0;
    if (isMovedInSnapshot || (this.labelled === undefined && primary.name === firstPrimary)) {
      this.labelled = primary;
      return;
    }
    if (this.#isLabelling || this.#labelRetryUs < Infinity || this.#labellingCentre() < 0) return;
    this.#isLabelling = true;
    this.#client.submitNoop((outcome) => {
      this.#isLabelling = false;
      if (outcome === "ok") this.labelled = primary;
      else this.#labelRetryUs = sim.now + LABEL_RETRY_US;
      this.#onLabelled();
    });
  }

  #labellingCentre(): number {
    const { leader } = this.#leadership;
    return leader === undefined ? -1 : this.#election.labellingCentre(leader);
  }
}
