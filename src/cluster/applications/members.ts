/**
 * The pods of one application, and what each of them can reach. If it runs in several clusters, the members of each vote
 * only among themselves, and only those of the primary cluster can lead. The others are a standby, which knows nothing
 * of the primary cluster but its replication stream (Patroni's docs/standby_cluster.rst, and CloudNativePG's
 * docs/src/replica_cluster.md).
 */

import { present } from "../../base/assert.ts";
import { everyPair } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { startsEmpty } from "../volumes/stored-data.ts";
import { Heartbeats } from "./heartbeats.ts";
import { LeftOut } from "./left-out.ts";
import { OldSide } from "./old-side.ts";
import type { Replica, Replicas } from "./replicas.ts";
import type { DataStorage } from "./rules/model.ts";
import {
  type ApplicationModel,
  type DataStep,
  hasOneCopy,
  hasPods,
  instancesOf,
  ROLES,
  type Role,
} from "./rules/model.ts";
import type { Procedure } from "./rules/procedures.ts";
import { majorityOf, reachesQuorum } from "./rules/quorum.ts";
import { Voters } from "./voters.ts";
import { NO_DATA } from "./write-log.ts";

/** A member keeps its identity and its data when a pod of the same name replaces its pod. */
export interface Member extends Replica {
  readonly canLead: boolean;
  /** A random number that breaks ties in elections. */
  rank: number;
  pod: PodRecord;
  /** The node on which it last ran, or -1. */
  node: number;
  /** The pod in which it last ran. */
  ranIn?: PodRecord;
}

export class Members implements Replicas<Member> {
  /** The members whose processes ran at the last {@link refresh}. */
  started: readonly Member[] = [];
  /** Those of them that are neither fenced nor detached. */
  running: readonly Member[] = [];
  /** The voters that a forced quorum has left out. */
  readonly outvoted = new Set<Member>();
  /** The voters of the cluster whose members can lead. */
  primary: Voters;
  /** The clusters that do not follow the primary one. Their members are detached. */
  readonly separate = new Set<number>();
  readonly heartbeats: Heartbeats;
  readonly leftOut: LeftOut = new LeftOut(this);
  readonly oldSide: OldSide;
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #isRunning: (pod: PodRecord) => boolean;
  readonly #byName = new Map<string, Member>();
  readonly #voters: ReadonlyMap<number, Voters>;
  readonly #firstPrimaryCluster: number;
  /** The results of {@link hasQuorum} since the last refresh. All members of a centre reach the same others. */
  readonly #hasQuorumIn = new Map<number, boolean>();
  /** The members whose volumes have been deleted, each with the pod that may still use its own. */
  readonly #losingVolume = new Map<Member, PodRecord>();
  /** A run begins with members that have the data. That holds only for those that start before a failure. */
  hasFailureBegun = false;
  keepsData: (member: Member) => boolean = () => false;
  /** Called if the only copy of a store that nothing can restore is lost. Its new pod then begins an empty one. */
  onEmptyStart: () => void = () => {};
  /** With one copy: the member that started last. Each pod of a Deployment is a member of its own. */
  #holder: Member | undefined;
  /** Whether its volume has been deleted since, although it may still run. */
  #hasNewVolume = false;

