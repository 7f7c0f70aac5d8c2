/**
 * The registry of all built-in plugins and policies. Help texts, the schema, tests and the manual's tables
 * are derived from it.
 */

import { mayReplaceBuiltIn } from "../migration/policy.js";
import { markBuiltIn } from "./fast/plugin-shortcuts.js";
import type { PluginFactory } from "./framework/plugin.js";
import { defaultPreemption } from "./kubernetes/default-preemption.js";
import { dynamicResources } from "./kubernetes/dynamic-resources.js";
import { imageLocality } from "./kubernetes/image-locality.js";
import { interPodAffinity } from "./kubernetes/inter-pod-affinity.js";
import { nodeAffinity } from "./kubernetes/node-affinity.js";
import { nodeDeclaredFeatures } from "./kubernetes/node-declared-features.js";
import { nodeName } from "./kubernetes/node-name.js";
import { nodePorts } from "./kubernetes/node-ports.js";
import { nodeResourcesBalancedAllocation } from "./kubernetes/node-resources-balanced-allocation.js";
import { nodeResourcesFit } from "./kubernetes/node-resources-fit.js";
import { nodeUnschedulable } from "./kubernetes/node-unschedulable.js";
import { nodeVolumeLimits } from "./kubernetes/node-volume-limits.js";
import { podTopologySpread } from "./kubernetes/pod-topology-spread.js";
import { prioritySort } from "./kubernetes/priority-sort.js";
import { schedulingGates } from "./kubernetes/scheduling-gates.js";
import { taintToleration } from "./kubernetes/taint-toleration.js";
import { volumeBinding } from "./kubernetes/volume-binding.js";
import { volumeRestrictions } from "./kubernetes/volume-restrictions.js";
import { volumeZone } from "./kubernetes/volume-zone.js";
import { bestFit } from "./research/best-fit.js";
import { coscheduling } from "./research/coscheduling.js";
import { asQueuePolicy } from "./research/define.js";
import { dominantResourceFairness } from "./research/dominant-resource-fairness.js";
import { dotProduct } from "./research/dot-product.js";
import { easyBackfill } from "./research/easy-backfill.js";
import { fcfs } from "./research/fcfs.js";
import { firstFit } from "./research/first-fit.js";
import {
  fgdBestFit,
  fgdDotProd,
  fgdGpuClustering,
  fgdGpuPacking,
  fgdRandom,
} from "./research/gpu-cards/baselines.js";
import { fgd } from "./research/gpu-cards/fgd.js";
import { powerOfTwo } from "./research/power-of-two.js";
import { random } from "./research/random.js";
import { roundRobin } from "./research/round-robin.js";
import { shortestJobFirst } from "./research/shortest-job-first.js";
import { targetLoadPacking } from "./research/target-load-packing.js";
import { worstFit } from "./research/worst-fit.js";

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
