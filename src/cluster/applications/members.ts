/** The pods of one application, and what each of them can reach. */
import type { Micros } from "../../base/units/time.js";
import { meanDelayUs } from "../../topology/routing.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import { type ApplicationModel, ROLES, type Role } from "./rules/model.js";
import { majorityOf, reachesQuorum } from "./rules/quorum.js";
import { type Copy, NO_DATA } from "./write-log.js";

/** A member keeps its identity and its data when a pod of the same name replaces its pod. */
export interface Member extends Copy {
  votes: boolean;
  readonly holdsData: boolean;
  readonly canLead: boolean;
  /** A random number that breaks ties in elections. */
  readonly rank: number;
  pod: PodRecord;
  /** The node on which it last ran, or -1. */
  node: number;
  /** The time of the last write when it last followed the leader, or -1. */
  syncedUs: Micros;
  /** A runbook has stopped a `fenced` member, and has gone on without a `detached` one, which does not know that. */
  standing: "active" | "fenced" | "detached";
  /** Whether it must copy the whole store before it follows the leader again. */
  needsRebuild: boolean;
}

interface VotingWorkload {
  readonly workload: string;
  readonly initial: number;
  /** Its record in the store, if it can be scaled. */
  readonly scaled: { readonly replicas: number } | undefined;
  voters: number;
}

export class Members {
  /** The members whose processes ran at the last {@link refresh}. */
  started: readonly Member[] = [];
  /** Those of them that are neither fenced nor detached. */
  running: readonly Member[] = [];
  /** The voters that a forced quorum has left out. */
  readonly outvoted = new Set<Member>();
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #isRunning: (pod: PodRecord) => boolean;
  readonly #byName = new Map<string, Member>();
  readonly #voting: readonly VotingWorkload[];
  /** The results of {@link hasQuorum} since the last refresh. All members of a centre reach the same others. */
  readonly #hasQuorumIn = new Map<number, boolean>();
  /** How many voters a forced quorum has left out, including those without a pod. */
  #outvotedCount = 0;
  /** The members whose volumes have been deleted, each with the pod that may still use its own. */
  readonly #losingVolume = new Map<Member, PodRecord>();

  constructor(core: ClusterCore, model: ApplicationModel, isRunning: (pod: PodRecord) => boolean) {
    this.#core = core;
    this.#model = model;
    this.#isRunning = isRunning;
    const scalable = [...core.store.statefulSets, ...core.store.deployments];
    this.#voting = model.members
      .filter(({ role }) => ROLES[role].votes)
      .map(({ workload, replicas }) => ({
        workload,
        initial: replicas,
        voters: replicas,
        scaled: scalable.find((one) => one.workload === workload),
      }));
  }

