/** Replaces the CPU and memory requests of workloads with their measured use, and says what that saves. */
import { present } from "../base/assert.ts";
import { fromMilli, fromWhole, type Quantity } from "../base/units/quantity.ts";
import { BadInput, stopOnErrors } from "../experiments/input/bad-input.ts";
import { userFiles } from "../experiments/input/files.ts";
import type { HorizontalPodAutoscalerSpec } from "../kube/api/autoscaling.ts";
import type { Container } from "../kube/api/containers.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { isSidecar, type PodSpec } from "../kube/api/pods.ts";
import { Problems } from "../kube/read/problems.ts";
import { type PodUsage, readUsage } from "../kube/read/usage.ts";
import { amountsOf } from "../kube/rules/limit-ranges.ts";
import { controllerKeyOf, keyOf } from "../kube/rules/snapshot/controllers.ts";
import { isWorkload, podSpecOf, workloadSize } from "../kube/rules/workload-kinds.ts";
import { type MeasuredUse, measuredUse } from "./percentile.ts";

export function loadUsage(paths: readonly string[]): PodUsage[] {
  const problems = new Problems();
  const usage = paths.flatMap((path) => {
    const text = userFiles().readFile(path);
    if (text === undefined)
      problems.addFileError(path, "expected a file of measured use, but it cannot be read");
    return text === undefined ? [] : readUsage(text, path, problems);
  });
  stopOnErrors(problems);
  return usage.filter(({ samples }) => samples.length > 0);
}

export const RESOURCES = ["cpu", "memory"] as const;
export type MeasuredResource = PodUsage["resource"];

/** In cores or bytes. */
interface ResourceChange extends MeasuredUse {
  /** Today's request of one pod. */
  readonly request: number;
  /** The request that the plan gives it. It is above `use` if an init container requests more. */
  readonly planned: number;
  /** That of the HorizontalPodAutoscaler, as a fraction, if it keeps `planned` above `use`. */
  readonly targetUtilisation?: number;
}

/** A resource is absent if it was not measured, and then keeps its request. */
type ResourceChanges = Partial<Record<MeasuredResource, ResourceChange>>;

export interface WorkloadUsage extends ResourceChanges {
  /** `namespace/name` */
  readonly workload: string;
  readonly kind: string;
  readonly pods: number;
  /** Of all its pods together. It is negative if they use more than they request. */
  readonly saving: Readonly<Record<MeasuredResource, number>>;
}

export interface UsageReport extends Omit<MeasuredSpecs, "specs" | "changes"> {
  /** The largest saving of CPU comes first, and that of memory breaks ties. */
  readonly workloads: readonly WorkloadUsage[];
}

export interface MeasuredSpecs {
  readonly percentile: number | undefined;
  /** The measured pods that belong to no workload. */
  readonly unknownPods: readonly string[];
  /** The changed pod specs, by the `Kind/namespace/name` of their workload. */
  readonly specs: ReadonlyMap<string, PodSpec>;
  readonly changes: ReadonlyMap<string, ResourceChanges>;
  /** The `namespace/name` of the workloads without a measurement. */
  readonly unmeasured: readonly string[];
}

/**
 * A measured pod belongs to the workload with the longest name that is a prefix of its own, because controllers
 * name their pods that way. Names also work for pods that have since been replaced.
 */
export function usageByWorkload(objects: readonly KubernetesObject[], usage: readonly PodUsage[]) {
  const workloads = objects.filter((object) => podSpecOf(object) !== undefined);
  const byName = Map.groupBy(workloads, ({ metadata }) => metadata.name);
  const measured = new Map<KubernetesObject, PodUsage[]>(workloads.map((object) => [object, []]));
  const unknownPods = new Set<string>();
  for (const one of usage) {
    const { namespace, pod } = one;
    const parts = pod.split("-");
    const owners = parts
      .map((_, cut) => byName.get(parts.slice(0, parts.length - cut).join("-")) ?? [])
      .map((named) =>
        named.filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace),
      )
      .find((named) => named.length > 0);
    if (new Set(owners?.map(({ metadata }) => metadata.namespace)).size > 1)
      throw new BadInput([
        `--usage: expected a namespace for the pod ${pod}, because several namespaces have its workload (use kubectl top pods -A)`,
      ]);
    if (owners === undefined) unknownPods.add(namespace === undefined ? pod : `${namespace}/${pod}`);
    for (const owner of owners ?? []) measured.get(owner)?.push(one);
  }
  return { measured, unknownPods: [...unknownPods] };
}

