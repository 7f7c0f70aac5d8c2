/**
 * Follows how much of the load the remaining nodes can hold after the loss of a centre or site.
 *
 * The load is what the workloads that lost pods, and the others behind the same Services, requested just before the
 * failure. The pods of other workloads, and those of DaemonSets, keep their share of the remaining nodes. So do the
 * members of a replicated application, whose lost members were copies and need no place to carry the load. A pod with a
 * lower priority than all that serve requests can be preempted, and counts for nothing.
 *
 * Pods cannot move between clusters. A cluster that keeps some nodes must hold its own pods. The load of a lost cluster
 * goes to the others that have the workload, where their replicas limit it as well as their nodes.
 */
import { hasTrait } from "../../base/failures/failure-kinds.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import {
  type Bottleneck,
  fittingFraction,
  type RemainingCapacity,
} from "../../base/metrics/remaining-capacity.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import type { PodSpec } from "../../kube/api/pods.js";
import { amountOf, podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.js";
import { clusterOfCentre } from "../../topology/topology.js";
import { isActive } from "../controllers/pods.js";
import { nodesOf } from "../failures/failure-targets.js";
import { clustersOf } from "../model/clusters.js";
import type { Model } from "../model/model.js";
import { scalableWorkloads } from "../requests/workload-replicas.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import { type Amounts, capacityFit, type Demand, type FreeNode } from "./capacity-fit.js";
import { backendsInUse, withCallees } from "./dependencies.js";
import { lostClustersOf, neededPods } from "./lost-clusters.js";

interface Loss extends RemainingCapacity {
  readonly fits: RemainingCapacity["fits"][number][];
  readonly lostNodes: ReadonlySet<number>;
  readonly demands: readonly Demand[];
  /** The workloads that carry the load. A standby without pods has no demand. */
  readonly carriers: ReadonlySet<string>;
  readonly needed: ReadonlySet<string>;
  readonly priorityMin: number;
  readonly takeovers: readonly Takeover[];
}

/** A workload that had pods in a lost cluster. */
interface Takeover {
  readonly workload: string;
  readonly neededPods: number;
  /** The replicas of the lost clusters, which are still part of the workload's total. */
  readonly lostPods: number;
}

/** Pods, and the clusters whose nodes must hold them if there are several. */
interface Share extends Pick<Demand, "clusters"> {
  readonly pods: readonly PodRecord[];
}

export class RemainingCapacities {
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #trafficWorkloads: readonly string[];
  readonly #isDown: (node: number) => boolean;
  readonly #losses: Loss[] = [];
  /** The losses that are not repaired, by failure and occurrence. */
  readonly #open = new Map<string, Loss>();
  readonly #requests = new Map<PodSpec, Amounts>();

  constructor(
    model: Model,
    store: ClusterStore,
    trafficWorkloads: readonly string[],
    isDown: (node: number) => boolean,
  ) {
    this.#model = model;
    this.#store = store;
    this.#trafficWorkloads = trafficWorkloads;
    this.#isDown = isDown;
  }

  begin(failure: number, occurrence: number, targets: readonly FailureTarget[], now: Micros): void {
    const { failures, topology, load, applications = [] } = this.#model;
    const kind = failures[failure]?.kind;
    if (kind === undefined || !hasTrait(kind, "disruptsPods") || this.#trafficWorkloads.length === 0) return;
    if (!targets.some(({ kind }) => kind === "centre" || kind === "site" || kind === "cluster")) return;
    const lostNodes = new Set(targets.flatMap((target) => nodesOf(topology, target)));
    const needed = withCallees(this.#model, this.#store, this.#trafficWorkloads);
    const pods = [...this.#store.livePods].filter((pod) => pod.node >= 0 && isActive(pod));
    const priorityMin = pods.reduce(
      (min, pod) => (needed.has(pod.workload) ? Math.min(min, priorityOf(pod)) : min),
      Infinity,
    );
    const replicas = pods.filter(
      (pod) =>
        (pod.owner.kind === "ReplicaSet" || pod.owner.kind === "StatefulSet") &&
        priorityOf(pod) >= priorityMin,
    );
    const members = new Set(applications.flatMap((one) => one.members.map(({ workload }) => workload)));
    const affected = replicas.flatMap(({ workload, node }) =>
      lostNodes.has(node) && !members.has(workload) ? workload : [],
    );
    const peersOf = this.#peers(members);
    const carriers = new Set(
      [...new Set(affected)].flatMap((name) => [name, ...peersOf(name).map(({ workload }) => workload)]),
    );
    const lostClusters = lostClustersOf(this.#model, (node) => lostNodes.has(node) || this.#isDown(node));
    const carried = [...groupedBy(replicas, ({ workload }) => workload)].filter(([name]) =>
      carriers.has(name),
    );
    const takeovers = carried.flatMap(([workload, own]) => {
      const lostPods = own.filter(({ cluster = -1 }) => lostClusters.includes(cluster)).length;
      return lostPods === 0 ? [] : { workload, lostPods, neededPods: neededPods(this.#model, workload, own) };
    });
    const demands = carried.flatMap(([workload, own]) => {
      const peers = peersOf(workload);
      const takeover = takeovers.find((one) => one.workload === workload);
      const shares =
        takeover === undefined
          ? this.#sharesOf(own, lostNodes)
          : [
              {
                pods: own.slice(0, takeover.neededPods),
                clusters: this.#clustersWith([{ workload }, ...peers], lostClusters),
              },
            ];
      return shares.flatMap(({ pods, ...where }) =>
        Array.from(
          groupedBy(pods, ({ template }) => template.spec),
          ([spec, alike]) => ({
            workload,
            spec,
            peers: peers.map(({ template }) => template.spec),
            ...where,
            requests: this.#totalOf(alike),
          }),
        ),
      );
    });
    if (demands.length === 0) return;
    const unlimited = [...needed].filter((workload) => load?.costs.has(workload) !== true);
    const loss = {
      atUs: now,
      fits: [],
      unlimited,
      lostNodes,
      demands,
      carriers,
      needed,
      priorityMin,
      takeovers: takeovers.filter(({ workload }) => peersOf(workload).length === 0),
    };
    this.#losses.push(loss);
    this.#open.set(`${failure}/${occurrence}`, loss);
    this.#measure(loss, now);
  }

  /** Divides the pods by cluster, and leaves out the clusters that lost none of them. */
  #sharesOf(pods: readonly PodRecord[], lostNodes: ReadonlySet<number>): Share[] {
    if (this.#model.clusters === undefined) return [{ pods }];
    return [...groupedBy(pods, ({ cluster = 0 }) => cluster)]
      .filter(([, own]) => own.some(({ node }) => lostNodes.has(node) || this.#isDown(node)))
      .map(([cluster, own]) => ({ pods: own, clusters: [cluster] }));
  }

  #clustersWith(workloads: readonly { readonly workload: string }[], lost: readonly number[]): number[] {
    return clustersOf(this.#model).flatMap(({ sizes }, cluster) =>
      !lost.includes(cluster) && workloads.some(({ workload }) => sizes?.has(workload)) ? cluster : [],
    );
  }

  end(failure: number, occurrence: number): void {
    this.#open.delete(`${failure}/${occurrence}`);
  }

  /** A workload that is scaled to zero leaves its capacity to the others, and one that takes over can be scaled up. */
  workloadChanged(name: string, now: Micros): void {
    if (this.#open.size === 0) return;
    const takesOver = [...this.#open.values()].some(({ takeovers }) =>
      takeovers.some(({ workload }) => workload === name),
    );
    if (takesOver || this.#stoppedWorkloads().includes(name)) this.mayHaveGrown(now);
  }

  mayHaveGrown(now: Micros): void {
    for (const loss of this.#open.values()) {
      const last = loss.fits.at(-1);
      if (last && (fittingFraction(last.bottleneck) < 1 || last.withoutNodes.length > 0))
        this.#measure(loss, now);
    }
  }

  results(): RemainingCapacity[] {
    return this.#losses.map(({ atUs, fits, unlimited }) => ({ atUs, fits: [...fits], unlimited }));
  }

  #measure(loss: Loss, now: Micros): void {
    const stopped = new Set(this.#stoppedWorkloads().filter((workload) => !loss.needed.has(workload)));
    const demands = loss.demands.filter(({ workload }) => !stopped.has(workload));
    const ignored = new Set([...stopped, ...loss.carriers]);
    const nodes = this.#model.topology.nodes.flatMap(
      ({ id, name, centre, labels, allocatable }): FreeNode[] => {
        const { exists, unschedulable, ownTaints, pods } = this.#store.node(id);
        if (!exists || unschedulable || loss.lostNodes.has(id) || this.#isDown(id)) return [];
        const taken = this.#totalOf(
          [...pods].filter(
            (pod) => isActive(pod) && !ignored.has(pod.workload) && priorityOf(pod) >= loss.priorityMin,
          ),
        );
        const left = (resource: keyof Amounts): number =>
          amountOf(resource, allocatable[resource] ?? 0n) - taken[resource];
        const cluster = clusterOfCentre(this.#model.topology, centre);
        return [
          { name, labels, cluster, taints: ownTaints, free: { cpu: left("cpu"), memory: left("memory") } },
        ];
      },
    );
    const { bottleneck, withoutNodes } = capacityFit(demands, nodes);
    const replicas = this.#replicaBottleneck(
      loss.takeovers.filter(({ workload }) => !stopped.has(workload) && !withoutNodes.includes(workload)),
    );
    const clusters = this.#model.clusters?.flatMap(({ name }, index) =>
      demands.some((one) => one.clusters?.includes(index)) ? name : [],
    );
    const fit = {
      bottleneck: fittingFraction(replicas) < fittingFraction(bottleneck) ? replicas : bottleneck,
      withoutNodes,
      ...(clusters && { clusters }),
      fromUs: now,
    };
    const last = loss.fits.at(-1);
    if (JSON.stringify({ ...last, fromUs: now }) !== JSON.stringify(fit)) loss.fits.push(fit);
  }

  /** Compares the pods that the load needs with the replicas of the remaining clusters, for the workloads with too few. */
  #replicaBottleneck(takeovers: readonly Takeover[]): Bottleneck | null {
    const replicas = new Map(scalableWorkloads(this.#store).map((one) => [one.workload, one.replicas]));
    const short = takeovers
      .map((one) => ({ ...one, kept: Math.max(0, (replicas.get(one.workload) ?? 0) - one.lostPods) }))
      .filter(({ kept, neededPods }) => kept < neededPods);
    if (short.length === 0) return null;
    return {
      resource: "pods",
      requested: short.reduce((sum, { neededPods }) => sum + neededPods, 0),
      available: short.reduce((sum, { kept }) => sum + kept, 0),
      workloads: short.map(({ workload }) => workload),
    };
  }

  /** Returns a lookup of the other workloads behind a workload's Services, apart from the `members` of applications. */
  #peers(members: ReadonlySet<string>) {
    const shared = backendsInUse(this.#model, this.#store).filter(({ length }) => length > 1);
    const scalable = scalableWorkloads(this.#store).filter(({ workload }) => !members.has(workload));
    return (name: string) => {
      const names = shared.filter((one) => one.includes(name)).flat();
      return names.length === 0
        ? []
        : scalable.filter(({ workload }) => workload !== name && names.includes(workload));
    };
  }

  #stoppedWorkloads(): string[] {
    return scalableWorkloads(this.#store).flatMap(({ workload, replicas }) =>
      replicas === 0 ? workload : [],
    );
  }

  #totalOf(pods: readonly PodRecord[]): Amounts {
    const total = { cpu: 0, memory: 0 };
    for (const { template } of pods) {
      const { cpu, memory } = this.#requestsOf(template.spec);
      total.cpu += cpu;
      total.memory += memory;
    }
    return total;
  }

  #requestsOf(spec: PodSpec): Amounts {
    let amounts = this.#requests.get(spec);
    if (amounts === undefined) {
      const { effective } = podRequestsOf(spec);
      amounts = { cpu: roundedAmount(effective, "cpu"), memory: roundedAmount(effective, "memory") };
      this.#requests.set(spec, amounts);
    }
    return amounts;
  }
}

function priorityOf({ template }: PodRecord): number {
  return template.spec.priority ?? 0;
}
