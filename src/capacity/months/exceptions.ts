/** Describes a projection, with the workloads that do not simply get more pods, so that the plan can say so. */
import { qualifiedName } from "../../base/metrics/subject.ts";
import type { Model } from "../../cluster/model/model.ts";
import { withinQuotas } from "../../kube/rules/admission.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { isWorkload, scaleTargetOf, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { isDaemonPod } from "../../placement/nodes.ts";
import type { PlanOptions } from "../plan-options.ts";
import { SYSTEM_NAMESPACE, scalingsOf } from "../scaling.ts";
import { ALL, factorsFor, type Projection } from "./projection.ts";
import type { Timeline } from "./timeline.ts";

export interface ProjectionReport {
  readonly rate: number | undefined;
  readonly rateOf: Readonly<Record<string, number>>;
  readonly hasForecast: boolean;
  /** By the names of the rates and the forecast's columns: the lowest and highest multiple of today's load. */
  readonly factors: readonly { readonly name: string; readonly min: number; readonly max: number }[];
  readonly ofScenario?: Projection["ofScenario"];
  readonly exceptions: GrowthExceptions;
}

/** Each list of texts holds `namespace/name`. */
interface GrowthExceptions {
  /** They get larger pods. */
  readonly larger: readonly string[];
  /** No rate or forecast applies to them. */
  readonly withoutGrowth: readonly string[];
  /** Their growth is less than half a pod. */
  readonly roundedAway: readonly string[];
  /** Pods outside kube-system without a known workload, by their owner if they have one. They do not grow. */
  readonly unmanaged: readonly string[];
  /** They get more pods than their HorizontalPodAutoscaler allows. */
  readonly aboveMaxReplicas: readonly string[];
  /** The same workloads, with the first month in which `now` is too low. */
  readonly maxReplicas: readonly { workload: string; now: number; needed: number; month: number }[];
  /** The ResourceQuotas that the pods exceed. */
  readonly quotas: readonly string[];
  /** True if the scenario creates pods over time, from CronJobs or arrivals. Placement does not see those. */
  readonly hasArrivals: boolean;
}

/** Looks at the months up to `last`. */
export function projectionReport(
  timeline: Timeline,
  model: Model,
  options: PlanOptions,
  last: number,
): ProjectionReport {
  const { ofScenario } = timeline.projection;
  const { [ALL]: rate, ...rateOf } = ofScenario?.rates ?? {};
  return {
    rate: options.growth ?? rate,
    rateOf: { ...options.growthOf, ...rateOf },
    ...(ofScenario && { ofScenario }),
    hasForecast: options.forecast !== undefined,
    factors: [...timeline.projection.factors].map(([name, all]) => {
      const planned = all.slice(0, last + 1);
      return { name, min: Math.min(...planned), max: Math.max(...planned) };
    }),
    exceptions: exceptionsOf(timeline, model, last),
  };
}

function exceptionsOf(timeline: Timeline, model: Model, last: number): GrowthExceptions {
  const { objects } = timeline.today.cluster;
  const scalingOf = scalingsOf(model);
  const maxReplicas = new Map(
    objects.flatMap((one) =>
      one.kind === "HorizontalPodAutoscaler" ? [[scaleTargetOf(one), one.spec.maxReplicas]] : [],
    ),
  );
  const objectsByMonth = Array.from({ length: last + 1 }, (_, month) => timeline.objectsIn(month));
  const sizesByMonth = objectsByMonth.map((grown) => grown.filter(isWorkload).map(workloadSize));
  const limits = objects.filter(({ kind }) => kind === "ResourceQuota");
  const quotas = new Set<string>();
  for (const grown of objectsByMonth)
    withinQuotas([...limits, ...grown], (_, { metadata }) =>
      quotas.add(`${metadata.namespace}/${metadata.name}`),
    );
  const workloads = objects.filter(isWorkload).flatMap((workload, index) => {
    const size = workloadSize(workload) ?? 0;
    if (size === 0) return [];
    const factors = factorsFor(timeline.projection, workload)?.slice(0, last + 1);
    const most = Math.max(...sizesByMonth.map((sizes) => sizes[index] ?? 0));
    const grows = factors?.some((factor) => factor > 1) === true;
    const isLarger = scalingOf(workload) === "size";
    const name = qualifiedName(subjectOf(workload));
    const now = maxReplicas.get(subjectOf(workload)) ?? most;
    const month = sizesByMonth.findIndex((sizes) => (sizes[index] ?? 0) > now);
    return {
      name,
      larger: grows && isLarger,
      withoutGrowth: factors === undefined,
      roundedAway: grows && !isLarger && most === size,
      raise: most > now ? { workload: name, now, needed: most, month } : undefined,
    };
  });
  const those = (key: Exclude<keyof (typeof workloads)[number], "name">): string[] =>
    workloads.filter((one) => one[key]).map(({ name }) => name);
  const unmanaged = objects
    .filter((object) => object.kind === "Pod" && !isDaemonPod(object))
    .filter(({ metadata }) => metadata.namespace !== SYSTEM_NAMESPACE)
    .map(({ metadata }) => `${metadata.namespace}/${controllerOf(metadata)?.name ?? metadata.name}`);
  return {
    larger: those("larger"),
    withoutGrowth: those("withoutGrowth"),
    roundedAway: those("roundedAway"),
    unmanaged: [...new Set(unmanaged)],
    aboveMaxReplicas: those("raise"),
    maxReplicas: workloads.flatMap(({ raise }) => raise ?? []),
    quotas: [...quotas],
    hasArrivals: model.arrivals.length + (model.cronJobs?.length ?? 0) > 0,
  };
}