  add(pod: PodRecord, role: Role): void {
    const known = this.#byName.get(pod.name);
    if (known !== undefined) known.pod = pod;
    else {
      const rank = this.#core.noise.uniform("application-rank");
      const { replicas = 0 } = this.#model.members.find(({ workload }) => workload === pod.workload) ?? {};
      const isAdded = pod.owner.kind === "StatefulSet" && pod.ordinal >= replicas;
      const needsRebuild = isAdded && ROLES[role].holdsData && this.#model.recovery !== undefined;
      const state = { node: -1, syncedUs: -1, standing: "active", needsRebuild } as const;
      this.#byName.set(pod.name, {
        ...ROLES[role],
        rank,
        pod,
        positionUs: needsRebuild ? NO_DATA : 0,
        ...state,
      });
    }
  }

  get all(): Member[] {
    return [...this.#byName.values()];
  }

  of(pod: PodRecord): Member | undefined {
    const member = this.#byName.get(pod.name);
    return member?.pod === pod ? member : undefined;
  }

  volumeDeleted(pod: PodRecord): void {
    const member = this.of(pod);
    if (member !== undefined) this.#losingVolume.set(member, pod);
  }

  refresh(): void {
    for (const [member, pod] of this.#losingVolume) {
      if (member.pod === pod && this.#isRunning(pod)) continue;
      this.#losingVolume.delete(member);
      if (member.holdsData) discardData(member);
      member.node = -1;
      member.standing = "active";
    }
    for (const [name, { pod }] of this.#byName) {
      if (pod.removed && pod.owner.kind === "ReplicaSet" && !this.#isRunning(pod)) this.#byName.delete(name);
    }
    this.started = this.all.filter(({ pod }) => pod.node >= 0 && this.#isRunning(pod));
    for (const member of this.started) if (member.node !== member.pod.node) this.#moveToPod(member);
    this.#findRunning();
    this.#rejoin();
    for (const one of this.#voting) {
      const started = this.running.filter(({ pod }) => pod.workload === one.workload).length;
      one.voters = Math.max(one.initial, Math.min(one.scaled?.replicas ?? 0, Math.max(one.voters, started)));
    }
  }

  /** Goes on without the members that `survivor` does not reach. With `outvotes`, they no longer count as voters. */
  detachFrom(survivor: Member, outvotes: boolean): void {
    const kept = this.running.filter((one) => this.reaches(survivor, one));
    if (outvotes)
      this.#outvotedCount = Math.max(0, this.#allVoters - kept.filter(({ votes }) => votes).length);
    for (const member of this.all.filter((one) => !kept.includes(one))) {
      if (member.standing === "active") member.standing = "detached";
      if (!outvotes || !member.votes) continue;
      member.votes = false;
      this.outvoted.add(member);
    }
    this.#findRunning();
  }

  readmit(member: Member): void {
    member.standing = "active";
    this.#findRunning();
  }

  /** Returns whether the member had lost its vote. */
  restoreVote(member: Member): boolean {
    if (!this.outvoted.delete(member)) return false;
    member.votes = true;
    this.#outvotedCount = Math.max(0, this.#outvotedCount - 1);
    this.#hasQuorumIn.clear();
    return true;
  }

  #findRunning(): void {
    this.running = this.started.filter(({ standing }) => standing === "active");
    this.#hasQuorumIn.clear();
  }

  /**
   * Detached members adopt the newer configuration when they meet it, as Sentinels do. A Raft group keeps its old
   * one, and a primary without an election has none.
   */
  #rejoin(): void {
    const { serves, election } = this.#model;
    if (serves === "majority" || (serves === "primary" && election === "none")) return;
    for (const member of this.started.filter(({ standing }) => standing === "detached"))
      if (this.running.some((other) => this.reaches(member, other))) this.readmit(member);
  }

  /** Without a persistent volume, the data stays behind on the old node, and so do its configuration and its fence. */
  #moveToPod(member: Member): void {
    const { pod, node, holdsData } = member;
    const home = this.homeOf(member);
    member.node = pod.node;
    if (node < 0 || !holdsData || this.#model.recovery === undefined) return;
    if (pod.template.spec.volumes.some((one) => one.claimName ?? one.volumeClaimTemplate)) return;
    discardData(member);
    if (member.standing === "detached" || this.homeOf(member) !== home) member.standing = "active";
  }

  /** Returns the centre in which the member last ran, or else that of its pod, or -1. */
  homeOf({ node, pod }: Member): number {
    return this.#core.model.topology.nodes[node < 0 ? pod.node : node]?.centre ?? -1;
  }

  runs(member: Member): boolean {
    return this.running.includes(member);
  }

  /** A former leader that has restarted without its data cannot simply continue. */
  canResume(leader: Member): boolean {
    return this.runs(leader) && leader.positionUs !== NO_DATA;
  }

  /**
   * A pod that scaling adds becomes a voter when it has started. Scaling below the initial size removes no voter,
   * because the others still expect it.
   */
  get voters(): number {
    if (this.#outvotedCount === 0) return this.#allVoters;
    return Math.max(this.#allVoters - this.#outvotedCount, this.running.filter(({ votes }) => votes).length);
  }

  get #allVoters(): number {
    return this.#voting.reduce((sum, { voters }) => sum + voters, 0);
  }

  get quorum(): number {
    return this.#outvotedCount === 0 ? this.fullQuorum : Math.min(this.fullQuorum, majorityOf(this.voters));
  }

  /** The quorum of all voters, including those that a forced quorum has left out. */
  get fullQuorum(): number {
    return this.#model.quorum ?? majorityOf(this.#allVoters);
  }

  readonly reaches = (a: Member, b: Member): boolean =>
    this.#core.network.nodesConnected(a.pod.node, b.pod.node);

  hasQuorum(member: Member): boolean {
    const centre = this.centreOf(member.pod);
    const hasQuorum =
      this.#hasQuorumIn.get(centre) ?? reachesQuorum(member, this.running, this.reaches, this.quorum);
    if (centre >= 0) this.#hasQuorumIn.set(centre, hasQuorum);
    return hasQuorum;
  }

  /**
   * With a quorum below a majority, both sides of a network partition can have one. The primary is then on the
   * side with more centres, where most clients are, or else on the side with more voters.
   */
  isOnLosingSide(member: Member): boolean {
    if (this.quorum >= majorityOf(this.voters)) return false;
    const others = this.running.filter((other) => !this.reaches(member, other) && this.hasQuorum(other));
    const votersOf = (one: Member): number =>
      this.running.filter((other) => other.votes && this.reaches(one, other)).length;
    return others.some(
      (other) =>
        (this.#centresReached(other) - this.#centresReached(member) || votersOf(other) - votersOf(member)) >
        0,
    );
  }

  #centresReached({ pod }: Member): number {
    const { model, network } = this.#core;
    const own = this.centreOf(pod);
    return own < 0 ? 0 : model.topology.centres.filter(({ id }) => network.connected(own, id)).length;
  }

  /** Returns the centre from which the pod can send requests, or -1 if its node is off the network. */
  centreOf({ node }: PodRecord): number {
    if (node < 0 || !this.#core.network.nodeOnNetwork(node)) return -1;
    return this.#core.model.topology.nodes[node]?.centre ?? -1;
  }

  reachesApi(pod: PodRecord): boolean {
    const centre = this.centreOf(pod);
    return centre >= 0 && this.#core.api.writable(centre);
  }

  /** The mean round-trip time between two members, on the current routes. It counts as 0 within a centre. */
  roundTripUs(a: Member, b: Member): Micros {
    const { topology } = this.#core.model;
    const [from = -1, to = -1] = [a, b].map(({ pod }) => topology.nodes[pod.node]?.centre);
    if (from === to) return 0;
    const { network } = this.#core;
    return meanDelayUs(network.route(from, to)) + meanDelayUs(network.route(to, from));
  }
}

function discardData(member: Member): void {
  member.positionUs = NO_DATA;
  member.needsRebuild = true;
  member.syncedUs = -1;
}
