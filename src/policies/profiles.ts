import { VOLCANO_SCHEDULER } from "../kube/api/gangs.ts";
import { DEFAULT_KUBERNETES_VERSION, isAtLeast, type KubernetesVersion } from "../kube/api/version.ts";
import type { ProfileSpec } from "./framework/profile-spec.ts";
import { POLICY_REGISTRY } from "./registry.ts";

/** The schedulerName of pods that do not set one. */
export const DEFAULT_SCHEDULER_NAME = "default-scheduler";

/** GKE gives it to pods in Autopilot and under the autoscaling profile `optimize-utilization`. */
export const GKE_SCHEDULER_NAME = "gke.io/optimize-utilization-scheduler";

/**
 * No scheduler has this name, so its pods never start, also after a scale-up. A witness gives it to the pods that need an object
 * which their cluster lacks.
 */
export const MISSING_OBJECT_SCHEDULER_NAME = "lacks-an-object";

/**
 * The default profile places the pods of these schedulers, unless they have a profile of their own. Volcano gives a
 * pod without a group a PodGroup of one (pg_controller_handler.go).
 */
const PLACED_BY_DEFAULT: readonly string[] = [VOLCANO_SCHEDULER, GKE_SCHEDULER_NAME];

/** Returns the profile that places the pods of a scheduler. */
export function profileFor(profiles: readonly ProfileSpec[], name: string): ProfileSpec | undefined {
  const own = profiles.find(({ schedulerName }) => schedulerName === name);
  return own ?? (PLACED_BY_DEFAULT.includes(name) ? profileFor(profiles, DEFAULT_SCHEDULER_NAME) : undefined);
}

/** Makes one value for each profile, and returns them by the names of the schedulers whose pods it places. */
export function bySchedulerName<Value>(
  profiles: readonly ProfileSpec[],
  make: (profile: ProfileSpec) => Value,
): Map<string, Value> {
  const values = new Map(profiles.map((profile) => [profile.schedulerName, make(profile)]));
  const byDefault = values.get(DEFAULT_SCHEDULER_NAME);
  for (const name of PLACED_BY_DEFAULT)
    if (byDefault !== undefined && !values.has(name)) values.set(name, byDefault);
  return values;
}

/** Plugins of the default profile in MultiPoint order with their score weights (default_plugins.go of v1.34). */
const DEFAULT_PLUGINS: readonly { readonly name: string; readonly scoreWeight: number }[] = [
  { name: "SchedulingGates", scoreWeight: 0 },
  { name: "PrioritySort", scoreWeight: 0 },
  { name: "NodeUnschedulable", scoreWeight: 0 },
  { name: "NodeName", scoreWeight: 0 },
  { name: "TaintToleration", scoreWeight: 3 },
  { name: "NodeAffinity", scoreWeight: 2 },
  { name: "NodePorts", scoreWeight: 0 },
  { name: "NodeResourcesFit", scoreWeight: 1 },
  { name: "VolumeRestrictions", scoreWeight: 0 },
  { name: "NodeVolumeLimits", scoreWeight: 0 },
  // VolumeBinding's score is behind a feature gate that is off by default, but kube-scheduler still lists the
  // weight.
  { name: "VolumeBinding", scoreWeight: 1 },
  { name: "VolumeZone", scoreWeight: 0 },
  { name: "PodTopologySpread", scoreWeight: 2 },
  { name: "InterPodAffinity", scoreWeight: 2 },
  { name: "DynamicResources", scoreWeight: 0 },
  { name: "DefaultPreemption", scoreWeight: 0 },
  { name: "NodeResourcesBalancedAllocation", scoreWeight: 1 },
  { name: "ImageLocality", scoreWeight: 1 },
];

/** Returns the plugins of a version's default profile, in the same form as {@link DEFAULT_PLUGINS}. */
export function defaultPluginsOf(version: KubernetesVersion): typeof DEFAULT_PLUGINS {
  const plugins = DEFAULT_PLUGINS.map((plugin) =>
    plugin.name === "DynamicResources" && isAtLeast(version, "1.35") ? { ...plugin, scoreWeight: 2 } : plugin,
  );
  return isAtLeast(version, "1.36")
    ? [...plugins, { name: "NodeDeclaredFeatures", scoreWeight: 0 }]
    : plugins;
}

/** Returns how a version of kube-scheduler chooses among nodes with the same total score. */
export function tieBreakOf(version: KubernetesVersion): ProfileSpec["tieBreak"] {
  return isAtLeast(version, "1.35") ? "heap" : "random";
}

/** Default plugins whose arguments have no effect in the simulation. */
export const UNMODELLED_PLUGINS: readonly string[] = ["DynamicResources", "DefaultBinder"];

/** The profile of a kube-scheduler without configuration. */
export function defaultProfile(
  schedulerName = DEFAULT_SCHEDULER_NAME,
  kubernetesVersion = DEFAULT_KUBERNETES_VERSION,
): ProfileSpec {
  return {
    kubernetesVersion,
    schedulerName,
    plugins: defaultPluginsOf(kubernetesVersion).map(({ name, scoreWeight }) => ({
      name,
      scoreWeight,
      filter: true,
      postFilter: true,
    })),
    args: {},
    percentageOfNodesToScore: 0,
    tieBreak: tieBreakOf(kubernetesVersion),
  };
}

/**
 * Returns the profile in which a built-in policy is compared with others. It keeps the cluster's filters and
 * preemption, so that the same pods fit. A policy that orders the queue replaces the cluster's order. Any other policy,
 * which may be one of kube-scheduler's own score plugins, evaluates all nodes and is the only one that scores.
 */
export function withPolicy(cluster: ProfileSpec, policy: string): ProfileSpec {
  const ordersQueue = (plugin: string): boolean =>
    POLICY_REGISTRY.some(({ name, ordersQueue }) => name === plugin && ordersQueue === true);
  if (ordersQueue(policy)) {
    // Coscheduling also keeps the pods of a group together, which belongs to what fits.
    const isReplaced = (name: string): boolean =>
      name === "PrioritySort" || name === policy || (ordersQueue(name) && name !== "Coscheduling");
    const others = cluster.plugins.filter(({ name }) => !isReplaced(name));
    return { ...cluster, plugins: [...others, entryOf(policy, 0)] };
  }
  const plugins = cluster.plugins.map((entry) => ({ ...entry, scoreWeight: entry.name === policy ? 1 : 0 }));
  if (!plugins.some(({ name }) => name === policy)) plugins.push(entryOf(policy, 1));
  return { ...cluster, plugins, percentageOfNodesToScore: 100 };
}

/** Like {@link withPolicy}, for a policy file. */
export function withUserPolicy(cluster: ProfileSpec, policy: string): ProfileSpec {
  return {
    ...cluster,
    plugins: [...cluster.plugins, entryOf(policy, 1)],
    ifPolicyScores: { policy, weights: { [policy]: 1 }, percentageOfNodesToScore: 100 },
  };
}

function entryOf(name: string, scoreWeight: number): ProfileSpec["plugins"][number] {
  return { name, scoreWeight, filter: true, postFilter: true };
}