export function measuredSpecs(
  objects: readonly KubernetesObject[],
  usage: readonly PodUsage[],
  percentile?: number,
): MeasuredSpecs {
  const { measured, unknownPods } = usageByWorkload(objects, usage);
  const workloads = [...measured.keys()];
  const autoscalers = autoscalersOf(objects);
  const unmeasured = workloads.filter((object) => measured.get(object)?.length === 0).map(nameOf);
  if (unmeasured.length === workloads.length)
    throw new BadInput([
      `--usage: expected measurements of this cluster's pods, but ${usage[0]?.pod} and the others belong to none of its workloads`,
    ]);
  const [specs, changes] = [new Map<string, PodSpec>(), new Map<string, ResourceChanges>()];
  for (const [object, own] of measured)
    for (const [resource, ofResource] of Map.groupBy(own, (one) => one.resource)) {
      const key = keyOf(object);
      const before = specs.get(key) ?? present(podSpecOf(object), "a workload has a pod spec");
      const use = measuredUse(ofResource, resource === "cpu" ? percentile : undefined);
      const request = requestOf(before, resource);
      const target = targetUtilisation(autoscalers.get(key), resource);
      // With a request below use / target, the HorizontalPodAutoscaler adds pods until they request as much in total.
      const amount = Math.max(use.use, Math.min(request, use.use / target));
      const after = withRequest(before, resource, amount);
      const change = {
        request,
        planned: requestOf(after, resource),
        ...use,
        ...(amount > use.use && { targetUtilisation: target }),
      };
      specs.set(key, after);
      changes.set(key, { ...changes.get(key), [resource]: change });
    }
  return { percentile, specs, changes, unmeasured, unknownPods };
}

/** By the `Kind/namespace/name` of their targets. */
export function autoscalersOf(
  objects: readonly KubernetesObject[],
): Map<string, HorizontalPodAutoscalerSpec> {
  return new Map(
    objects
      .filter((object) => object.kind === "HorizontalPodAutoscaler")
      .map(({ metadata, spec }) => [
        `${spec.scaleTargetRef.kind}/${metadata.namespace}/${spec.scaleTargetRef.name}`,
        spec,
      ]),
  );
}

/** The fraction of its request that a pod can use before more pods are added. */
function targetUtilisation(
  spec: HorizontalPodAutoscalerSpec | undefined,
  resource: MeasuredResource,
): number {
  if (spec === undefined || spec.minReplicas === spec.maxReplicas) return 1;
  const targets = spec.metrics.flatMap((one) =>
    "resource" in one && one.resource === resource && one.target.type === "Utilization"
      ? one.target.percent / 100
      : [],
  );
  return Math.min(1, ...targets);
}

/** `objects` has the replicas that the plan is for, and `expanded` the pods that DaemonSets have on today's nodes. */
export function usageReport(
  { specs, changes, ...rest }: MeasuredSpecs,
  objects: readonly KubernetesObject[],
  expanded: readonly KubernetesObject[],
): UsageReport {
  const owned = Map.groupBy(expanded, ({ kind, metadata }) => kind === "Pod" && controllerKeyOf(metadata));
  const workloads = objects
    .filter((object) => changes.has(keyOf(object)))
    .map((object) => {
      const pods = isWorkload(object) ? (workloadSize(object) ?? owned.get(keyOf(object))?.length ?? 0) : 1;
      const own = changes.get(keyOf(object));
      const saved = (change?: ResourceChange): number =>
        change ? pods * (change.request - change.planned) : 0;
      const saving = { cpu: saved(own?.cpu), memory: saved(own?.memory) };
      return { workload: nameOf(object), kind: object.kind, pods, ...own, saving };
    })
    .sort((a, b) => b.saving.cpu - a.saving.cpu || b.saving.memory - a.saving.memory);
  return { ...rest, workloads };
}

function nameOf({ metadata }: KubernetesObject): string {
  return `${metadata.namespace}/${metadata.name}`;
}

export function requestOf(spec: PodSpec, resource: MeasuredResource): number {
  return Number(amountsOf(spec, "requests")[resource] ?? 0n) / 1e9;
}

/** The scheduler adds up the containers, so the first one gets the pod's whole amount. */
function withRequest(spec: PodSpec, resource: MeasuredResource, amount: number): PodSpec {
  const total =
    resource === "cpu" ? fromMilli(Math.ceil(amount * 1000 - 1e-6)) : fromWhole(Math.ceil(amount));
  const set = <Own extends Pick<Container, "resources">>(own: Own, request: Quantity): Own => {
    const { [resource]: limit, ...others } = own.resources.limits;
    // A CPU limit decides how much load a pod can take over. It cannot be below the request.
    const limits =
      resource === "cpu" && limit ? { ...others, cpu: limit > request ? limit : request } : others;
    return { ...own, resources: { limits, requests: { ...own.resources.requests, [resource]: request } } };
  };
  const { resources } = spec;
  return {
    ...spec,
    ...(resources === undefined ? {} : set({ resources }, total)),
    containers: spec.containers.map((container, index) => set(container, index === 0 ? total : 0n)),
    initContainers: spec.initContainers.map((container) =>
      isSidecar(container) ? set(container, 0n) : container,
    ),
  };
}
