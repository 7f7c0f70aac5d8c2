/**
 * Derives the typical pods from the pods that arrive during the scenario. Policies such as Fgd (fragmentation
 * gradient descent) need them to measure GPU fragmentation.
 */

import type { PolicyModel } from "../cluster/model/model.ts";
import type { ArrivalModel } from "../cluster/model/workload.ts";
import type { PodTemplate } from "../kube/api/pods.ts";
import { GPU_MILLI, GPU_MODEL_LABEL } from "../kube/api/well-known.ts";
import { gpuDemandOf } from "../policies/framework/gpu-cards.ts";
import { podRequestsOf, roundedAmount } from "../policies/framework/pod-requests.ts";
import { type CountedPod, typicalPodsOf } from "../policies/research/gpu-cards/fragmentation.ts";
import type { Topology } from "../topology/topology.ts";

export function withTypicalPods(
  policies: readonly PolicyModel[],
  arrivals: readonly ArrivalModel[],
  { nodes }: Topology,
): readonly PolicyModel[] {
  if (!nodes.some(({ allocatable }) => GPU_MILLI in allocatable)) return policies;
  const typicalPods = typicalPodsOf(arrivals.flatMap(({ classes }) => classes.map(kindOf)));
  return policies.map((policy) => ({
    ...policy,
    profiles: policy.profiles.map((profile) => ({ ...profile, typicalPods })),
  }));
}

function kindOf({
  template,
  weight,
}: {
  readonly template: PodTemplate;
  readonly weight: number;
}): CountedPod {
  const { effective } = podRequestsOf(template.spec);
  const demand = gpuDemandOf(roundedAmount(effective, GPU_MILLI));
  return { cpuMilli: roundedAmount(effective, "cpu"), ...demand, models: modelsOf(template), count: weight };
}

/** Returns the GPU models that the pod's node affinity allows. An empty list allows any model. */
function modelsOf({ spec }: PodTemplate): readonly string[] {
  const terms = spec.affinity?.nodeAffinity?.required ?? [];
  return terms.flatMap(({ matchExpressions }) =>
    matchExpressions.flatMap(({ key, operator, values }) =>
      key === GPU_MODEL_LABEL && operator === "In" ? values : [],
    ),
  );
}
