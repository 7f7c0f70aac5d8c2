/** Hands the pods that usually come to the policies that ask for them (Fgd). */

import type { ArrivalModel, PolicyModel } from "../cluster/model.js";
import type { PodTemplate } from "../kube/api/objects.js";
import { GPU_MILLI, GPU_MODEL_LABEL } from "../kube/api/well-known.js";
import { podRequestsOf, roundedAmount } from "../policies/framework/pod-requests.js";
import { gpuDemandOf } from "../policies/research/gpu-cards/demand.js";
import { fgd } from "../policies/research/gpu-cards/fgd.js";
import { type CountedPod, typicalPodsOf } from "../policies/research/gpu-cards/fragmentation.js";

/** The policies, with the kinds of pods that arrive as an argument of Fgd where it was given none. */
export function withTypicalPods(
  policies: readonly PolicyModel[],
  arrivals: readonly ArrivalModel[],
): readonly PolicyModel[] {
  const asks = policies.some(({ profiles }) => profiles.some(({ plugins }) => plugins.some(isFgd)));
  if (!asks) return policies;
  const typicalPods = typicalPodsOf(arrivals.flatMap(({ classes }) => classes.map(kindOf)));
  return policies.map((policy) => ({
    ...policy,
    profiles: policy.profiles.map((profile) =>
      profile.plugins.some(isFgd)
        ? {
            ...profile,
            args: { ...profile.args, [fgd.name]: { typicalPods, ...objectOf(profile.args[fgd.name]) } },
          }
        : profile,
    ),
  }));
}

function isFgd({ name }: { readonly name: string }): boolean {
  return name === fgd.name;
}

function objectOf(args: unknown): object {
  return typeof args === "object" && args !== null ? args : {};
}

function kindOf({
  template,
  weight,
}: {
  readonly template: PodTemplate;
  readonly weight: number;
}): CountedPod {
  const { effective } = podRequestsOf(template.spec);
  const demand = gpuDemandOf(roundedAmount(effective, "cpu"), roundedAmount(effective, GPU_MILLI));
  return { ...demand, models: modelsOf(template), count: weight };
}

/** GPU models that the pod's node affinity allows, as written; empty: any. */
function modelsOf({ spec }: PodTemplate): readonly string[] {
  const terms = spec.affinity?.nodeAffinity?.required ?? [];
  return terms.flatMap(({ matchExpressions }) =>
    matchExpressions.flatMap(({ key, operator, values }) =>
      key === GPU_MODEL_LABEL && operator === "In" ? values : [],
    ),
  );
}
