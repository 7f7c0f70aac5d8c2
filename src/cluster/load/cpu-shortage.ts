/**
 * Compares the work that the users ask for with the cores that can do it. The work is calculated from the traffic,
 * because an overloaded caller passes on only a part of it.
 */

import type { CpuShortage } from "../../base/metrics/cause-facts.ts";
import type { Cause } from "../../base/metrics/causes.ts";
import { sumOf } from "../../base/units/lists.ts";
import { milliValue } from "../../base/units/quantity.ts";
import { SECOND } from "../../base/units/time.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ClusterCore } from "../core.ts";
import { cpuLimitOf } from "../model/pod-resources.ts";
import { type RequestRate, requestRates } from "../model/request-rates.ts";
import { scalableWorkloads } from "../requests/workload-replicas.ts";
import type { PodRecord } from "../store/records.ts";
import type { PodLoads } from "./load-pods.ts";
import { coresUsed } from "./rules/cost.ts";
import { demandAt } from "./rules/demand.ts";
import type { ServiceLoad } from "./service-load.ts";

/** The figures are calculated again after this time. */
const REFRESH_US = 10 * SECOND;

/** These causes can be part of an overload whatever their effect, because the remaining pods can all be unready. */
const KINDS: readonly Cause["kind"][] = ["overloaded", "readinessFailed", "livenessKill", "unschedulable"];

export class CpuShortages {
  readonly #core: ClusterCore;
  readonly #pods: PodLoads;
  readonly #services: readonly ServiceLoad[];
  readonly #known = new Map<string, CpuShortage | undefined>();
  #knownUs = Number.NEGATIVE_INFINITY;
  #rates: ReadonlyMap<string, RequestRate> = new Map();
  #factors = "";

  constructor(core: ClusterCore, pods: PodLoads, services: readonly ServiceLoad[]) {
    this.#core = core;
    this.#pods = pods;
    this.#services = services;
  }

  /** `growing` is the workload whose queue grows. */
  addTo(cause: Cause, growing: string | undefined): Cause {
    const cpuShortage = (cause.effect === "overload" || KINDS.includes(cause.kind)) && this.#of(cause.object);
    if (cpuShortage) return { ...cause, facts: { ...cause.facts, cpuShortage } };
    return cause.object === growing ? { ...cause, facts: { ...cause.facts, isQueueGrowing: true } } : cause;
  }

  /** Returns undefined if the workload has enough cores. */
  #of(workload: string): CpuShortage | undefined {
    const { sim, model } = this.#core;
    if (sim.now >= this.#knownUs + REFRESH_US) {
      const factors = new Map(
        this.#services.map(({ name, demand }) => [name, demandAt(demand, sim.now - 1)]),
      );
      const key = [...factors.values()].join();
      if (key !== this.#factors) this.#rates = requestRates(model, (name) => factors.get(name) ?? 1);
      [this.#factors, this.#knownUs] = [key, sim.now];
      this.#known.clear();
    }
    return this.#known.getOrInsertComputed(workload, () => this.#find(workload));
  }

  #find(workload: string): CpuShortage | undefined {
    const [{ model }, pods] = [this.#core, this.#pods];
    const centreOf = ({ node }: PodRecord) => model.topology.nodes[node]?.centre;
    // Pods also run in a standby cluster, and in a centre that is cut off.
    const inUse = new Set([...pods.all].flatMap(({ pod, cores }) => (cores > 1e-6 ? [centreOf(pod)] : [])));
    const running = [...pods.running].filter((pod) => inUse.has(centreOf(pod)));
    const [byWorkload, byNode] = [
      Map.groupBy(running, (pod) => pod.workload),
      Map.groupBy(running, (pod) => pod.node),
    ];
    const own = byWorkload.get(workload);
    if (own === undefined) return undefined;
    // The workloads that compete for the same nodes. A DaemonSet would link all node pools.
    const [rivals, nodes] = [new Set([workload]), new Set<number>()];
    for (const rival of rivals)
      for (const { node } of byWorkload.get(rival) ?? []) {
        nodes.add(node);
        for (const pod of byNode.get(node) ?? [])
          if (pod.owner.kind !== "DaemonSet") rivals.add(pod.workload);
      }
    const others = running.filter((pod) => nodes.has(pod.node) && !rivals.has(pod.workload));
    const ofNodes: CpuShortage = {
      limitedBy: "nodes",
      workCores: sumOf([...rivals], (one) => this.#workOf(one, byWorkload.get(one) ?? [])),
      cores:
        sumOf([...nodes], (node) => pods.coresOf(node)) - sumOf(others, (pod) => pods.backgroundCoresOf(pod)),
    };
    const ofPods: CpuShortage = {
      limitedBy: "pods",
      workCores: this.#workOf(workload, own),
      cores: sumOf([...Map.groupBy(own, ({ node }) => node)], ([node, here]) =>
        Math.min(
          pods.coresOf(node),
          sumOf(here, (pod) => Math.min(cpuLimitOf(model, pod), pods.availableCoresOf(pod))),
        ),
      ),
    };
    const shortage = [ofNodes, ofPods].find(({ workCores, cores }) => workCores >= cores);
    const defaultLimit = shortage === ofPods && this.#defaultLimitOf(own, ofPods.cores);
    return defaultLimit ? { ...ofPods, defaultLimit } : shortage;
  }

  /** `cores` are those that the pods can use together. */
  #defaultLimitOf(running: readonly PodRecord[], cores: number): CpuShortage["defaultLimit"] {
    const [{ model }, [first]] = [this.#core, running];
    if (first === undefined) return undefined;
    const limitCores = cpuLimitOf(model, first);
    if (cores < limitCores * running.length - 1e-6) return undefined;
    const range = model.objects.find(
      (object) =>
        object.kind === "LimitRange" &&
        object.metadata.namespace === first.namespace &&
        object.limits.some(
          (item) => item.type === "Container" && milliValue(item.default.cpu ?? 0n) / 1_000 === limitCores,
        ),
    );
    return range && { of: subjectOf(range), cores: limitCores };
  }

  #workOf(workload: string, running: readonly PodRecord[]): number {
    const { model, store } = this.#core;
    const cost = model.load?.costs.get(workload);
    if (cost !== undefined) return coresUsed(cost, this.#rates.get(workload)?.total ?? 0);
    const { replicas = running.length, replicasByCluster } =
      scalableWorkloads(store).find((one) => one.workload === workload) ?? {};
    const clusters = [...new Set(running.map(({ cluster = 0 }) => cluster))];
    const wanted = replicasByCluster ? sumOf(clusters, (one) => replicasByCluster[one] ?? 0) : replicas;
    return (sumOf(running, (pod) => this.#pods.backgroundCoresOf(pod)) * wanted) / running.length;
  }
}
