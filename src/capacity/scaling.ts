/** Scales workloads to a higher or lower load, for `--growth`, `--forecast` and `--scale-fixed`. */
import { withMoreWork } from "../cluster/load/rules/cost.ts";
import type { Model } from "../cluster/model/model.ts";
import { requestRates, workloadsBehind } from "../cluster/model/request-rates.ts";
import type { ResourceRequirements } from "../kube/api/containers.ts";
import type { ResourceList } from "../kube/api/metadata.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { PodSpec } from "../kube/api/pods.ts";
import type { WorkloadObject } from "../kube/api/workloads.ts";
import {
  isScalable,
  isWorkload,
  managedBy,
  scaleTargetOf,
  subjectOf,
  withSize,
  workloadSize,
} from "../kube/rules/workload-kinds.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";

export type Workloads = Pick<Model, "objects" | "applications" | "unreplicatedStores">;

/**
 * How a workload takes more load.
 *
 * - `autoscaled`: more pods, rounded up as by its HorizontalPodAutoscaler.
 * - `replicas`: more pods, rounded to the nearest number. Rounding up would double each single replica at 1 % more load.
 * - `size`: larger pods, because a database or a quorum does not grow by adding members.
 * - `nodes`: not at all, because a DaemonSet follows the nodes.
 */
export type ScalingMode = "autoscaled" | "replicas" | "size" | "nodes";

/** The components in this namespace serve the cluster and not its users, so they scale only if they are named. */
export const SYSTEM_NAMESPACE = "kube-system";

export function scalingsOf(model: Workloads): (workload: WorkloadObject) => ScalingMode {
  const autoscaled = new Set(model.objects.map(scaleTargetOf));
  const members = (model.applications ?? []).flatMap((application) => application.members);
  const stateful = new Set([
    ...members.filter(({ role }) => role !== "proxy").map(({ workload }) => workload),
    ...(model.unreplicatedStores ?? []),
  ]);
  return (workload) => {
    if (workloadSize(workload) === undefined) return "nodes";
    if (autoscaled.has(subjectOf(workload))) return "autoscaled";
    return managedBy("StatefulSet", workload) || stateful.has(subjectOf(workload)) ? "size" : "replicas";
  };
}

export function scaleWorkloads(
  model: Workloads,
  factorOf: (workload: WorkloadObject, scaling: ScalingMode) => number,
): KubernetesObject[] {
  const scalingOf = scalingsOf(model);
  return model.objects.map((object) => {
    if (!isWorkload(object)) return object;
    const scaling = scalingOf(object);
    const factor = factorOf(object, scaling);
    if (factor === 1 || scaling === "nodes") return object;
    if (scaling === "size")
      return { ...object, template: { ...object.template, spec: scalePod(object.template.spec, factor) } };
    const scale = (count: number): number => scaleCount(count, factor, scaling);
    const scaled = withSize(object, scale(workloadSize(object) ?? 0));
    const job = managedBy("Job", scaled);
    return job?.completions === undefined ? scaled : { ...job, completions: scale(job.completions) };
  });
}

/** The requests of a Service's users grow like the workload behind it that grows most, or else like the Service itself. */
export function scaleTraffic(model: Model, factorOf: (object: KubernetesObject) => number): Model["traffic"] {
  const objects = new Map(model.objects.map((object) => [subjectOf(object), object]));
  return model.traffic.map((users) => {
    const behind = workloadsBehind(users, model);
    const subjects = behind.length > 0 ? behind : [`service/${users.namespace}/${users.service}`];
    const factors = subjects.flatMap((of) => objects.get(of) ?? []).map(factorOf);
    const factor = factors.length > 0 ? Math.max(...factors) : 1;
    return { ...users, ratePerSecond: users.ratePerSecond.map((rate) => rate * factor) };
  });
}

/** A workload that grows faster than its callers does more work for each of their requests. */
export function scaleWork(today: Model, grown: Model, factorOf: (object: KubernetesObject) => number): Model {
  if (grown.load === undefined) return grown;
  const [before, after] = [
    requestRates(today, () => 1),
    requestRates({ ...today, traffic: grown.traffic }, () => 1),
  ];
  const costs = Array.from(grown.load.costs, ([of, cost]) => {
    const [from, to] = [before.get(of), after.get(of)];
    return [
      of,
      from && to ? withMoreWork(cost, (factorOf(from.workload) * from.total) / to.total) : cost,
    ] as const;
  });
  return { ...grown, load: { ...grown.load, costs: new Map(costs) } };
}

/** Gives the workloads at least these replicas, by subject. */
export function withReplicas(
  objects: readonly KubernetesObject[],
  least: ReadonlyMap<string, number>,
): KubernetesObject[] {
  return objects.map((one) => {
    const replicas = least.get(subjectOf(one)) ?? 0;
    return isScalable(one) && replicas > one.replicas ? withSize(one, replicas) : one;
  });
}

/** By the workload's `kind/namespace/name`. */
export type ReplicasByWorkload = Readonly<Record<string, number>>;

/** Returns the same cluster if the autoscalers added no pod. */
export function afterAutoscaling(cluster: PlanCluster, scaledTo: ReplicasByWorkload = {}): PlanCluster {
  const objects = withReplicas(cluster.objects, new Map(Object.entries(scaledTo)));
  return objects.every((one, index) => one === cluster.objects[index]) ? cluster : cluster.with({ objects });
}

/** Keeps a product such as 10 * 1.1, which is not exact in floating point, from being rounded the wrong way. */
const TOLERANCE = 1e-6;

function scaleCount(count: number, factor: number, scaling: ScalingMode): number {
  const exact = count * factor;
  const whole = scaling === "autoscaled" ? Math.ceil(exact - TOLERANCE) : Math.round(exact + TOLERANCE);
  return count === 0 ? 0 : Math.max(1, whole);
}

/** Devices such as GPUs come in whole units, so only CPU and memory are scaled. */
function scalePod(spec: PodSpec, factor: number): PodSpec {
  const amounts = (list: ResourceList): ResourceList =>
    Object.fromEntries(
      Object.entries(list).map(([name, amount]) => {
        if (name !== "cpu" && name !== "memory") return [name, amount];
        // Quantities are in nano-units. The scheduler counts millicores and bytes.
        const unit = name === "cpu" ? 1_000_000n : 1_000_000_000n;
        return [name, BigInt(Math.ceil((Number(amount) / Number(unit)) * factor - TOLERANCE)) * unit];
      }),
    );
  const scaled = ({ requests, limits }: ResourceRequirements): ResourceRequirements => ({
    requests: amounts(requests),
    limits: amounts(limits),
  });
  return {
    ...spec,
    ...(spec.resources && { resources: scaled(spec.resources) }),
    containers: spec.containers.map((container) => ({
      ...container,
      resources: scaled(container.resources),
    })),
  };
}
