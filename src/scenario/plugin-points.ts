/**
 * The in-tree scheduler plugins of Kubernetes v1.34, with their MultiPoint order and extension points. The
 * sources are pkg/scheduler/apis/config/v1/default_plugins.go and the interfaces that each plugin implements.
 */
import { DEFAULT_PLUGINS } from "../policies/profiles.js";
import { POLICY_REGISTRY } from "../policies/registry.js";
import type { ExtensionPoint } from "./schema/scheduler.js";

export interface InTreePlugin {
  readonly name: string;
  /** The weight in the default profile, or 0 if the plugin does not score. */
  readonly scoreWeight: number;
  readonly points: readonly ExtensionPoint[];
}

const POINTS: readonly Omit<InTreePlugin, "scoreWeight">[] = [
  { name: "SchedulingGates", points: ["preEnqueue"] },
  { name: "PrioritySort", points: ["queueSort"] },
  { name: "NodeUnschedulable", points: ["filter"] },
  { name: "NodeName", points: ["filter"] },
  { name: "TaintToleration", points: ["filter", "preScore", "score"] },
  { name: "NodeAffinity", points: ["preFilter", "filter", "preScore", "score"] },
  { name: "NodePorts", points: ["preFilter", "filter"] },
  { name: "NodeResourcesFit", points: ["preFilter", "filter", "preScore", "score"] },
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
    points: ["preEnqueue", "preFilter", "filter", "postFilter", "reserve", "preBind"],
  },
  { name: "DefaultPreemption", points: ["preEnqueue", "postFilter"] },
  { name: "NodeResourcesBalancedAllocation", points: ["preScore", "score"] },
  { name: "ImageLocality", points: ["score"] },
  { name: "DefaultBinder", points: ["bind"] },
];

const WEIGHTS: ReadonlyMap<string, number> = new Map(
  DEFAULT_PLUGINS.map(({ name, scoreWeight }) => [name, scoreWeight]),
);

/**
 * The plugins in MultiPoint order, with the default profile's weights. A plugin that is not simulated has the
 * weight 0.
 */
export const IN_TREE_PLUGINS: readonly InTreePlugin[] = POINTS.map((plugin) => ({
  ...plugin,
  scoreWeight: WEIGHTS.get(plugin.name) ?? 0,
}));

const BY_NAME: ReadonlyMap<string, InTreePlugin> = new Map(
  IN_TREE_PLUGINS.map((plugin) => [plugin.name, plugin]),
);

/** Returns undefined for a plugin that is not part of Kubernetes. */
export function inTreePlugin(name: string): InTreePlugin | undefined {
  return BY_NAME.get(name);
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
