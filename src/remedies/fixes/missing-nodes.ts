/**
 * Estimates which nodes a cluster lacks after a failure. It packs the Pending pods onto new nodes of the pools that
 * survive, and takes each node from the smallest of them, so that equal centres stay balanced. The search corrects the number.
 */
import { isPending } from "../../base/metrics/bad-states.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { sumOf } from "../../base/units/lists.ts";
import { nodesOf } from "../../cluster/failures/failure-targets.ts";
import { type ClusterModel, clustersOf } from "../../cluster/model/clusters.ts";
import { lostCentresOf, requiredCapacity } from "../../cluster/model/requirements.ts";
import { type ConstrainedPod, Placements } from "../../cluster/results/placement.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import { isScalable, isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { bindingOf } from "../../outages/diagnosis/binding.ts";
import { amountOf, podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE, type TopologyNode } from "../../topology/topology.ts";
import { failuresBehind, type Situation } from "./fix.ts";

/** A node pool in one centre, which may lack it so far. */
export interface Pool {
  readonly centre: string;
  readonly name: string;
  /** It is undefined if the centre lacks the pool. */
  readonly count: number | undefined;
}

interface Option extends Pool {
  /** What a new node would be like. */
  readonly node: TopologyNode;
}

interface NewNode {
  readonly pool: Option;
  readonly pods: ConstrainedPod[];
}

/** Returns the pool of each missing node. */
export function missingNodes(situation: Situation, pools: readonly Pool[]): Pool[] {
  const { model, cause } = situation;
  return clustersOf(model).flatMap((cluster) => {
    if (cluster.name !== (cause?.cluster ?? cluster.name)) return [];
    const estimate = new Estimate(situation, cluster, pools);
    estimate.extendPool();
    estimate.placePendingPods();
    estimate.coverShortage();
    return estimate.added.map(({ pool }) => pool);
  });
}

class Estimate {
  readonly added: NewNode[] = [];
  readonly #situation: Situation;
  readonly #cluster: ClusterModel;
  readonly #placements: Placements;
  readonly #lost: readonly TopologyNode[];
  readonly #options: readonly Option[];

