import { isAtLeast } from "../../kube/api/version.ts";
import { argsOr, DEFAULT_BALANCED_ALLOCATION_ARGS } from "../args.ts";
import { ResourceScoreRule } from "../fast/plugins/resource-rules.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";
import { SKIP } from "../framework/skip.ts";
import type { SchedulerView } from "../framework/view.ts";
import { balanceChangeScore, balanceScore, type ScoredResource, scoredResources } from "./allocation.ts";

const NAME = "NodeResourcesBalancedAllocation";

/**
 * NodeResourcesBalancedAllocation prefers nodes whose resources would be used in equal fractions. Since v1.36 it
 * scores how much the pod improves that balance.
 */
export const nodeResourcesBalancedAllocation: PluginFactory = {
  name: NAME,
  description: "Prefers nodes whose resources would be used in equal fractions.",
  origin: "kubernetes",
  create: (args, { kubernetesVersion }) => {
    const scoresChange = isAtLeast(kubernetesVersion, "1.36");
    const { resources } = argsOr(args, DEFAULT_BALANCED_ALLOCATION_ARGS);
    const plugin: Plugin<unknown, readonly ScoredResource[]> = {
      name: NAME,
      dependsOn: "node",
      preScore(view, pod) {
        const state = scoredResources(resources, view, (resource) => pod.shape.requestOf(resource));
        return state.some(({ request }) => request > 0) ? { kind: "state", state } : SKIP;
      },
      score(view, _pod, node, state) {
        const after = balanceScore(deviation(view, node, state, 1));
        return scoresChange
          ? balanceChangeScore(balanceScore(deviation(view, node, state, 0)), after)
          : after;
      },
      normalizer: "none",
    };
    return { ...plugin, grouped: new ResourceScoreRule(plugin) };
  },
};

/**
 * Returns the standard deviation of the used fractions, with the pod (`pods` is 1) or without it. For two resources it is half
 * their difference. The floating-point operations are in the same order as upstream.
 */
function deviation(
  view: SchedulerView,
  node: number,
  resources: readonly ScoredResource[],
  pods: 0 | 1,
): number {
  let count = 0;
  let total = 0;
  let first = 0;
  let second = 0;
  for (const { resource, request } of resources) {
    const allocatable = view.allocatable(node, resource);
    if (allocatable === 0) continue;
    const fraction = usedFraction(view.requested(node, resource) + pods * request, allocatable);
    if (count === 0) first = fraction;
    else if (count === 1) second = fraction;
    total += fraction;
    count++;
  }
  if (count < 2) return 0;
  if (count === 2) return Math.abs((first - second) / 2);
  const mean = total / count;
  let squares = 0;
  for (const { resource, request } of resources) {
    const allocatable = view.allocatable(node, resource);
    if (allocatable === 0) continue;
    const distance = usedFraction(view.requested(node, resource) + pods * request, allocatable) - mean;
    squares += distance * distance;
  }
  return Math.sqrt(squares / count);
}

function usedFraction(requested: number, allocatable: number): number {
  return Math.min(1, requested / allocatable);
}
