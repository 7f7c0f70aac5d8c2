/**
 * Follows how much of the load the remaining nodes can hold after the loss of a centre or site.
 *
 * The load is what the workloads that lost pods, and the others behind the same Services, requested just before the
 * failure. The pods of other workloads, and those of DaemonSets, keep their share of the remaining nodes. So do the
 * members of a replicated application, whose lost members were copies and need no place to carry the load. A pod with a
 * lower priority than all that serve requests can be preempted, and counts for nothing.
 *
 * With several clusters, cluster-load.ts decides which of them must hold which pods. Any failure can make users leave a
 * cluster, so the others are measured too, from the moment that this happens.
 */
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { fittingFraction, type RemainingCapacity } from "../../base/metrics/remaining-capacity.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { podSelection } from "../../base/name-pattern.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { amountOf, podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import { isActive } from "../controllers/pods.ts";
import { nodesOf } from "../failures/failure-targets.ts";
import type { Model } from "../model/model.ts";
import { requiredCapacity } from "../model/requirements.ts";
import { scalableWorkloads } from "../requests/workload-replicas.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { type Amounts, capacityFit, type FreeNode, type WorkloadDemand } from "./capacity-fit.ts";
import { replicaBottleneck, sharesOf, specsIn, type WorkloadLoad } from "./cluster-load.ts";
import { backendsInUse, withCallees } from "./dependencies.ts";
import { lostClustersOf } from "./lost-clusters.ts";
import type { Injection } from "./occurrence.ts";
import { isRejected, limitedByScheduling, type ScheduledLoad } from "./scheduled-load.ts";

interface Loss extends RemainingCapacity {
  readonly fits: RemainingCapacity["fits"][number][];
  repairedUs?: Micros;
  counted: readonly string[];
  /** The workloads that are scaled to zero, and that no request needs. */
  stopped: readonly string[];
  readonly lostNodes: ReadonlySet<number>;
  readonly load: readonly WorkloadLoad[];
  /** The workloads that carry the load. A standby without pods has no demand. */
  readonly carriers: ReadonlySet<string>;
  readonly needed: ReadonlySet<string>;
  readonly priorityMin: number;
  /** The clusters that the failure can affect, and those of them whose load is now on the others. */
  readonly affectedClusters: readonly number[];
  leftClusters: readonly number[];
}

/** Users have left a cluster that gets less than this fraction of their requests. */
export const IN_USE_FRACTION_MIN = 0.05;

/** From this packet loss on, requests recover only by leaving the centre, so its nodes carry no load. */
const UNUSABLE_LOSS_MIN = 0.5;

export class RemainingCapacities {
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #trafficWorkloads: readonly string[];
  readonly #isDown: (node: number) => boolean;
  readonly #fractionOf: (cluster: number) => number;
  readonly #losses: Loss[] = [];
  /** The losses that are not repaired, by failure and occurrence. */
  readonly #open = new Map<string, Loss>();
  readonly #requests = new Map<PodSpec, Amounts>();

  /** `fractionOf` returns the fraction of the users' requests that enter a cluster now. */
  constructor(
    model: Model,
    store: ClusterStore,
    trafficWorkloads: readonly string[],
    isDown: (node: number) => boolean,
    fractionOf: (cluster: number) => number,
  ) {
    this.#fractionOf = fractionOf;
    this.#model = model;
    this.#store = store;
    this.#trafficWorkloads = trafficWorkloads;
    this.#isDown = isDown;
  }

  begin({ failure, occurrence, targets }: Injection, downCentres: readonly number[], now: Micros): void {
    const { failures, topology, clusters, load, applications = [] } = this.#model;
    const { kind, slow } = failures[failure] ?? {};
    const hasTraffic = this.#trafficWorkloads.length > 0;
    const isRequired = requiredCapacity(this.#model, { targets }) !== undefined;
    // Without traffic, nothing shows which of several clusters carry the load.
    if (kind === undefined || !(hasTraffic || (isRequired && clusters === undefined))) return;
    const nodes = targets.flatMap((target) => nodesOf(topology, target));
    const losesPlace =
      (hasTrait(kind, "disruptsPods") || (slow?.loss ?? 0) >= UNUSABLE_LOSS_MIN) &&
      (targets.some(({ kind }) => kind === "centre" || kind === "site" || kind === "cluster") ||
        nodes.some((id) => downCentres.includes(topology.nodes[id]?.centre ?? -1)));
    if (!losesPlace && clusters === undefined) return;
    const lostNodes = new Set(losesPlace ? nodes : []);
    const affectedClusters = losesPlace
      ? topology.nodes.flatMap(({ id, centre }) =>
          lostNodes.has(id) || this.#isDown(id) ? clusterOfCentre(topology, centre) : [],
        )
      : [...(clusters ?? []).keys()].filter((one) => this.#fractionOf(one) >= IN_USE_FRACTION_MIN);
    const needed = withCallees(this.#model, this.#store, this.#trafficWorkloads);
    const pods = [...this.#store.livePods].filter((pod) => pod.node >= 0 && isActive(pod));
    const priorityMin = pods.reduce(
      (min, pod) => (needed.has(pod.workload) ? Math.min(min, priorityOf(pod)) : min),
      hasTraffic ? Infinity : -Infinity,
    );
    const all = pods.filter(
      (pod) =>
        (pod.owner.kind === "ReplicaSet" || pod.owner.kind === "StatefulSet") &&
        priorityOf(pod) >= priorityMin,
    );
    const allowsPending = podSelection((isRequired && this.#model.requirements?.allowPending) || []);
    const kept = all.filter(
      ({ namespace, name, workload }) => !allowsPending(`${namespace}/${name}`, qualifiedName(workload)),
    );
    // Pods that may stay Pending are no part of the load, unless the required capacity would then say nothing.
    const replicas = kept.some(({ workload }) => !hasTraffic || needed.has(workload)) ? kept : all;
    const members = new Set(applications.flatMap((one) => one.members.map(({ workload }) => workload)));
    const affected = replicas.flatMap(({ workload, node }) =>
      (!losesPlace || lostNodes.has(node)) && !members.has(workload) ? workload : [],
    );
    const peersOf = this.#peers(members);
    const carriers = new Set(
      [...new Set(affected)].flatMap((name) => [name, ...peersOf(name).map(({ workload }) => workload)]),
    );
    const carried = [...Map.groupBy(replicas, ({ workload }) => workload)]
      .filter(([workload]) => carriers.has(workload))
      .map(([workload, pods]) => ({ workload, pods, peers: peersOf(workload) }));
    if (carried.length === 0) return;
    const unlimited = [...needed].filter((workload) => load?.costs.has(workload) !== true);
    const loss: Loss = {
      atUs: now,
      fits: [],
      counted: [],
      stopped: this.#stoppedWorkloads(needed),
      unlimited,
      lostNodes,
      load: carried,
      carriers,
      needed,
      priorityMin,
      affectedClusters: [...new Set(affectedClusters)],
      leftClusters: [],
    };
    loss.leftClusters = this.#leftClusters(loss);
    this.#open.set(`${failure}/${occurrence}`, loss);
    if (losesPlace || loss.leftClusters.length > 0) this.#measure(loss, now);
  }

  /** Health checks can move the users away from a cluster that has lost only some of its nodes, and back to it. */
  usersMoved(now: Micros): void {
    for (const loss of this.#open.values()) {
      const left = this.#leftClusters(loss);
      if (left.join() === loss.leftClusters.join()) continue;
      this.#settle(loss);
      loss.leftClusters = left;
      this.#measure(loss, now);
    }
  }

  #leftClusters({ lostNodes, affectedClusters }: Loss): number[] {
    const { clusters } = this.#model;
    if (clusters === undefined) return [];
    const lost = lostClustersOf(this.#model, (node) => lostNodes.has(node) || this.#isDown(node));
    const left = affectedClusters.filter(
      (one) => lost.includes(one) || this.#fractionOf(one) < IN_USE_FRACTION_MIN,
    );
    return left.length < clusters.length ? left : lost;
  }

  end(failure: number, occurrence: number, now: Micros): void {
    const key = `${failure}/${occurrence}`;
    const loss = this.#open.get(key);
    if (loss === undefined) return;
    this.#settle(loss);
    loss.repairedUs = now;
    this.#open.delete(key);
  }

  /** A workload that is scaled to zero leaves its capacity to the others, and one that takes over can be scaled up. */
  workloadChanged(name: string, now: Micros): void {
    if (this.#open.size === 0) return;
    const takesOver = [...this.#open.values()].some(
      ({ leftClusters, carriers }) => leftClusters.length > 0 && carriers.has(name),
    );
    if (takesOver || this.#stoppedWorkloads().includes(name)) this.mayHaveGrown(now);
  }

  mayHaveGrown(now: Micros): void {
    for (const loss of this.#open.values()) {
      this.#settle(loss);
      loss.stopped = this.#stoppedWorkloads(loss.needed);
      const last = loss.fits.at(-1);
      if (last && (fittingFraction(last.bottleneck) < 1 || last.withoutNodes.length > 0))
        this.#measure(loss, now);
    }
  }

  results(): RemainingCapacity[] {
    const open = new Set(this.#open.values());
    // Of failures that begin together, the last is reported. That must be one that knows the lost nodes.
    return this.#losses
      .toSorted((a, b) => Math.sign(a.lostNodes.size) - Math.sign(b.lostNodes.size))
      .map((loss) => {
        const own = { ...loss, fits: [...loss.fits] };
        if (open.has(loss)) this.#settle(own);
        const { atUs, fits, unlimited, counted, repairedUs } = own;
        return { atUs, fits, unlimited, counted, ...(repairedUs !== undefined && { repairedUs }) };
      });
  }

  /** Corrects the last fit by what the scheduler made of it, before a change hides that. */
  #settle(loss: Loss): void {
    const { fits, carriers, needed, lostNodes, leftClusters } = loss;
    const last = fits.at(-1);
    if (last === undefined) return;
    const isCarrying = ({ cluster = 0 }: PodRecord): boolean =>
      last.clusters?.includes(this.#model.clusters?.[cluster]?.name ?? "") ?? true;
    const live = [...this.#store.livePods].filter(
      (pod) => carriers.has(pod.workload) && isActive(pod) && isCarrying(pod),
    );
    if (!live.some(isRejected)) return;
    const omitted = [...loss.stopped, ...last.withoutNodes].filter((one) => !needed.has(one));
    const podsOf = Map.groupBy(live, ({ workload }) => workload);
    const loadOf = new Map(loss.load.map((one) => [one.workload, one]));
    const sizeOf = (pods: readonly PodRecord[]) => ({ ...this.#totalOf(pods), pods: pods.length });
    const loads = [...carriers]
      .filter((one) => !omitted.includes(one))
      .map((workload): ScheduledLoad => {
        const [before, now = []] = [loadOf.get(workload), podsOf.get(workload)];
        return {
          workload,
          needed: sizeOf(before ? sharesOf(this.#model, before, loss).flatMap(({ pods }) => pods) : []),
          scheduled: sizeOf(
            now.filter(({ node }) => node >= 0 && !lostNodes.has(node) && !this.#isDown(node)),
          ),
          isFinal: leftClusters.length > 0 || last.withoutNodes.includes(workload) || now.some(isRejected),
          peers: before?.peers.map((peer) => peer.workload) ?? [],
        };
      });
    const resource = last.bottleneck?.resource ?? "cpu";
    loss.counted = loads.flatMap((one) => (one.needed[resource] > 0 ? [one.workload, ...one.peers] : []));
    fits[fits.length - 1] = { ...last, bottleneck: limitedByScheduling(last.bottleneck, loads) };
  }

  #measure(loss: Loss, now: Micros): void {
    const stopped = this.#stoppedWorkloads(loss.needed);
    const load = loss.load.filter(({ workload }) => !stopped.includes(workload));
    const demands = load.flatMap((one) =>
      sharesOf(this.#model, one, loss).flatMap(({ pods, ...where }) =>
        Array.from(
          Map.groupBy(pods, ({ template }) => template.spec),
          ([spec, alike]): WorkloadDemand => {
            const peers = [
              ...one.peers.map(({ template }) => template.spec),
              ...specsIn(this.#model, one.workload, where.clusters),
            ];
            const podSizes = [spec, ...peers].map((own) => this.#requestsOf(own));
            return {
              workload: one.workload,
              spec,
              peers,
              podSizes,
              ...where,
              requests: this.#totalOf(alike),
            };
          },
        ),
      ),
    );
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
    const { bottleneck, cores, withoutNodes } = capacityFit(demands, nodes);
    const placeable = load.filter(({ workload }) => !withoutNodes.includes(workload));
    const replicas = replicaBottleneck(this.#model, this.#store, placeable, loss.leftClusters);
    const clusters = this.#model.clusters?.flatMap(({ name }, index) =>
      demands.some((one) => one.clusters?.includes(index)) ? name : [],
    );
    const fit = {
      bottleneck: fittingFraction(replicas) < fittingFraction(bottleneck) ? replicas : bottleneck,
      ...(cores && { cores }),
      withoutNodes,
      ...(clusters && { clusters }),
      fromUs: now,
    };
    const last = loss.fits.at(-1);
    if (last === undefined) this.#losses.push(loss);
    if (JSON.stringify({ ...last, fromUs: now }) !== JSON.stringify(fit)) loss.fits.push(fit);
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

  #stoppedWorkloads(except?: ReadonlySet<string>): string[] {
    return scalableWorkloads(this.#store).flatMap(({ workload, replicas }) =>
      replicas === 0 && !except?.has(workload) ? workload : [],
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
