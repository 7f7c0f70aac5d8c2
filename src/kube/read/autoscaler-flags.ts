/** Reads the flags of the Cluster Autoscaler that can decide a result (cluster-autoscaler/config/flags). */
import { flagValues } from "./command-flags.ts";

/** These flags have a field below `autoscaling.nodes`. */
export const AUTOSCALER_FIELD_FLAGS = {
  expander: "expander",
  "balance-similar-node-groups": "balanceSimilar",
  "scan-interval": "scanInterval",
  "max-node-provision-time": "maxNodeProvisionTime",
  "initial-node-group-backoff-duration": "initialNodeGroupBackoffDuration",
  "max-node-group-backoff-duration": "maxNodeGroupBackoffDuration",
  "node-group-backoff-reset-timeout": "nodeGroupBackoffResetTimeout",
  "max-nodes-total": "maxNodesTotal",
  "cores-total": "maxCoresTotal",
  "memory-total": "maxMemoryTotal",
  "scale-down-enabled": "scaleDown.enabled",
  "scale-down-utilization-threshold": "scaleDown.utilizationThreshold",
  "scale-down-unneeded-time": "scaleDown.unneededTime",
  "scale-down-unready-time": "scaleDown.unreadyTime",
  "scale-down-delay-after-add": "scaleDown.delayAfterAdd",
} as const;

/** These flags have none. Each test says whether a value holds back a scale-up more than the default does. */
export const AUTOSCALER_RESTRICTIONS: Readonly<Record<string, (value: string) => boolean>> = {
  "gpu-total": () => true,
  "new-pod-scale-up-delay": (value) => /[1-9]/.test(value),
  "scale-up-from-zero": (value) => /^(?:0|f|false)$/i.test(value),
  "max-nodes-per-scaleup": (value) => Number(value) > 0 && Number(value) < 1000,
  "expendable-pods-priority-cutoff": (value) => Number(value) > -10,
  "max-total-unready-percentage": (value) => Number(value) < 45,
  "ok-total-unready-count": (value) => Number(value) < 3,
};

export interface AutoscalerFlag {
  readonly name: string;
  readonly value: string;
}

export function isClusterAutoscalerImage(image: string): boolean {
  return /cluster-autoscaler(?:-a\w\w64)?(?:[:@]|$)/.test(image);
}

/** `--nodes` occurs once for each group. Of any other flag, the last occurrence counts. A word may be a whole script. */
export function autoscalerFlags(command: readonly string[]): AutoscalerFlag[] {
  const words = command.flatMap((word) => word.replace(/["']/g, "").split(/\s+/));
  const single = [...Object.keys(AUTOSCALER_FIELD_FLAGS), ...Object.keys(AUTOSCALER_RESTRICTIONS)];
  const isDiscovering = flagValues(words, "node-group-auto-discovery").length > 0;
  return [
    ...single.flatMap((name) =>
      flagValues(words, name)
        .slice(-1)
        .map((value) => ({ name, value })),
    ),
    ...flagValues(words, "nodes").map((value) => ({ name: "nodes", value })),
    // Its value is free text, and only its presence matters.
    ...(isDiscovering ? [{ name: "node-group-auto-discovery", value: "any" }] : []),
  ];
}
