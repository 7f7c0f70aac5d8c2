/** The pods for which a node autoscaler may have to launch nodes in a run. */
import { podRequirementsOf } from "../../cluster/autoscaling/rules/karpenter/pods.ts";
import type { WorkloadSize } from "../../cluster/model/manual-actions.ts";
import type { ArrivalModel } from "../../cluster/model/workload.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { LABEL_HOSTNAME } from "../../kube/api/well-known.ts";
import { topLevelObjects } from "../../kube/rules/snapshot/workloads.ts";
import {
  isWorkload,
  podSpecOf,
  scaleTargetOf,
  subjectOf,
  workloadSize,
} from "../../kube/rules/workload-kinds.ts";
import { hostPortsOf } from "../../policies/framework/shape.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";

export interface TemplateDemand {
  readonly spec: PodSpec;
  /** The most pods at the same time, without the surge of a rollout. */
  readonly count: number;
  /** Whether Karpenter would put no two of them on one node. It treats preferences as requirements. */
  readonly needsOwnNode: boolean;
}

export interface PodDemands {
  readonly demands: readonly TemplateDemand[];
  readonly daemons: readonly PodSpec[];
  /** The keys of the node labels that some pod selects. */
  readonly selectedLabels: readonly string[];
}

/** An estimate of how many pods of an arrival stream exist at the same time. */
const ARRIVED_PODS = 200;

export function podDemandsOf(
  { actors = [] }: ScenarioSpec,
  objects: readonly KubernetesObject[],
  arrivals: readonly ArrivalModel[],
  fullSizes: readonly WorkloadSize[],
): PodDemands {
  const peaks = new Map<string, number>();
  const raise = (of: string, count: number) => peaks.set(of, Math.max(peaks.get(of) ?? 0, count));
  for (const object of objects)
    if (object.kind === "HorizontalPodAutoscaler")
      raise(scaleTargetOf(object) ?? "", object.spec.maxReplicas);
  for (const { scale, scaleUp } of actors.flatMap((actor) => actor.do)) {
    if (scale !== undefined) raise(fullReference(scale.of), scale.replicas);
    for (const { workload, namespace, name, replicas } of scaleUp === undefined ? [] : fullSizes)
      raise(`${workload.toLowerCase()}/${namespace}/${name}`, replicas);
  }
  const daemons: PodSpec[] = [];
  const demands: TemplateDemand[] = [];
  for (const object of topLevelObjects(objects)) {
    const spec = podSpecOf(object);
    if (spec === undefined) continue;
    const size = isWorkload(object) ? workloadSize(object) : 1;
    if (size === undefined) daemons.push(spec);
    else demands.push(demandOf(spec, Math.max(size, peaks.get(subjectOf(object)) ?? 0)));
  }
  for (const { count = ARRIVED_PODS, classes } of arrivals) {
    for (const { template } of classes)
      demands.push(demandOf(template.spec, Math.ceil(Math.min(count, ARRIVED_PODS) / classes.length)));
  }
  const keys = demands.flatMap(({ spec }) => [...podRequirementsOf(spec).strict.keys()]);
  return { demands, daemons, selectedLabels: [...new Set(keys)].filter((key) => key !== LABEL_HOSTNAME) };
}

function demandOf(spec: PodSpec, count: number): TemplateDemand {
  const { required = [], preferred = [] } = spec.affinity?.podAntiAffinity ?? {};
  const rules = [
    ...required,
    ...preferred.map(({ podAffinityTerm }) => podAffinityTerm),
    ...spec.topologySpreadConstraints,
  ];
  const isKeptApart = rules.some(({ topologyKey }) => topologyKey === LABEL_HOSTNAME);
  return { spec, count, needsOwnNode: isKeptApart || hostPortsOf(spec).length > 0 };
}
