/**
 * Changes the workloads to the need that a plan is made for.
 *
 * The manifests describe today, but a plan can be for a higher load, for the maximum of each HorizontalPodAutoscaler, or for
 * measured use instead of requests. This module changes the compiled model once, so that placement and simulation see the
 * same workloads.
 *
 * For example, an autoscaled workload has 10 replicas and a `maxReplicas` of 20. With `--load 1.1` the plan holds 11, and with
 * `--load 3` it holds 20. A workload of 10 fixed replicas keeps them, unless `--scale-fixed` is given too.
 */

import { type Assumption, assumed } from "../base/assumption.ts";
import { counted } from "../base/text-table.ts";
import type { Model } from "../cluster/model/model.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { PodUsage } from "../kube/read/usage.ts";
import { keyOf } from "../kube/rules/snapshot/controllers.ts";
import { isScalable, podSpecOf, withPodSpec } from "../kube/rules/workload-kinds.ts";
import type { ProfileSpec } from "../policies/framework/profile-spec.ts";
import type { ReplicasToday } from "./autoscaled-replicas.ts";
import { autoscalersOf, type MeasuredSpecs, measuredSpecs } from "./measured-use.ts";
import { SYSTEM_NAMESPACE, scaleTraffic, scaleWorkloads } from "./scaling.ts";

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
  readonly assumptions: readonly Assumption[];
  /** Changes the objects and the traffic of a model that was compiled from the same manifests. */
  applyTo(model: Model): Model;
}

/** What is changed in the objects of a model. */
interface WorkloadChanges {
  /** By `Kind/namespace/name`. */
  readonly autoscaled: ReadonlyMap<string, Autoscaled>;
  readonly measured: MeasuredSpecs | undefined;
  /** The schedulers that pods name, but that are no profile of the policy. Their pods get `defaultScheduler`. */
  readonly unknownSchedulers: ReadonlySet<string>;
  readonly defaultScheduler: string;
  /** The factor for the workloads without an autoscaler. It is undefined if they do not follow the load. */
  readonly fixedLoad: number | undefined;
}

export function sizingOf(
  objects: readonly KubernetesObject[],
  profiles: readonly ProfileSpec[],
  options: SizingOptions,
): Sizing {
  const schedulers = profiles.map(({ schedulerName }) => schedulerName);
  const namedSchedulers = objects.flatMap((object) => podSpecOf(object)?.schedulerName ?? []);
  const changes: WorkloadChanges = {
    autoscaled: autoscaledOf(objects, options),
    measured: options.usage && measuredSpecs(objects, options.usage, options.percentile),
    unknownSchedulers: new Set(namedSchedulers.filter((name) => !schedulers.includes(name))),
    defaultScheduler: schedulers[0] ?? "",
    fixedLoad: options.scaleFixed === true ? options.load : undefined,
  };
  const isChanged = changesAnything(changes, options);
  return {
    autoscaled: [...changes.autoscaled.values()],
    measured: changes.measured,
    assumptions: [
      ...loadAssumptions(options),
      ...Array.from(changes.unknownSchedulers, (name) =>
        assumed(`pods of the scheduler ${name} are placed by the rules of ${changes.defaultScheduler}`),
      ),
      ...(changes.measured === undefined ? [] : usageAssumptions(changes.measured)),
    ],
    applyTo: (model) => (isChanged ? resizedModel(model, changes, options) : model),
  };
}

function changesAnything(changes: WorkloadChanges, { hpaMax, load, today }: SizingOptions): boolean {
  const { autoscaled, measured, unknownSchedulers, fixedLoad } = changes;
  const isAboveMinimumToday = [...(today?.values() ?? [])].some(({ source }) => source !== "minReplicas");
  const setsReplicas = autoscaled.size > 0 && (hpaMax === true || load !== undefined || isAboveMinimumToday);
  return setsReplicas || fixedLoad !== undefined || measured !== undefined || unknownSchedulers.size > 0;
}