  constructor(situation: Situation, cluster: ClusterModel, pools: readonly Pool[]) {
    const { topology } = cluster.model;
    const failures = failuresBehind(situation);
    const all = situation.model.topology;
    const lostCentres = failures.flatMap((one) => lostCentresOf(one, all));
    this.#situation = situation;
    this.#cluster = cluster;
    this.#placements = new Placements(cluster.model);
    this.#lost = failures
      .flatMap(({ targets }) => targets.flatMap((target) => nodesOf(all, target)))
      .flatMap((id) => topology.nodes[id - cluster.offsets.node] ?? []);
    this.#options = pools.flatMap((pool) => {
      const centre = topology.centres.find(({ name }) => name === pool.centre);
      const alike = topology.nodes.filter((one) => one.pool === pool.name);
      const like = alike.find((one) => one.centre === centre?.id) ?? alike[0];
      if (!centre || !like || !cluster.centres.includes(centre.id) || lostCentres.includes(centre.name))
        return [];
      const place = {
        [LABEL_HOSTNAME]: "",
        [LABEL_ZONE]: centre.name,
        [LABEL_REGION]: topology.sites[centre.site]?.name ?? "",
      };
      return {
        ...pool,
        node: { ...like, name: "", centre: centre.id, labels: { ...like.labels, ...place } },
      };
    });
  }

  /** If no node survives that can run the subject, each surviving centre gets one, so that its pods can be spread. */
  extendPool(): void {
    const pod = this.#podOf(this.#situation.subject);
    if (pod === undefined || this.#survivorsFor(pod).length > 0) return;
    for (const options of Map.groupBy(this.#optionsFor(pod), ({ centre }) => centre).values())
      this.#add(options);
  }

  /** Those of other workloads count if they compete with the subject for its nodes. The largest go first. */
  placePendingPods(): void {
    const { run, subject, cause } = this.#situation;
    const own = this.#podOf(subject);
    const pending = (run.conditions ?? []).flatMap((row) => {
      const pod = this.#podOf(row.of);
      const isNow =
        !cause ||
        row.of === subject ||
        (row.fromUs < cause.untilUs && (row.untilUs ?? cause.untilUs) > cause.fromUs);
      return pod && isPending(row) && isNow && this.#cluster.name === (row.cluster ?? this.#cluster.name)
        ? { row, pod }
        : [];
    });
    const size = (pod: ConstrainedPod): number => requested([pod], "cpu");
    for (const { row, pod } of pending.sort((a, b) => size(b.pod) - size(a.pod))) {
      const options = this.#optionsFor(pod, row);
      if (
        own &&
        row.of !== subject &&
        (!this.#isScalable(row.of) || !this.#optionsFor(own).some((one) => options.includes(one)))
      )
        continue;
      for (let count = 0; count < row.amount; count++) {
        const node =
          this.added.find((one) => options.includes(one.pool) && this.#fits(pod, one)) ??
          this.#add(options.filter((pool) => this.#fits(pod, { pool, pods: [] })));
        node?.pods.push(pod);
      }
    }
  }

  /** Running pods can lack cores too, and `spec.requirements` can ask for capacity that no pod is waiting for. */
  coverShortage(): void {
    const { run, model, subject, cause } = this.#situation;
    const { bottleneck } = run.facts.remainingCapacity?.at(-1)?.fits.at(-1) ?? {};
    const pod = this.#podOf(subject === "cluster" ? (bottleneck?.workloads[0] ?? "") : subject);
    if (pod === undefined || (subject !== "cluster" && this.added.length > 0)) return;
    const required = Math.max(
      0,
      ...failuresBehind(this.#situation).map((one) => requiredCapacity(model, one)?.fraction ?? 0),
    );
    const cpu = cause?.facts?.cpuShortage;
    const [resource, missing] =
      cpu?.limitedBy === "nodes"
        ? ["cpu", cpu.workCores - cpu.cores]
        : bottleneck && bottleneck.resource !== "pods"
          ? [bottleneck.resource, required * bottleneck.requested - bottleneck.available]
          : ["cpu", 0];
    // The measured capacity has whole cores, and the scheduler's amounts have millicores.
    const supply = (): number =>
      sumOf(this.added, ({ pool }) => allocatable(pool, resource)) / (resource === "cpu" ? 1000 : 1);
    const options = this.#optionsFor(pod).filter((pool) => allocatable(pool, resource) > 0);
    while (options.length > 0 && (this.added.length === 0 || supply() < missing)) this.#add(options);
  }

  /** A centre gets a pool that it lacks only if no other pool will do. */
  #optionsFor(pod: ConstrainedPod, row?: ConditionRow): Option[] {
    const { pending } = row?.facts ?? {};
    const codes = (pending && bindingOf(pending)?.reasons.map(({ code }) => code)) ?? [];
    // The pod's volume is in the zone of the node that it has lost.
    const hasZone =
      this.#lost.length > 0 &&
      pending?.obstacles?.some(({ reasons }) => reasons.some(({ code }) => code === "volumeZone"));
    const running = this.#survivorsFor(pod);
    const taken = codes.includes("antiAffinity") ? exclusiveKeys(pod) : [];
    const all = this.#options.filter(
      ({ node }) =>
        this.#placements.nodeTest(pod)(node) &&
        (!hasZone || this.#lost.some(({ centre }) => centre === node.centre)) &&
        taken.every((key) => running.every(({ labels }) => labels[key] !== node.labels[key])),
    );
    return all.some(({ count }) => count !== undefined)
      ? all.filter(({ count }) => count !== undefined)
      : all;
  }

  #survivorsFor(pod: ConstrainedPod): TopologyNode[] {
    return this.#placements.eligibleNodes(pod).filter((node) => !this.#lost.includes(node));
  }

  #fits(pod: ConstrainedPod, { pool, pods }: NewNode): boolean {
    const daemons = this.#cluster.model.objects.flatMap((one) =>
      one.kind === "DaemonSet" ? { namespace: one.metadata.namespace, ...one.template } : [],
    );
    const all = [pod, ...pods, ...daemons.filter((one) => this.#placements.nodeTest(one)(pool.node))];
    const isAlone =
      exclusiveKeys(pod).length > 0 ||
      pod.spec.containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort));
    return (
      !(isAlone && pods.includes(pod)) &&
      all.length <= allocatable(pool, "pods") &&
      [...podRequestsOf(pod.spec).effective.keys()].every(
        (name) => requested(all, name) <= allocatable(pool, name),
      )
    );
  }

  #add(options: readonly Option[]): NewNode | undefined {
    const sizeOf = (pool: Option): number =>
      (pool.count ?? 0) + this.added.filter((one) => one.pool === pool).length;
    // A pool that the failure takes as a whole, as in a migration, is the last to grow.
    const isLost = ({ name }: Option): number =>
      Number(
        this.#cluster.model.topology.nodes.every((node) => node.pool !== name || this.#lost.includes(node)),
      );
    const [pool] = options.toSorted((a, b) => isLost(a) - isLost(b) || sizeOf(a) - sizeOf(b));
    if (pool !== undefined) this.added.push({ pool, pods: [] });
    return pool && this.added.at(-1);
  }

  #podOf(subject: string): ConstrainedPod | undefined {
    const workload = this.#cluster.model.objects.filter(isWorkload).find((one) => subjectOf(one) === subject);
    return workload?.kind === "DaemonSet"
      ? undefined
      : workload && { namespace: workload.metadata.namespace, ...workload.template };
  }

  #isScalable(subject: string): boolean {
    return this.#cluster.model.objects.some((one) => isScalable(one) && subjectOf(one) === subject);
  }
}

/** Returns the labels of the domains that can hold only one such pod. */
function exclusiveKeys({ spec, labels }: ConstrainedPod): string[] {
  return (spec.affinity?.podAntiAffinity?.required ?? []).flatMap(({ labelSelector, topologyKey }) =>
    compileLabelSelector(labelSelector)(labels) ? topologyKey : [],
  );
}

function requested(pods: readonly ConstrainedPod[], resource: string): number {
  return sumOf(pods, ({ spec }) => roundedAmount(podRequestsOf(spec).effective, resource));
}

function allocatable({ node }: Option, resource: string): number {
  return amountOf(resource, node.allocatable[resource] ?? 0n);
}
