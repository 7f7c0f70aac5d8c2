/**
 * A store outside the cluster. It replicates, fails over and obeys runbooks as an application does. Each member is a
 * process that has the form of a bare pod, with its centre in the place of a node (hosts.ts). No API knows these records.
 */
import { shortLived } from "../../base/units/short-lived.ts";
import { emptyPodSpec } from "../../kube/api/pods.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import { Application, type Outage } from "./application.ts";
import type { LinkShares } from "./link-shares.ts";
import type { Role } from "./rules/model.ts";
import { type PlacedStoreModel, ruleOf, storageWorkersIn } from "./rules/places.ts";
import type { WritePlan } from "./rules/write-plan.ts";

export interface PlacedState {
  /** The centre of the primary in office, or -1. A client must reach it. */
  readonly centre: number;
  /** What a write waits for there. During an `outage`, it is set if the primary still answers reads. */
  readonly plan: WritePlan | undefined;
  readonly outage: Outage | undefined;
  /** The centres of the primary, and of the replicas that reach it and have caught up. */
  readonly usable: readonly number[];
}

export interface Machines {
  hasMachine(node: number): boolean;
}

export class PlacedStore {
  readonly model: PlacedStoreModel;
  readonly application: Application;
  /** For each centre, how many failures of the store itself keep its members there down. */
  readonly failureCounts = new Map<number, number>();
  /** Whether the volume of a pod has depended on it. */
  isUsed = false;
  /** Whether it has served while the lost workers could have held enough of its replicas to stop it. */
  hasServedByChance = false;
  /** Whether a pod was removed while it wrote only to replicas that were cut off from the others. */
  hasDiverged = false;
  readonly #core: ClusterCore;
  readonly #machines: Machines;
  /** For each member on a worker: the first workers of its centre, and how many of them the members before it occupy. */
  readonly #hosts: readonly { readonly workers: readonly number[]; readonly rank: number }[];
  /** By centre: the workers that can have data. A new one gets it only while the store serves. */
  readonly #holders = new Map<number, readonly number[]>();

