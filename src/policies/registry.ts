/**
 * The registry of all built-in plugins and policies. Help texts, the schema, tests and the manual's tables
 * are derived from it.
 */

import { mayReplaceBuiltIn } from "../migration/policy.ts";
import { markBuiltIn } from "./fast/plugin-shortcuts.ts";
import type { PluginFactory } from "./framework/plugin.ts";
import { defaultPreemption } from "./kubernetes/default-preemption.ts";
import { dynamicResources } from "./kubernetes/dynamic-resources.ts";
import { imageLocality } from "./kubernetes/image-locality.ts";
import { interPodAffinity } from "./kubernetes/inter-pod-affinity.ts";
import { nodeAffinity } from "./kubernetes/node-affinity.ts";
import { nodeDeclaredFeatures } from "./kubernetes/node-declared-features.ts";
import { nodeName } from "./kubernetes/node-name.ts";
import { nodePorts } from "./kubernetes/node-ports.ts";
import { nodeResourcesBalancedAllocation } from "./kubernetes/node-resources-balanced-allocation.ts";
import { nodeResourcesFit } from "./kubernetes/node-resources-fit.ts";
import { nodeUnschedulable } from "./kubernetes/node-unschedulable.ts";
import { nodeVolumeLimits } from "./kubernetes/node-volume-limits.ts";
import { podTopologySpread } from "./kubernetes/pod-topology-spread.ts";
import { prioritySort } from "./kubernetes/priority-sort.ts";
import { schedulingGates } from "./kubernetes/scheduling-gates.ts";
import { taintToleration } from "./kubernetes/taint-toleration.ts";
import { volumeBinding } from "./kubernetes/volume-binding.ts";
import { volumeRestrictions } from "./kubernetes/volume-restrictions.ts";
import { volumeZone } from "./kubernetes/volume-zone.ts";
import { bestFit } from "./research/best-fit.ts";
import { coscheduling } from "./research/coscheduling.ts";
import { asQueuePolicy } from "./research/define.ts";
import { dominantResourceFairness } from "./research/dominant-resource-fairness.ts";
import { dotProduct } from "./research/dot-product.ts";
import { easyBackfill } from "./research/easy-backfill.ts";
import { fcfs } from "./research/fcfs.ts";
import { firstFit } from "./research/first-fit.ts";
import {
  fgdBestFit,
  fgdDotProd,
  fgdGpuClustering,
  fgdGpuPacking,
  fgdRandom,
} from "./research/gpu-cards/baselines.ts";
import { fgd } from "./research/gpu-cards/fgd.ts";
import { powerOfTwo } from "./research/power-of-two.ts";
import { random } from "./research/random.ts";
import { roundRobin } from "./research/round-robin.ts";
import { shortestJobFirst } from "./research/shortest-job-first.ts";
import { targetLoadPacking } from "./research/target-load-packing.ts";
import { worstFit } from "./research/worst-fit.ts";

/** kube-scheduler's plugins in MultiPoint order, followed by the policies for comparison. */
export const POLICY_REGISTRY: readonly PluginFactory[] = [
  schedulingGates,
  prioritySort,
  nodeUnschedulable,
  nodeName,
  taintToleration,
  nodeAffinity,
  nodePorts,
  nodeResourcesFit,
  volumeRestrictions,
  nodeVolumeLimits,
  volumeBinding,
  volumeZone,
  podTopologySpread,
  interPodAffinity,
  dynamicResources,
  defaultPreemption,
  nodeResourcesBalancedAllocation,
  imageLocality,
  nodeDeclaredFeatures,
  firstFit,
  bestFit,
  worstFit,
  random,
  powerOfTwo,
  roundRobin,
  dotProduct,
  targetLoadPacking,
  coscheduling,
  ...[dominantResourceFairness, fcfs, shortestJobFirst, easyBackfill].map(asQueuePolicy),
  fgd,
  fgdBestFit,
  fgdDotProd,
  fgdGpuPacking,
  fgdGpuClustering,
  fgdRandom,
].map(markBuiltIn);

/** Whether a user's policy can have this name. */
export function isFreeName(name: string): boolean {
  return mayReplaceBuiltIn(name) || POLICY_REGISTRY.every((builtIn) => builtIn.name !== name);
}

/** Returns the built-in policies and the user's policies by name. Throws if two have the same name. */
export function registryWith(
  userPolicies: readonly PluginFactory[] = [],
): ReadonlyMap<string, PluginFactory> {
  const own = new Set(userPolicies.map(({ name }) => name));
  const builtIn = POLICY_REGISTRY.filter(({ name }) => !(own.has(name) && isFreeName(name)));
  const byName = new Map<string, PluginFactory>();
  for (const factory of [...builtIn, ...userPolicies]) {
    if (byName.has(factory.name)) {
      throw new Error(`policy ${factory.name} is already registered; choose another name for your policy`);
    }
    byName.set(factory.name, factory);
  }
  return byName;
}
