/**
 * Changes the workloads to the need that a plan is made for: HorizontalPodAutoscalers at a given load or at their
 * maximum, and measured use instead of requests. Placement and simulation both see the changed workloads.
 */

import { counted } from "../base/text-table.js";
import type { Model } from "../cluster/model/model.js";
import type { KubernetesObject } from "../kube/api/objects.js";
import type { PodUsage } from "../kube/read/usage.js";
import { keyOf } from "../kube/rules/snapshot/controllers.js";
import { isScalable, podSpecOf, withPodSpec } from "../kube/rules/workload-kinds.js";
import type { ProfileSpec } from "../policies/framework/profile-spec.js";
import type { ReplicasToday } from "./autoscaled-replicas.js";
import { autoscalersOf, type MeasuredSpecs, measuredSpecs } from "./measured-use.js";
import { SYSTEM_NAMESPACE, scaleTraffic, scaleWorkloads } from "./scaling.js";

export interface SizingOptions {
  readonly hpaMax?: boolean | undefined;
  readonly load?: number | undefined;
  readonly scaleFixed?: boolean | undefined;
  readonly usage?: readonly PodUsage[] | undefined;
  readonly percentile?: number | undefined;
  /** By `Kind/namespace/name`. They replace the replicas of the manifests. */
  readonly today?: ReadonlyMap<string, ReplicasToday> | undefined;
}

/** A workload with a HorizontalPodAutoscaler. */
export interface Autoscaled {
  readonly workload: string;
  /** The number of replicas that the plan holds. */
  readonly replicas: number;
  readonly maxReplicas: number;
  /** Set if the plan starts from other replicas than the manifest's, or from minReplicas. */
  readonly today?: ReplicasToday;
}

export interface Sizing {
  readonly autoscaled: readonly Autoscaled[];
  readonly measured?: MeasuredSpecs | undefined;
  /** What was changed, as phrases for the plan's list of assumptions. */
  readonly assumptions: readonly string[];
  /** Changes the objects and the traffic of a model that was compiled from the same manifests. */
  applyTo(model: Model): Model;
}

export function sizingOf(
  objects: readonly KubernetesObject[],
  profiles: readonly ProfileSpec[],
  options: SizingOptions,
): Sizing {
  const autoscaled = autoscaledOf(objects, options);
  const measured = options.usage && measuredSpecs(objects, options.usage, options.percentile);
  const known = profiles.map(({ schedulerName }) => schedulerName);
  const [schedulerName = ""] = known;
  const foreign = new Set(objects.flatMap((object) => podSpecOf(object)?.schedulerName ?? []));
  for (const name of known) foreign.delete(name);
  const resize = (object: KubernetesObject): KubernetesObject => {
    if (object.kind === "HorizontalPodAutoscaler" && options.hpaMax === true)
      return { ...object, spec: { ...object.spec, minReplicas: object.spec.maxReplicas } };
    const own = podSpecOf(object);
    if (own === undefined) return object;
    const sized = measured?.specs.get(keyOf(object)) ?? own;
    const changed = withPodSpec(
      object,
      foreign.has(sized.schedulerName) ? { ...sized, schedulerName } : sized,
    );
    const replicas = autoscaled.get(keyOf(object))?.replicas;
    return replicas !== undefined && isScalable(changed) ? { ...changed, replicas } : changed;
  };
  const isRaised = [...(options.today?.values() ?? [])].some(({ source }) => source !== "minReplicas");
  const isPinned = autoscaled.size > 0 && (options.hpaMax === true || options.load !== undefined || isRaised);
  const fixedLoad = options.scaleFixed === true ? options.load : undefined;
  const applyTo = (model: Model): Model => ({
    ...model,
    ...(model.clusters && { clusters: model.clusters.map((one) => ({ ...one, model: applyTo(one.model) })) }),
    traffic: scaleTraffic(model, ({ metadata }) =>
      metadata.namespace === SYSTEM_NAMESPACE ? 1 : (options.load ?? 1),
    ),
    objects: scaleWorkloads({ ...model, objects: model.objects.map(resize) }, ({ metadata }, scaling) =>
      scaling === "autoscaled" || metadata.namespace === SYSTEM_NAMESPACE ? 1 : (fixedLoad ?? 1),
    ),
  });
  const isChanged = isPinned || fixedLoad !== undefined || measured !== undefined || foreign.size > 0;
  return {
    autoscaled: [...autoscaled.values()],
    measured,
    assumptions: [
      ...(options.load === undefined
        ? []
        : fixedLoad === undefined
          ? ["only autoscaled workloads follow the load (--scale-fixed)"]
          : [
              `stateful workloads follow the load with larger pods, and ${SYSTEM_NAMESPACE} keeps its fixed replicas`,
            ]),
      ...[...foreign].map(
        (name) => `pods of the scheduler ${name} are placed by the rules of ${schedulerName}`,
      ),
      ...(measured === undefined ? [] : usageAssumptions(measured)),
    ],
    applyTo: (model) => (isChanged ? applyTo(model) : model),
  };
}

function usageAssumptions({ percentile, specs, unmeasured, unknownPods }: MeasuredSpecs): string[] {
  const examples = (names: readonly string[]): string =>
    names.slice(0, 3).join(", ") + (names.length > 3 ? ", ..." : "");
  return [
    `${counted(specs.size, "workload")} sized by the ${percentile === undefined ? "highest " : ""}measured use of a pod (--usage)`,
    unmeasured.length > 0 &&
      `${counted(unmeasured.length, "workload")} without measurements sized by requests (${examples(unmeasured)})`,
    unknownPods.length > 0 &&
      `no capacity for ${counted(unknownPods.length, "measured pod")} without a workload (${examples(unknownPods)})`,
  ].filter((text) => text !== false);
}

function autoscaledOf(
  objects: readonly KubernetesObject[],
  { hpaMax, load = 1, today: known }: SizingOptions,
): Map<string, Autoscaled> {
  const targets = new Map(objects.filter(isScalable).map((object) => [keyOf(object), object]));
  const found = new Map<string, Autoscaled>();
  for (const [key, { minReplicas, maxReplicas }] of autoscalersOf(objects)) {
    const target = targets.get(key);
    // The controller does not scale a target that has no replicas.
    if (!target?.replicas) continue;
    const today = hpaMax === true ? undefined : known?.get(key);
    const wanted = hpaMax === true ? maxReplicas : Math.ceil((today ?? target).replicas * load - 1e-9);
    found.set(key, {
      workload: `${target.metadata.namespace}/${target.metadata.name}`,
      replicas: Math.min(maxReplicas, Math.max(minReplicas, wanted)),
      maxReplicas,
      ...(today && { today }),
    });
  }
  return found;
}
