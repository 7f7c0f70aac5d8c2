/** The pods of one application, and what each of them can reach. */
import type { Micros } from "../../base/units/time.js";
import { mean } from "../../engine/variates.js";
import { linkBetween } from "../../topology/topology.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import { type ApplicationModel, ROLES, type Role } from "./rules/model.js";
import { majorityOf, reachesQuorum } from "./rules/quorum.js";

/** A member keeps its identity and its data when a pod of the same name replaces its pod. */
export interface Member {
  readonly votes: boolean;
  readonly holdsData: boolean;
  readonly canLead: boolean;
  /** A random number that breaks ties in elections. */
  readonly rank: number;
  pod: PodRecord;
  syncedUs: Micros;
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
  running: readonly Member[] = [];
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #isRunning: (pod: PodRecord) => boolean;
  readonly #byName = new Map<string, Member>();
  readonly #voting: readonly VotingWorkload[];
  /** The results of {@link hasQuorum} since the last refresh. All members of a centre reach the same others. */
  readonly #hasQuorumIn = new Map<number, boolean>();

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
      this.#byName.set(pod.name, { ...ROLES[role], rank, pod, syncedUs: -1 });
    }
  }

  of(pod: PodRecord): Member | undefined {
    const member = this.#byName.get(pod.name);
    return member?.pod === pod ? member : undefined;
  }

  refresh(): void {
    for (const [name, { pod }] of this.#byName) {
      if (pod.removed && pod.owner.kind === "ReplicaSet" && !this.#isRunning(pod)) this.#byName.delete(name);
    }
    this.running = [...this.#byName.values()].filter(({ pod }) => pod.node >= 0 && this.#isRunning(pod));
    this.#hasQuorumIn.clear();
    for (const one of this.#voting) {
      const started = this.running.filter(({ pod }) => pod.workload === one.workload).length;
      one.voters = Math.max(one.initial, Math.min(one.scaled?.replicas ?? 0, Math.max(one.voters, started)));
    }
  }

  runs(member: Member): boolean {
    return this.running.includes(member);
  }

  /**
   * A pod that scaling adds becomes a voter when it has started. Scaling below the initial size removes no voter,
   * because the others still expect it.
   */
  get voters(): number {
    return this.#voting.reduce((sum, { voters }) => sum + voters, 0);
  }

  get quorum(): number {
    return this.#model.quorum ?? majorityOf(this.voters);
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

  /** The mean round-trip time between two members. It counts as 0 within a centre. */
  roundTripUs(a: Member, b: Member): Micros {
    const { topology } = this.#core.model;
    const [from = -1, to = -1] = [a, b].map(({ pod }) => topology.nodes[pod.node]?.centre);
    if (from === to) return 0;
    return mean(linkBetween(topology, from, to).oneWayUs) + mean(linkBetween(topology, to, from).oneWayUs);
  }
}