  /** `stores` has the store of each cluster. */
  constructor(
    core: ClusterCore,
    model: ApplicationModel,
    isRunning: (pod: PodRecord) => boolean,
    stores: readonly ClusterStore[] = [],
  ) {
    this.#core = core;
    this.#model = model;
    this.#isRunning = isRunning;
    this.heartbeats = new Heartbeats(core, model.name, model);
    this.oldSide = new OldSide(core, this, isRunning);
    const instances = instancesOf(model);
    this.#voters = new Map(
      instances.map((one) => [one.cluster, new Voters(one, stores[one.cluster] ?? core.store)]),
    );
    const cluster = model.acrossClusters?.primary ?? instances[0]?.cluster ?? 0;
    this.#firstPrimaryCluster = cluster;
    this.primary = this.votersOf({ cluster });
    if (model.acrossClusters?.mode === "none")
      for (const one of instances) if (one.cluster !== cluster) this.separate.add(one.cluster);
  }

  takeOver(warm: Members): boolean {
    return everyPair(this.all, warm.all, (own, other) => {
      own.rank = other.rank;
      own.positionUs = other.positionUs;
      own.syncedUs = other.syncedUs;
      return own.pod.id === other.pod.id && own.needsRebuild === other.needsRebuild;
    });
  }

  /** `onOrphan` is called if the pod replaces one that may still run. */
  add(pod: PodRecord, role: Role, onOrphan?: (member: Member, orphan: Member) => void): void {
    const known = this.#byName.get(keyOf(pod));
    if (known !== undefined) {
      const orphan = onOrphan && this.oldSide.podReplaced(known, hasVolume(known.pod));
      known.pod = pod;
      if (orphan !== undefined) onOrphan?.(known, orphan);
    } else {
      const rank = this.#core.noise.uniform("application-rank");
      const needsRebuild = this.#startsEmpty(pod, role);
      const state = { node: -1, syncedUs: -1, standing: "active", needsRebuild } as const;
      this.#byName.set(keyOf(pod), {
        ...ROLES[role],
        cluster: pod.cluster ?? 0,
        rank,
        pod,
        positionUs: needsRebuild ? NO_DATA : 0,
        ...state,
      });
    }
  }

  #startsEmpty({ cluster = 0, workload, owner, ordinal }: PodRecord, role: Role): boolean {
    const { recovery, instances, acrossClusters, serves } = this.#model;
    const { holdsData, votes } = ROLES[role];
    const { instance } = this.votersOf({ cluster });
    const { replicas = 0 } = instance.members.find((one) => one.workload === workload) ?? {};
    if (cluster !== this.#firstPrimaryCluster && (acrossClusters?.mode === "none" || replicas === 0))
      return holdsData || (votes && serves !== "primary");
    // The pods of an instance that starts without any have nowhere to copy from, and begin a store of their own.
    if (instances !== undefined && !hasPods(instance)) return false;
    return owner.kind === "StatefulSet" && ordinal >= replicas && holdsData && recovery !== undefined;
  }

  get isPlaced(): boolean {
    return this.#model.isPlaced === true;
  }

  get all(): Member[] {
    return [...this.#byName.values()];
  }

  of(pod: PodRecord): Member | undefined {
    const member = this.#byName.get(keyOf(pod));
    return member?.pod === pod ? member : undefined;
  }

  votersOf({ cluster }: Pick<Member, "cluster">): Voters {
    return present(this.#voters.get(cluster), "the cluster has the application");
  }

  /** Whether the member is outside the primary cluster. */
  isStandby({ cluster }: Pick<Member, "cluster">): boolean {
    return cluster !== this.primary.instance.cluster;
  }

  lagOf(member: Member): Micros {
    const { acrossClusters, replication, serves, partitions } = this.#model;
    if (acrossClusters && this.isStandby(member)) return acrossClusters.lagUs;
    // Without a leader, a quorum has every write, and repairs the others. So has each in-sync replica of a partition.
    return serves === "quorum" || partitions ? 0 : replication.lagUs;
  }

  /**
   * Makes the successor's cluster the primary one. If that is forced, neither the former one nor a standby that the
   * successor does not reach learns of it.
   */
  moveTo(successor: Member, isForced: boolean): void {
    const isTold = (cluster: number): boolean =>
      this.isStandby({ cluster }) &&
      this.votersOf({ cluster }).running.some((one) => this.reaches(successor, one));
    const others = this.all.filter(({ cluster }) => cluster !== successor.cluster);
    for (const member of others.filter(({ cluster }) => isForced && !isTold(cluster))) {
      this.separate.add(member.cluster);
      member.needsRebuild ||= member.holdsData && this.#model.recovery?.rewinds !== true;
    }
    for (const member of this.all)
      if (member.cluster === successor.cluster && member.standing === "detached") this.readmit(member);
    this.primary = this.votersOf(successor);
    this.#findRunning();
  }

  volumeDeleted(pod: PodRecord): void {
    const member = this.of(pod);
    if (member !== undefined) this.#losingVolume.set(member, pod);
    if (this.#holder === undefined) return;
    this.#losingVolume.set(this.#holder, this.#holder.pod);
    this.#hasNewVolume = true;
  }

  refresh(): void {
    for (const [member, pod] of this.#losingVolume) {
      if (member.pod === pod && this.#isRunning(pod)) continue;
      this.#losingVolume.delete(member);
      if (member.holdsData) discardData(member);
      member.node = -1;
      this.#startAnew(member);
    }
    for (const [name, { pod }] of this.#byName) {
      if (pod.removed && pod.owner.kind === "ReplicaSet" && !this.#isRunning(pod)) this.#byName.delete(name);
    }
    this.started = this.all.filter(({ pod }) => pod.node >= 0 && this.#isRunning(pod));
    for (const member of this.started)
      if (member.node !== member.pod.node || member.ranIn !== member.pod) this.#moveToPod(member);
    this.#findRunning();
    this.leftOut.update();
    this.oldSide.update();
    for (const voters of this.#voters.values()) voters.followScaling();
  }

  /**
   * Goes on without the members of its cluster that `survivor` does not reach, and without the primary `ignored` and
   * its replicas. With `outvotes`, they no longer count as voters.
   */
  detachFrom(survivor: Member, outvotes: boolean, rule: Procedure["leftOut"], ignored?: Member): void {
    const voters = this.votersOf(survivor);
    const staysBehind = (one: Member): boolean =>
      ignored !== undefined && one !== survivor && one.holdsData && this.reaches(ignored, one);
    const kept = voters.running.filter((one) => !staysBehind(one) && this.reaches(survivor, one));
    // A member without data or a vote to lose has nothing that keeps it from following a new primary.
    const hasOwnState = (one: Member): boolean =>
      outvotes || this.#model.election === "none" || (one.holdsData && one.positionUs !== NO_DATA);
    const others = this.all.filter(
      (one) => one.cluster === survivor.cluster && !kept.includes(one) && hasOwnState(one),
    );
    for (const member of others) this.leftOut.add(member, staysBehind(member) ? "continue" : rule, survivor);
    if (outvotes) voters.keepOnly(kept.filter(({ votes }) => votes).length);
    for (const member of others) {
      if (member.standing === "active") member.standing = "detached";
      if (!outvotes || !member.votes) continue;
      member.votes = false;
      this.outvoted.add(member);
    }
    this.#findRunning();
  }

  /** Takes the votes of the members that wait for restored data. Each gets its own back when it has caught up. */
  outvoteEmpty(survivor: Member): void {
    const voters = this.all.filter(({ cluster, votes }) => cluster === survivor.cluster && votes);
    const empty = voters.filter(({ awaitsCleanData }) => awaitsCleanData);
    if (empty.length === 0) return;
    this.votersOf(survivor).keepOnly(voters.length - empty.length);
    for (const member of empty) {
      member.votes = false;
      this.outvoted.add(member);
    }
    this.#findRunning();
  }

  readmit(member: Member): void {
    member.standing = "active";
    this.leftOut.delete(member);
    this.oldSide.fencedCentres.delete(this.homeOf(member));
    this.separate.delete(member.cluster);
    this.#findRunning();
  }

  /** Returns whether the member had lost its vote. */
  restoreVote(member: Member): boolean {
    if (!this.outvoted.delete(member)) return false;
    member.votes = true;
    this.votersOf(member).restoreOne();
    this.#hasQuorumIn.clear();
    return true;
  }

  /**
   * Restores the vote once all members with a quorum reach the member. If it has rejoined through a third centre, its
   * vote would undo the forced quorum of those that are still cut off from it.
   */
  restoreVoteIfReached(member: Member): void {
    const isCutOff = (one: Member): boolean => !this.reaches(one, member) && this.hasQuorum(one);
    if (this.outvoted.has(member) && !this.votersOf(member).running.some(isCutOff)) this.restoreVote(member);
  }

  #findRunning(): void {
    for (const member of this.#byName.values())
      if (member.standing === "active" && this.separate.has(member.cluster)) member.standing = "detached";
    this.running = this.started.filter(({ standing }) => standing === "active");
    for (const [cluster, voters] of this.#voters)
      voters.running = this.running.filter((one) => one.cluster === cluster);
    this.#hasQuorumIn.clear();
  }

  #startAnew(member: Member): void {
    this.oldSide.emptied(member);
    member.standing = this.leftOut.emptied(member) ? "detached" : "active";
  }

  /** Without a persistent volume, the data stays behind on the old node, and so do its configuration and its fence. */
  #moveToPod(member: Member): void {
    const { pod, node, holdsData } = member;
    const home = this.homeOf(member);
    const former = this.#holder ?? member;
    const isLeftBehind = holdsData && this.#leavesData(former.ranIn, pod);
    member.node = pod.node;
    member.ranIn = pod;
    if (!holdsData) return;
    if (hasOneCopy(this.#model)) this.#holder = member;
    if (this.#hasNewVolume) discardData(former);
    this.#hasNewVolume = false;
    if ((node < 0 && this.#startsTooLate(member)) || (former !== member && former.positionUs === NO_DATA))
      discardData(member);
    if (!isLeftBehind) return;
    if (this.#holder !== undefined && this.#model.recovery === undefined) this.onEmptyStart();
    else for (const one of [former, member]) discardData(one);
    if (member.standing === "detached" || this.homeOf(member) !== home) this.#startAnew(member);
  }

  /** Pods that declare no storage keep their data, unless the scenario describes how they get it back. */
  #leavesData(former: PodRecord | undefined, pod: PodRecord): boolean {
    if (former === undefined || former === pod) return false;
    const storage = this.storageOf(pod) ?? "none";
    if (storage !== "none") return startsEmpty(storage, former, pod);
    return this.#model.recovery !== undefined && former.node !== pod.node && !hasVolume(pod);
  }

  /** The scheduler decides where the only pod of a store runs, so a restore acts wherever its location reaches. */
  centresOf({ kind, centres }: DataStep): readonly number[] {
    if (kind !== "restoreData" || !hasOneCopy(this.#model)) return centres;
    const { model, network } = this.#core;
    return model.topology.centres.flatMap(({ id }) =>
      centres.some((one) => network.connected(one, id)) ? id : [],
    );
  }

  storageOf({ workload, cluster = 0 }: PodRecord): DataStorage | undefined {
    return this.votersOf({ cluster }).instance.members.find((one) => one.workload === workload)?.storage;
  }

  /** Whether the only copy was lost, and a pod runs without it. */
  get hasStartedEmpty(): boolean {
    return this.#holder?.positionUs === NO_DATA && this.started.includes(this.#holder);
  }

  /**
   * Whether a member that starts for the first time lacks even the data from before the run. The start of a run stands
   * for normal operation, so one that finds a member with the data has it too. The new pod of a Deployment can have the
   * volume of an old one, and the members of a store without writes begin it together.
   */
  #startsTooLate(member: Member): boolean {
    if (!this.hasFailureBegun) return false;
    if (member.cluster !== this.#firstPrimaryCluster) return true;
    const holders = this.all.filter(({ holdsData, syncedUs }) => holdsData && syncedUs >= 0);
    const isReached = holders.some((one) => this.started.includes(one) && this.reaches(member, one));
    return member.pod.owner.kind === "StatefulSet" && holders.length > 0 && !isReached;
  }

  /** Returns the centre in which the member last ran, or else that of its pod, or -1. */
  homeOf({ node, pod }: Member): number {
    return this.heartbeats.hosts.centreOf(node < 0 ? pod.node : node);
  }

  isOn({ pod }: Member, node: string): boolean {
    return this.#core.model.topology.nodes[pod.node]?.name === node;
  }

  synchronousFirst(replicas: readonly Member[]): readonly Member[] {
    const named: Member[] = [];
    for (const node of this.#model.synchronousOn ?? []) {
      const member = replicas.find((one) => this.isOn(one, node) && !named.includes(one));
      if (member !== undefined) named.push(member);
    }
    return named.length === 0 ? replicas : [...new Set([...named, ...replicas])];
  }

  runs(member: Member): boolean {
    return this.running.includes(member);
  }

  /** A former leader that has restarted without its data cannot simply continue. */
  canResume(leader: Member): boolean {
    return this.runs(leader) && leader.positionUs !== NO_DATA;
  }

  readonly reaches = (a: Member, b: Member): boolean => this.heartbeats.connects(a.pod.node, b.pod.node);

  /** Returns the members that work together in its cluster, even if that does not follow the primary one. */
  peersOf({ cluster }: Member): readonly Member[] {
    return this.separate.has(cluster)
      ? this.started.filter((one) => one.cluster === cluster && one.standing === "detached")
      : this.votersOf({ cluster }).running;
  }

  hasQuorum(member: Member): boolean {
    // Outside the cluster, a standby can share its centre with other members.
    const centre = this.isPlaced ? -1 : this.centreOf(member.pod);
    const voters = this.votersOf(member);
    const hasQuorum =
      this.#hasQuorumIn.get(centre) ??
      (reachesQuorum(member, this.peersOf(member), this.reaches, voters.quorum) &&
        this.#reachesHolders(member));
    if (centre >= 0 && !this.heartbeats.isSilent(centre, centre)) this.#hasQuorumIn.set(centre, hasQuorum);
    return hasQuorum;
  }

  get lacksHolders(): boolean {
    const holders = this.primary.running.filter(({ holdsData }) => holdsData);
    return holders.length > 0 && !holders.some((one) => this.#reachesHolders(one));
  }

  #reachesHolders(member: Member): boolean {
    const { holdersMin } = this.#model;
    if (holdersMin === undefined) return true;
    return (
      this.peersOf(member).filter((one) => one.holdsData && this.reaches(member, one)).length >= holdersMin
    );
  }

  /**
   * With a quorum below a majority, both sides of a network partition can have one. The primary is then on the
   * side with more centres, where most clients are, or else on the side with more voters.
   */
  isOnLosingSide(member: Member): boolean {
    const { quorum, count, running } = this.votersOf(member);
    if (quorum >= majorityOf(count)) return false;
    const others = running.filter((other) => !this.reaches(member, other) && this.hasQuorum(other));
    const votersOf = (one: Member): number =>
      running.filter((other) => other.votes && this.reaches(one, other)).length;
    return others.some(
      (other) =>
        (this.#centresReached(other) - this.#centresReached(member) || votersOf(other) - votersOf(member)) >
        0,
    );
  }

  #centresReached({ pod }: Member): number {
    const { model, network } = this.#core;
    const own = this.centreOf(pod);
    return own < 0
      ? 0
      : model.topology.centres.filter(
          ({ id }) => network.connected(own, id) && !this.heartbeats.isSilent(own, id),
        ).length;
  }

  /** Returns the centre from which the pod can send requests, or -1 if its node is off the network. */
  centreOf({ node }: PodRecord): number {
    const { hosts } = this.heartbeats;
    return node >= 0 && hosts.isOnNetwork(node) ? hosts.centreOf(node) : -1;
  }

  reachesApi(pod: PodRecord): boolean {
    const centre = this.centreOf(pod);
    return centre >= 0 && !this.heartbeats.losesLock(centre) && this.#core.api.writable(centre);
  }

  isOnNetwork({ pod }: Member): boolean {
    return this.centreOf(pod) >= 0;
  }

  isLeaving({ pod }: Member): boolean {
    return pod.deletingUs >= 0;
  }

  reachesLock({ pod }: Member): boolean {
    if (!this.#model.lock?.isInEtcd) return this.reachesApi(pod);
    const centre = this.centreOf(pod);
    return (
      centre >= 0 && !this.heartbeats.losesLock(centre) && this.#core.api.etcdRoute(centre) !== undefined
    );
  }
}

function keyOf({ cluster = 0, name }: PodRecord): string {
  return `${cluster}/${name}`;
}

function discardData(member: Member): void {
  member.positionUs = NO_DATA;
  member.needsRebuild = true;
  member.syncedUs = -1;
}

function hasVolume({ template }: PodRecord): boolean {
  return template.spec.volumes.some((one) => one.claimName ?? one.volumeClaimTemplate);
}
