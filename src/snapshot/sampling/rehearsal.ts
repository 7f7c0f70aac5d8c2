/** A cluster whose replicas are placed and moved by the real scheduler, while no time passes. */

import { assert, present } from "../../base/assert.js";
import { type RandomStream, RandomStreams } from "../../engine/random.js";
import { mean } from "../../engine/variates.js";
import type { Pod } from "../../kube/api/pods.js";
import { linkBetween } from "../../topology/topology.js";
import { type ClusterOptions, PlacementCluster, podKey } from "../cluster.js";
import { schedulePending } from "../schedule.js";
import { firstRoles, type Roles, rolesAfterAbsence, type Surroundings } from "./roles.js";
import type { Replica, StartedCluster } from "./started-cluster.js";

export class Rehearsal {
  readonly started: StartedCluster;
  readonly cluster: PlacementCluster;
  readonly random: RandomStream;
  roles: readonly Roles[];
  /** The current pod of each replica, by the replica's key. */
  readonly #pods: Map<string, Pod>;
  /** The keys of the pods that have no node. */
  #pending: string[] = [];

  private constructor(started: StartedCluster, cluster: PlacementCluster, seed: string, from?: Rehearsal) {
    this.started = started;
    this.cluster = cluster;
    this.random = new RandomStreams(seed).stream("history");
    this.roles = (from ?? started).roles;
    this.#pods = new Map(from ? from.#pods : []);
  }

  /** Returns the cluster before any replica is created. */
  static of(started: StartedCluster, options: ClusterOptions): Rehearsal {
    return new Rehearsal(started, PlacementCluster.of(started.objects, { ...options, volumes: true }), "");
  }

  /** Returns an independent copy with other random numbers. */
  fork(seed: string): Rehearsal {
    assert(this.isComplete, "only a cluster at rest is copied");
    return new Rehearsal(this.started, this.cluster.copy(Number.POSITIVE_INFINITY, seed), seed, this);
  }

  /** Whether every replica that was created has a node. */
  get isComplete(): boolean {
    return this.#pending.length === 0;
  }

  podOf({ key }: Pick<Replica, "key">): Pod {
    return present(this.#pods.get(key), "the replica was created");
  }

  nodeOf(replica: Pick<Replica, "key">): string | undefined {
    return this.cluster.find(podKey(this.podOf(replica)))?.node;
  }

  replicasOn(nodes: readonly string[]): Replica[] {
    return nodes
      .flatMap((node) => this.cluster.podsOn(node))
      .flatMap(({ key }) => this.started.replicas.get(key) ?? []);
  }

  /** Creates a pod for the replica. Without `node`, it is Pending until {@link schedule} is called. */
  create(replica: Replica, pod = replica.revisions[0], node?: string): void {
    this.#pods.set(replica.key, pod);
    const { key } = this.cluster.addPod(pod);
    if (node === undefined) this.#pending.push(key);
    else this.cluster.bind(key, node);
  }

  delete(pod: Pod): void {
    this.cluster.removePod(podKey(pod));
    this.cluster.deleteEphemeralClaims(pod);
  }

  /** Deletes the pods at the same time, and schedules their replacements in this order. */
  replace(replicas: readonly Replica[]): void {
    for (const replica of replicas) {
      this.delete(this.podOf(replica));
      this.create(replica, this.podOf(replica));
    }
    this.schedule();
  }

  schedule(): void {
    const { cluster } = this;
    const waiting = (keys: readonly string[]) =>
      [...new Set(keys)].flatMap((key) => cluster.find(key) ?? []).filter(({ node }) => node === undefined);
    const { evicted } = schedulePending(cluster, waiting(this.#pending));
    const preempted = [...evicted.keys()].filter((key) => this.started.replicas.has(key));
    this.#pending = waiting([...this.#pending, ...preempted]).map(({ key }) => key);
  }

  /** Gives the stores the roles of a new cluster, unless their pods are pinned. */
  elect(): void {
    const isPinned = ({ group }: Roles): boolean =>
      this.started.workloads.some((one) => one.name === group.application.name && one.isPinned);
    this.roles = this.roles.map((one) => (isPinned(one) ? one : firstRoles(one, this.#surroundings)));
  }

  /** Moves the roles away from replicas that go down together. */
  failOver(replicas: readonly Replica[]): void {
    const [away, around] = [new Set(replicas.map(({ key }) => key)), this.#surroundings];
    this.roles = this.roles.map((one) => rolesAfterAbsence(one, away, around));
  }

  get #surroundings(): Surroundings {
    const { topology } = this.started.model;
    const centreOf: Surroundings["centreOf"] = (member) => {
      const node = this.nodeOf(member);
      return topology.nodes.find(({ name }) => name === node)?.centre ?? 0;
    };
    const distanceUs: Surroundings["distanceUs"] = (from, to) =>
      centreOf(from) === centreOf(to)
        ? 0
        : mean(linkBetween(topology, centreOf(from), centreOf(to)).oneWayUs);
    return { random: this.random, centreOf, distanceUs };
  }
}