  constructor(core: ClusterCore, model: PlacedStoreModel, shares: LinkShares, machines: Machines) {
    const isRunning = (pod: PodRecord): boolean =>
      this.#hasHost(pod, (node) => this.#isUp(node)) && this.#reachesVolume(pod);
    const places = model.isOnWorkers ? [...model.centres, ...model.witnesses] : [];
    this.#hosts = places.map((centre, index) => ({
      workers: storageWorkersIn(centre, core.model.topology),
      rank: places.slice(0, index).filter((one) => one === centre).length,
    }));
    for (const centre of places) this.#holders.set(centre, storageWorkersIn(centre, core.model.topology));
    this.#core = core;
    this.#machines = machines;
    this.model = model;
    this.application = new Application(core, ruleOf(model), isRunning, () => {}, shares, []);
    this.application.members.keepsData = shortLived(({ pod }) =>
      this.#hasHost(pod, (node) => core.network.isNodePowered(node)),
    );
    let count = 0;
    const add = (centre: number, role: Role, cluster = 0): void =>
      this.application.add(processOf(model.name, count++, centre, cluster), role);
    for (const centre of model.centres) add(centre, "member");
    for (const centre of model.witnesses) add(centre, "arbiter");
    for (const [index, centre] of (model.standby?.centres ?? []).entries()) add(centre, "member", index + 1);
  }

  update(): void {
    this.#followWorkers();
    this.application.update();
    if (!this.model.isOnWorkers) return;
    const { serving, members, model } = this.application;
    const { confirmations, timeoutUs } = model.replication;
    const needed = timeoutUs === Infinity && confirmations !== "majority" ? confirmations + 1 : 1;
    const replicas = [...serving].filter((pod) => members.of(pod)?.holdsData);
    const certain = replicas.filter(({ id, node: centre }) => {
      const { workers = [], rank = 0 } = this.#hosts[id] ?? {};
      // The time of a rebuild is not known, so a worker that was replaced still counts as lost.
      const holders = this.#holders.get(centre) ?? [];
      const lost = workers.filter((node) => !holders.includes(node) || !this.#isUp(node)).length;
      if (workers.length === 0) return id >= this.#hosts.length;
      return lost === 0 || rank + lost < this.model.centres.filter((one) => one === centre).length;
    });
    this.hasServedByChance ||=
      replicas.length >= needed && (certain.length < needed || this.#lacksMostWorkers());
  }

  /** Only the first workers have a vote here. In the real product, those that have joined since can have one too. */
  #lacksMostWorkers(): boolean {
    const workers = [...this.#holders.values()].flat();
    const hasGrown = workers.length > new Set(this.#hosts.flatMap((one) => one.workers)).size;
    const { network, model } = this.#core;
    const centre = this.application.primary?.node ?? -1;
    const isReached = (node: number): boolean =>
      this.#isUp(node) && network.connected(centre, model.topology.nodes[node]?.centre ?? -1);
    return (
      this.model.election === "quorum" && hasGrown && 2 * workers.filter(isReached).length <= workers.length
    );
  }

  /** A shared volume accepts writes without one of its centres. Several instances have a quorum that says the same. */
  #reachesVolume({ node: centre, cluster }: PodRecord): boolean {
    const { sharedVolume = [], centres } = this.model;
    const { network } = this.#core;
    const lost = sharedVolume.filter(
      (one) => !network.isCentrePowered(one) || !network.connected(centre, one),
    );
    return centres.length > 1 || cluster !== 0 || lost.length <= 1;
  }

  #followWorkers(): void {
    const { store, model, network } = this.#core;
    const { primary, serving } = this.application;
    for (const [centre, before] of this.#holders) {
      const canCopy = primary !== undefined && serving.size > 0 && network.connected(primary.node, centre);
      const workers = canCopy ? storageWorkersIn(centre, model.topology, true) : before;
      // The disks outlast the deletion of a Node object, but not the termination of its machine.
      const hasDisks = (node: number): boolean =>
        store.node(node).exists || (before.includes(node) && this.#machines.hasMachine(node));
      this.#holders.set(centre, workers.filter(hasDisks));
    }
  }

  #isUp(node: number): boolean {
    return this.#core.network.nodeOnNetwork(node) && this.#core.store.node(node).exists;
  }

  /** Which worker has a replica is not known, so a centre loses its mere voters first. */
  #hasHost({ id, node: centre }: PodRecord, isUp: (node: number) => boolean): boolean {
    if (!this.#core.network.isCentrePowered(centre) || this.failureCounts.get(centre)) return false;
    const { workers = [], rank = 0 } = this.#hosts[id] ?? {};
    return (this.#holders.get(centre) ?? []).filter(isUp).length >= Math.min(rank + 1, workers.length);
  }

  get state(): PlacedState {
    const { application } = this;
    const { primary, plans, serving, members } = application;
    const outage = serving.size === 0 ? application.whyNotServing() : undefined;
    return {
      centre: primary?.node ?? -1,
      plan: primary && plans.get(primary),
      outage: outage && this.model.election === "provider" ? { ...outage, condition: "noPrimary" } : outage,
      usable: [...serving].flatMap((one) => (members.of(one)?.holdsData ? one.node : [])),
    };
  }
}

export function processOf(workload: string, id: number, centre: number, cluster: number): PodRecord {
  return {
    id,
    namespace: "",
    name: `${workload}/${id}`,
    workload,
    cluster,
    node: centre,
    template: { labels: {}, annotations: {}, spec: emptyPodSpec() },
    owner: { kind: "None" },
    phase: "Running",
    ready: true,
    removed: false,
    isFailedByPodGc: false,
    ordinal: id,
    incarnation: 0,
    revision: 0,
    restarts: 0,
    onlyNode: -1,
    nominatedNode: -1,
    services: [],
    durationUs: Infinity,
    createdUs: 0,
    boundUs: 0,
    readyUs: 0,
    readyChangedUs: 0,
    deletingUs: -1,
    endedUs: -1,
    gracePeriodUs: 0,
    disruptionReason: "",
    message: "",
    reasons: { filters: [], preemption: [] },
  };
}
