/** The settings of a scenario that keep chance, names and resource requests out of a check's findings. */
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { TrialScope } from "./types.ts";

/** The longest default boot. An upgrade then takes 4 minutes for each node, which is still fast for a real one. */
export const BOOT_TIME = "3m";

/**
 * A simulation samples these times for each pod and node, so alike workloads would fall on both sides of the limit
 * between two severities. The start of a pod and its volume take the medians of their default distributions.
 */
const TIMES = {
  kubelet: {
    sandbox: "600ms",
    imagePull: "2s",
    container: "300ms",
    relist: "500ms",
    boot: BOOT_TIME,
  },
  controlPlane: { controllerManager: { attach: "3s", detach: "3s" } },
} satisfies ScenarioFields;

/** The scores that read a pod's requests or its image. The probes imitate their effect instead. */
const WEIGHTS = { NodeResourcesFit: 0, NodeResourcesBalancedAllocation: 0, ImageLocality: 0 };

/** Random tie-breaks depend on names. Only a snapshot keeps them, because its pods are already placed. */
export function fixedSettings(scope: TrialScope): ScenarioFields {
  if (scope === "snapshot") return TIMES;
  const policy = {
    name: "check",
    tieBreak: "first" as const,
    ...(scope !== "capacity" && { weights: WEIGHTS }),
  };
  const controllerManager = { ...TIMES.controlPlane.controllerManager, deletionTieBreak: "newest" as const };
  return { ...TIMES, controlPlane: { controllerManager }, policies: [policy] };
}
