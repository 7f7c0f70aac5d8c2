/** Compiles the fields of `spec.kubelet` that say how nodes get their images. */
import type { ImagePullModel } from "../../cluster/model/kubelet.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, type Place } from "../shape.ts";

type KubeletInput = NonNullable<ScenarioSpec["kubelet"]>;

const NEEDING_REGISTRY = [
  "serializeImagePulls",
  "maxParallelImagePulls",
  "pullsAtFullSpeed",
  "prePulledImages",
] as const;

/** `place` is that of `spec.kubelet`. Returns undefined if the scenario places no registry. */
export function compileImagePulls(
  input: KubeletInput,
  centreOf: (name: string) => number,
  place: Place,
  problems: Problems,
): ImagePullModel | undefined {
  const { registry, maxParallelImagePulls, pullsAtFullSpeed = 1, prePulledImages = false } = input;
  if (registry === undefined) {
    const message = "expected registry too, because without it no node caches images or queues its pulls";
    for (const field of NEEDING_REGISTRY)
      if (input[field] !== undefined) addProblem(place, [field], { message }, problems);
    return undefined;
  }
  // The default and the check are those of the kubelet (SetDefaults_KubeletConfiguration, ValidateKubeletConfiguration).
  const asksForSeveral = maxParallelImagePulls !== undefined && maxParallelImagePulls > 1;
  const isSerial = input.serializeImagePulls ?? !asksForSeveral;
  if (isSerial && asksForSeveral) {
    const message = "expected 1, or serializeImagePulls: false, because the kubelet would not start";
    addProblem(place, ["maxParallelImagePulls"], { message, value: maxParallelImagePulls }, problems);
  }
  return {
    registries: [registry].flat().map(centreOf),
    parallelPullsMax: isSerial ? 1 : (maxParallelImagePulls ?? Number.POSITIVE_INFINITY),
    pullsAtFullSpeed,
    isPrePulled: prePulledImages,
  };
}
