import { GPU_MILLI } from "../../kube/api/well-known.ts";
import { argsOr, DEFAULT_NODE_RESOURCES_FIT_ARGS } from "../args.ts";
import { isIgnored } from "../kubernetes/node-resources-fit.ts";
import { resolvable } from "./decision.ts";
import { fitsCards, isFractional } from "./gpu-cards.ts";
import type { Plugin } from "./plugin.ts";
import type { ProfileSpec } from "./profile-spec.ts";
import { SKIP } from "./skip.ts";

const NAME = "GpuFit";
const REJECTION = resolvable(NAME, {
  code: "resource",
  reason: "Insufficient free GPU cards",
  resource: "GPU cards",
});

/**
 * Rejects a node on whose individual GPUs the pod does not fit. This is a property of the hardware, so the filter
 * runs last in every profile, and no configuration can disable it.
 *
 * The node autoscalers apply this rule too, although the real ones check only a node's total.
 */
export function gpuFit({ plugins, args }: ProfileSpec): Plugin {
  const isTotalChecked =
    plugins.some(({ name, filter }) => name === "NodeResourcesFit" && filter) &&
    !isIgnored(argsOr(args.NodeResourcesFit, DEFAULT_NODE_RESOURCES_FIT_ARGS), GPU_MILLI);
  return {
    name: NAME,
    dependsOn: "node",
    requeueOn: ["AssignedPodDelete", "NodeAdd", "NodeAllocatableUpdate"],
    // While all pods use whole GPUs, a node's total decides.
    preFilter: (view, { shape }) =>
      shape.gpus === 0 || (isTotalChecked && !view.hasSharedGpus && !isFractional(shape, view))
        ? SKIP
        : { kind: "state", state: undefined },
    filter: (view, { shape }, node) => (fitsCards(view.freeGpuMilli(node), shape) ? undefined : REJECTION),
  };
}
