/** A cluster whose replicas and roles are moved by events, while no time passes. */

import { present } from "../../base/assert.ts";
import { type RandomStream, RandomStreams } from "../../engine/random.ts";
import { mean } from "../../engine/variates.ts";
import type { Pod } from "../../kube/api/pods.ts";
import type { RepairedSite } from "../../outages/placement-kinds.ts";
import { linkBetween } from "../../topology/topology.ts";
import { type ClusterOptions, PlacementCluster, podKey } from "../cluster.ts";
import { slotsOn } from "../counting.ts";
import { Placer } from "./placer.ts";
import {
  type AssignedRoles,
  firstRoles,
  type RoleContext,
  rolesAfterAbsence,
  rolesWithPrimaryIn,
} from "./roles.ts";
import type { ReplacedPod, StartedCluster } from "./started-cluster.ts";

export class Rehearsal extends Placer {
  readonly started: StartedCluster;
  readonly random: RandomStream;
  roles: readonly AssignedRoles[];
  /** What a history has done besides moving pods. */
  repair: RepairedSite | undefined;
  updatedDaemonSets: readonly string[] | undefined;
  /** The current pod of each replica, by the replica's key. */
  readonly #pods: Map<string, Pod>;
  readonly #pendingAtFirst: number;

  private constructor(started: StartedCluster, cluster: PlacementCluster, seed = "", from?: Rehearsal) {
    super(cluster, started.replicas);
    this.started = started;
    this.random = new RandomStreams(seed).stream("history");
    this.roles = (from ?? started).roles;
    this.#pods = new Map(from ? from.#pods : []);
    this.#pendingAtFirst = from?.pending.length ?? 0;
    this.enqueue(from?.pending.map((key) => cluster.pod(key)) ?? []);
  }

  /** Returns the cluster before any replica is created. */
  static of(started: StartedCluster, options: ClusterOptions): Rehearsal {
    return new Rehearsal(started, PlacementCluster.of(started.objects, { ...options, volumes: true }));
  }

  override fork(variation: Partial<ClusterOptions>, attempts?: number): Rehearsal {
    return new Rehearsal(this.started, this.cluster.copy(attempts, variation), variation.seed, this);
  }

  /** Whether more pods are Pending than in the original of this copy. A real rollout or upgrade would not end like that. */
  get isStuck(): boolean {
    return this.pending.length > this.#pendingAtFirst;
  }

  podOf({ key }: Pick<ReplacedPod, "key">): Pod {
    return present(this.#pods.get(key), "the replica was created");
  }

  nodeOf(replica: Pick<ReplacedPod, "key">): string | undefined {
    return this.cluster.find(podKey(this.podOf(replica)))?.node;
  }

  replicasOn(nodes: readonly string[]): ReplacedPod[] {
    return nodes
      .flatMap((node) => this.cluster.podsOn(node))
      .flatMap(({ key }) => this.started.replicas.get(key) ?? []);
  }

  /** Creates a pod for the replica. Without `node`, it is Pending until {@link schedule} is called. */
  create(replica: ReplacedPod, pod = replica.revisions[0], node?: string): void {
    this.#pods.set(replica.key, pod);
    const added = this.cluster.addPod(pod);
    if (node === undefined) this.enqueue([added]);
    else this.cluster.bind(added.key, node);
  }

  /** Adds a pod that has its node already. The newest replicas there make way for it, as in a preemption. */
  admit(pod: Pod): void {
    const { node, info } = this.cluster.addPod(pod);
    const name = present(node, "the pod has a node");
    const [{ cache }, id] = [this.cluster, this.cluster.nodeId(name)];
    const isOverfull = (): boolean =>
      cache.podCount(id) > cache.podsMax(id) || slotsOn(this.cluster, name, info.shape.requests) < 0;
    if (!isOverfull()) return;
    for (const replica of this.replicasOn([name]).toReversed()) {
      if (!isOverfull()) break;
      this.delete(this.podOf(replica));
      this.create(replica, this.podOf(replica));
    }
    this.schedule();
  }

  delete(pod: Pod): void {
    this.cluster.removePod(podKey(pod));
    this.cluster.deleteEphemeralClaims(pod);
  }

  /** Deletes the pods at the same time, and schedules their replacements in this order. */
  replace(replicas: readonly ReplacedPod[]): void {
    for (const replica of replicas) {
      this.delete(this.podOf(replica));
      this.create(replica, this.podOf(replica));
    }
    this.schedule();
  }

  /** Gives the stores the roles of a new cluster, unless their pods are pinned. */
  elect(): void {
    const isPinned = ({ group }: AssignedRoles): boolean =>
      group.application.primaryOn !== undefined ||
      this.started.workloads.some((one) => one.name === group.application.name && one.isPinned);
    this.roles = this.roles.map((one) => (isPinned(one) ? one : firstRoles(one, this.#surroundings)));
  }

  /** Moves the roles away from replicas that go down together. */
  failOver(replicas: readonly ReplacedPod[]): void {
    const [away, around] = [new Set(replicas.map(({ key }) => key)), this.#surroundings];
    this.roles = this.roles.map((one) => rolesAfterAbsence(one, away, around));
  }

  /** Gives the store that has this workload a primary in one of the centres, as a promotion or a switchover does. */
  movePrimary(workload: string, centres: readonly number[]): void {
    const around = this.#surroundings;
    this.roles = this.roles.map((roles) =>
      roles.group.application.members.some((member) => member.workload === workload)
        ? rolesWithPrimaryIn(roles, centres, around)
        : roles,
    );
  }

  get #surroundings(): RoleContext {
    const { topology } = this.started.model;
    const centreOf: RoleContext["centreOf"] = (member) => {
      const node = this.nodeOf(member);
      return topology.nodes.find(({ name }) => name === node)?.centre ?? 0;
    };
    const distanceUs: RoleContext["distanceUs"] = (from, to) =>
      centreOf(from) === centreOf(to)
        ? 0
        : mean(linkBetween(topology, centreOf(from), centreOf(to)).oneWayUs);
    return { random: this.random, centreOf, distanceUs };
  }
}
