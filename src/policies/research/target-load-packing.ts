import type { PodInfo } from "../framework/pod-info.ts";
import { CPU } from "../framework/resource-ids.ts";
import type { SchedulerView } from "../framework/view.ts";
import { defineResearchPolicy } from "./define.ts";

/** The default of TargetLoadPackingArgs.targetUtilization, in percent. */
const TARGET = 40;

/**
 * Packs nodes by actual usage, like Trimaran's plugin (scheduler-plugins, pkg/trimaran/targetloadpacking). It
 * prefers the fullest node that stays at or below 40 % CPU usage, and above that the emptiest. Pods that have
 * not been measured yet count with their predicted usage.
 */
export const targetLoadPacking = defineResearchPolicy({
  name: "TargetLoadPacking",
  description: "Fills nodes up to 40 % of their CPU, based on measured usage instead of requests.",
  dependsOn: "cluster",
  asksUsage: true,
  args: { targetUtilization: { default: TARGET, min: 1, max: 100 } },
  create: ({ cpuMilliOf = () => undefined }, args) => {
    const { targetUtilization } = args as { readonly targetUtilization: number };
    return {
      score: (view, pod, node) => {
        const max = view.allocatable(node, CPU);
        return max === 0
          ? 0
          : scoreOf((100 * usedWith(view, pod, node, cpuMilliOf)) / max, targetUtilization);
      },
    };
  },
});

/** Returns the node's CPU usage in millicores with the pod on it. */
function usedWith(
  view: SchedulerView,
  pod: PodInfo,
  node: number,
  cpuMilliOf: (podId: number) => number | undefined,
): number {
  let used = pod.shape.predictedCpuMilli;
  for (const { id, shape } of view.podsOn(node)) used += cpuMilliOf(id) ?? shape.predictedCpuMilli;
  return used;
}

/**
 * Maps a node's CPU usage in percent to a score. The score rises from `target` on an idle node to 100 at the target
 * usage. Just above the target it drops to `target`, and then falls to 0 at full usage.
 */
function scoreOf(percent: number, target: number): number {
  if (percent > 100) return 0;
  if (percent > target) return Math.round((target * (100 - percent)) / (100 - target));
  return Math.round(((100 - target) * percent) / target + target);
}
