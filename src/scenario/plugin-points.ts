/**
 * The in-tree scheduler plugins of Kubernetes up to v1.36, with their extension points. The
 * sources are pkg/scheduler/apis/config/v1/default_plugins.go and the interfaces that each plugin implements.
 */
import { isMapping } from "../base/units/plain-data.ts";
import type { KubernetesVersion } from "../kube/api/version.ts";
import type { NodeResourcesFitArgs } from "../policies/args.ts";
import type { ProfileSpec } from "../policies/framework/profile-spec.ts";
import { POLICY_REGISTRY } from "../policies/registry.ts";
import type { ExtensionPoint } from "./schema/scheduler.ts";

export interface InTreePlugin {
  readonly name: string;
  readonly points: readonly ExtensionPoint[];
  /** The first version that has the plugin, if that is not the oldest one that is modelled. */
  readonly since?: KubernetesVersion;
}

export const IN_TREE_PLUGINS: readonly InTreePlugin[] = [
  { name: "SchedulingGates", points: ["preEnqueue"] },
  { name: "PrioritySort", points: ["queueSort"] },
  { name: "NodeUnschedulable", points: ["filter"] },
  { name: "NodeName", points: ["filter"] },
  { name: "TaintToleration", points: ["filter", "preScore", "score"] },
  { name: "NodeAffinity", points: ["preFilter", "filter", "preScore", "score"] },
  { name: "NodePorts", points: ["preFilter", "filter"] },
  { name: "NodeResourcesFit", points: ["preFilter", "filter", "preScore", "score", "placementScore"] },
  { name: "VolumeRestrictions", points: ["preFilter", "filter"] },
  { name: "NodeVolumeLimits", points: ["preFilter", "filter"] },
  {
    name: "VolumeBinding",
    points: ["preFilter", "filter", "preScore", "score", "reserve", "preBind"],
  },
  { name: "VolumeZone", points: ["preFilter", "filter"] },
  { name: "PodTopologySpread", points: ["preFilter", "filter", "preScore", "score"] },
  { name: "InterPodAffinity", points: ["preFilter", "filter", "preScore", "score"] },
  {
    name: "DynamicResources",
    points: ["preEnqueue", "preFilter", "filter", "postFilter", "score", "reserve", "preBind"],
  },
  { name: "DefaultPreemption", points: ["preEnqueue", "postFilter"] },
  { name: "NodeResourcesBalancedAllocation", points: ["preScore", "score"] },
  { name: "ImageLocality", points: ["score"] },
  { name: "DefaultBinder", points: ["bind"] },
  { name: "NodeDeclaredFeatures", points: ["preFilter", "filter"], since: "1.35" },
  { name: "GangScheduling", points: ["preEnqueue", "permit"], since: "1.35" },
  { name: "TopologyPlacementGenerator", points: ["placementGenerate"], since: "1.36" },
  { name: "PodGroupPodsCount", points: ["placementScore"], since: "1.36" },
];

/** See invalidPluginsByVersion in pkg/scheduler/apis/config/validation. Those up to SelectorSpread were removed earlier. */
export const REMOVED_PLUGINS = [
  "DefaultPodTopologySpread",
  "NodeResourceLimits",
  "NodeResourcesLeastAllocated",
  "NodeResourcesMostAllocated",
  "RequestedToCapacityRatio",
  "NodeLabel",
  "NodePreferAvoidPods",
  "ServiceAffinity",
  "SelectorSpread",
  "AzureDiskLimits",
  "CinderLimits",
  "EBSLimits",
  "GCEPDLimits",
];

/**
 * The plugins whose filter, score or reserve fails unless `point` has written its cycle state (getPreFilterState and
 * getPreScoreState in pkg/scheduler/framework/plugins). The others, such as NodeAffinity, compute a missing state.
 */
export const PREPARATIONS = [
  { point: "preScore", of: "score", plugins: ["TaintToleration", "PodTopologySpread", "InterPodAffinity"] },
  {
    point: "preFilter",
    of: "filter",
    plugins: [
      "NodePorts",
      "NodeResourcesFit",
      "VolumeRestrictions",
      "VolumeBinding",
      "PodTopologySpread",
      "InterPodAffinity",
      "DynamicResources",
    ],
  },
  { point: "preFilter", of: "reserve", plugins: ["VolumeBinding", "DynamicResources"] },
] as const;