/** The system's namespace does not follow the load, except through its autoscalers. */
function resizedModel(model: Model, changes: WorkloadChanges, options: SizingOptions): Model {
  const objects = model.objects.map((object) => resizedObject(object, changes, options));
  const clusters = model.clusters?.map((cluster) => ({
    ...cluster,
    model: resizedModel(cluster.model, changes, options),
  }));
  return {
    ...model,
    ...(clusters && { clusters }),
    traffic: scaleTraffic(model, ({ metadata }) =>
      metadata.namespace === SYSTEM_NAMESPACE ? 1 : (options.load ?? 1),
    ),
    // The autoscaled workloads already have their replicas for the load.
    objects: scaleWorkloads({ ...model, objects }, ({ metadata }, scaling) =>
      scaling === "autoscaled" || metadata.namespace === SYSTEM_NAMESPACE ? 1 : (changes.fixedLoad ?? 1),
    ),
  };
}

function resizedObject(
  object: KubernetesObject,
  { autoscaled, measured, unknownSchedulers, defaultScheduler }: WorkloadChanges,
  { hpaMax }: SizingOptions,
): KubernetesObject {
  // Otherwise the simulated autoscaler would scale the workload down again.
  if (object.kind === "HorizontalPodAutoscaler" && hpaMax === true)
    return { ...object, spec: { ...object.spec, minReplicas: object.spec.maxReplicas } };
  const writtenSpec = podSpecOf(object);
  if (writtenSpec === undefined) return object;
  const spec = measured?.specs.get(keyOf(object)) ?? writtenSpec;
  const workload = withPodSpec(
    object,
    unknownSchedulers.has(spec.schedulerName) ? { ...spec, schedulerName: defaultScheduler } : spec,
  );
  const replicas = autoscaled.get(keyOf(object))?.replicas;
  return replicas !== undefined && isScalable(workload) ? { ...workload, replicas } : workload;
}

/** A product such as 50 × 1.1 is slightly more than 55 in floating point, and must not be rounded up. */
const ROUNDING_ERROR = 1e-9;

function autoscaledOf(
  objects: readonly KubernetesObject[],
  { hpaMax, load = 1, today: replicasToday }: SizingOptions,
): Map<string, Autoscaled> {
  const targets = new Map(objects.filter(isScalable).map((object) => [keyOf(object), object]));
  const autoscaled = new Map<string, Autoscaled>();
  for (const [key, { minReplicas, maxReplicas }] of autoscalersOf(objects)) {
    const target = targets.get(key);
    // The controller does not scale a target that has no replicas.
    if (!target?.replicas) continue;
    const today = hpaMax === true ? undefined : replicasToday?.get(key);
    const wanted =
      hpaMax === true ? maxReplicas : Math.ceil((today ?? target).replicas * load - ROUNDING_ERROR);
    autoscaled.set(key, {
      workload: `${target.metadata.namespace}/${target.metadata.name}`,
      replicas: Math.min(maxReplicas, Math.max(minReplicas, wanted)),
      maxReplicas,
      ...(today && { today }),
    });
  }
  return autoscaled;
}

function loadAssumptions({ load, scaleFixed }: SizingOptions): Assumption[] {
  if (load === undefined) return [];
  if (scaleFixed !== true) return [assumed("only autoscaled workloads follow the load", "--scale-fixed")];
  return [
    assumed(
      `stateful workloads follow the load with larger pods, and ${SYSTEM_NAMESPACE} keeps its fixed replicas`,
    ),
  ];
}

const EXAMPLES_MAX = 3;

function usageAssumptions({ percentile, specs, unmeasured, unknownPods }: MeasuredSpecs): Assumption[] {
  const examples = (names: readonly string[]): string =>
    names.slice(0, EXAMPLES_MAX).join(", ") + (names.length > EXAMPLES_MAX ? ", ..." : "");
  const measure = percentile === undefined ? "highest measured use" : "measured use";
  return [
    assumed(`${counted(specs.size, "workload")} sized by the ${measure} of a pod`, "--usage"),
    unmeasured.length > 0 &&
      assumed(
        `${counted(unmeasured.length, "workload")} without measurements sized by requests (${examples(unmeasured)})`,
      ),
    unknownPods.length > 0 &&
      assumed(
        `no capacity for ${counted(unknownPods.length, "measured pod")} without a workload (${examples(unknownPods)})`,
      ),
  ].filter((assumption) => assumption !== false);
}