const BY_NAME: ReadonlyMap<string, InTreePlugin> = new Map(
  IN_TREE_PLUGINS.map((plugin) => [plugin.name, plugin]),
);

/** Returns undefined for a plugin that is not part of Kubernetes. */
export function inTreePlugin(name: string): InTreePlugin | undefined {
  return BY_NAME.get(name);
}

/** A policy that lacks a filter of another policy, and so does not agree with it on what fits. */
export interface LenientPolicy {
  readonly policy: string;
  readonly filters: readonly string[];
}

export function lenientAmong(
  policies: readonly { name: string; profiles: readonly ProfileSpec[] }[],
): LenientPolicy[] {
  return policies.flatMap(({ name: policy, profiles }) => {
    const filters = [...new Set(policies.flatMap((other) => missingFilters(profiles, other.profiles)))];
    return filters.length === 0 ? [] : { policy, filters };
  });
}

/** Returns the policies whose built-in plugin plans with the actual run times of jobs, and not with the requested ones. */
export function clairvoyantAmong(
  policies: readonly { name: string; profiles: readonly ProfileSpec[] }[],
): string[] {
  const knowsRunTimes = ({ plugins, args }: ProfileSpec): boolean =>
    plugins.some(({ name }) => {
      const own = args[name];
      return POLICY_REGISTRY.some((one) => one.name === name) && isMapping(own) && own.times === "actual";
    });
  return policies.filter(({ profiles }) => profiles.some(knowsRunTimes)).map(({ name }) => name);
}

/** Returns kube-scheduler's filters that all of `others` run, but one of `profiles` does not, or not for some resource. */
export function missingFilters(profiles: readonly ProfileSpec[], others: readonly ProfileSpec[]): string[] {
  const filters = (name: string) => (profile: ProfileSpec) =>
    profile.plugins.some((plugin) => plugin.name === name && plugin.filter);
  const plugins = IN_TREE_PLUGINS.filter(({ name, points }) => {
    return points.includes("filter") && others.every(filters(name)) && !profiles.every(filters(name));
  });
  const shared = others.flatMap(ignoredBy);
  const resources = [...new Set(profiles.flatMap(ignoredBy))].filter(
    (name) => !shared.includes(name) && !shared.includes(name.replace(/\/.*/, "/*")),
  );
  return [...plugins.map(({ name }) => name), ...resources.map((name) => `NodeResourcesFit for ${name}`)];
}

function ignoredBy({ args }: ProfileSpec): string[] {
  const { ignoredResources = [], ignoredResourceGroups = [] } = (args.NodeResourcesFit ??
    {}) as Partial<NodeResourcesFitArgs>;
  return [...ignoredResources, ...ignoredResourceGroups.map((group) => `${group}/*`)];
}

const QUEUE_SORT_PLUGINS: ReadonlySet<string> = new Set(
  POLICY_REGISTRY.flatMap(({ name, ordersQueue }) => (ordersQueue === true ? [name] : [])),
);

/**
 * Returns true if the plugin implements the extension point. An out-of-tree plugin is assumed to implement
 * `QUEUE_POINTS` if it sorts the queue, and `OUT_OF_TREE_POINTS` otherwise.
 */
export function implementsPoint(name: string, point: ExtensionPoint): boolean {
  const plugin = BY_NAME.get(name);
  if (plugin !== undefined) return plugin.points.includes(point);
  return (QUEUE_SORT_PLUGINS.has(name) ? QUEUE_POINTS : OUT_OF_TREE_POINTS).includes(point);
}

const OUT_OF_TREE_POINTS: readonly ExtensionPoint[] = ["preFilter", "filter", "preScore", "score", "reserve"];
const QUEUE_POINTS: readonly ExtensionPoint[] = [
  "preEnqueue",
  "queueSort",
  "preFilter",
  "filter",
  "postFilter",
  "reserve",
  "permit",
];
