import { argsOr, DEFAULT_NODE_RESOURCES_FIT_ARGS, type NodeResourcesFitArgs } from "../args.ts";
import { GroupedFitRule } from "../fast/plugins/resource-rules.ts";
import type { EventNode } from "../framework/cluster-events.ts";
import { type Rejection, resolvable, unresolvable } from "../framework/decision.ts";
import type { Plugin, PluginContext, PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { CPU, MEMORY } from "../framework/resource-ids.ts";
import { isExtendedResource } from "../framework/resources.ts";
import type { SchedulerView } from "../framework/view.ts";
import { type ScoredResource, scoredResources } from "./allocation.ts";
import { scorerOf } from "./fit-scorers.ts";
import { type FitState, insufficient, MAX_CACHEABLE_RESOURCES, TOO_MANY_PODS } from "./fit-state.ts";

const NAME = "NodeResourcesFit";

/**
 * NodeResourcesFit rejects nodes without enough free capacity for the pod's requests, and scores nodes by how
 * full they would be.
 *
 * Filter and Score count requests differently (plugins/noderesources/resource_allocation.go). Filter uses the
 * actual requests, while Score assumes a small default for a container without a CPU or memory request.
 */
export const nodeResourcesFit: PluginFactory = {
  name: NAME,
  description:
    "Rejects nodes without enough free capacity, and prefers the least allocated (or as scoringStrategy says).",
  origin: "kubernetes",
  create: (args, context) => createFit(argsOr(args, DEFAULT_NODE_RESOURCES_FIT_ARGS), context),
};

function createFit(
  args: NodeResourcesFitArgs,
  { resources, cache }: PluginContext,
): Plugin<FitState, readonly ScoredResource[]> {
  const scorer = scorerOf(args.scoringStrategy);
  const requestedOf = (view: SchedulerView, node: number, resource: number) => {
    if (resource === CPU) return view.nonZeroCpuMilli(node);
    return resource === MEMORY ? view.nonZeroMemoryBytes(node) : view.requested(node, resource);
  };
  const fitsEmpty = (pod: PodInfo, node: EventNode): boolean => fitsEmptyNode(pod, node, cache);
  const plugin: Plugin<FitState, readonly ScoredResource[]> = {
    name: NAME,
    dependsOn: "node",
    preFilter(_view, pod) {
      const requests = pod.shape.requests.filter(
        ({ resource }) => !isIgnored(args, resources.nameOf(resource)),
      );
      const bestEffort = pod.shape.requests.length === 0;
      return { kind: "state", state: { requests, bestEffort, rejections: new Map() } };
    },
    filter(view, _pod, node, state) {
      const tooManyPods = view.podCount(node) + 1 > view.podsMax(node);
      // `shortage` is a bit mask that keys the cached rejections. Bit 0 means too many pods, and bit i + 1
      // means that request i does not fit. The next bit means that some request exceeds the node's whole
      // allocatable amount.
      let shortage = tooManyPods ? 1 : 0;
      if (!state.bestEffort) {
        let bit = 2;
        let unresolvable = false;
        for (const { resource, amount } of state.requests) {
          const allocatable = view.allocatable(node, resource);
          if (
            amount > allocatable - view.requested(node, resource) &&
            !isLeftToDevices(view, resource, allocatable)
          ) {
            shortage += bit;
            if (amount > allocatable) unresolvable = true;
          }
          bit *= 2;
        }
        if (unresolvable) shortage += bit;
      }
      if (shortage === 0) return undefined;
      if (state.requests.length > MAX_CACHEABLE_RESOURCES) return rejectionOf(view, node, state, tooManyPods);
      let rejection = state.rejections.get(shortage);
      if (rejection === undefined) {
        rejection = rejectionOf(view, node, state, tooManyPods);
        state.rejections.set(shortage, rejection);
      }
      return rejection;
    },
    preScore(view, pod) {
      return {
        kind: "state",
        state: scoredResources(args.scoringStrategy.resources, view, (r) => scoreRequest(pod, r)),
      };
    },
    score(view, _pod, node, state) {
      return scorer(view, node, state, requestedOf);
    },
    normalizer: "none",
    requeueOn: ["NodeAdd", "NodeAllocatableUpdate", "AssignedPodDelete"],
    queueingHint(pod, event) {
      switch (event.kind) {
        case "NodeAdd":
          return fitsEmpty(pod, event.node);
        case "NodeAllocatableUpdate":
          return fitsEmpty(pod, event.node) && hasGrown(pod, event.before, event.node);
        case "AssignedPodDelete":
          return true;
        default:
          return false;
      }
    },
  };
  return { ...plugin, grouped: new GroupedFitRule(plugin) };
}

/**
 * Returns true if the pod would fit on the node when it is empty. Unlike Filter, this also checks the
 * resources in `ignoredResources` and `ignoredResourceGroups` (isFit in fit.go).
 */
function fitsEmptyNode(pod: PodInfo, node: EventNode, view: SchedulerView | undefined): boolean {
  const { requests } = pod.shape;
  return (
    node.podsMax >= 1 &&
    requests.every(
      ({ resource, amount }) =>
        amount <= amountOf(node, resource) || isLeftToDevices(view, resource, amountOf(node, resource)),
    )
  );
}

/**
 * Returns true for an extended resource that the node does not offer itself but a DeviceClass provides.
 * DynamicResources then decides (shouldDelegateResourceToDRA).
 */
function isLeftToDevices(view: SchedulerView | undefined, resource: number, allocatable: number): boolean {
  return (
    allocatable === 0 && view?.devices?.catalog.classProviding(view.resources.nameOf(resource)) !== undefined
  );
}

/** Returns true if the node now has more of a resource that the pod requests, or a higher pod limit. */
function hasGrown(pod: PodInfo, before: EventNode, node: EventNode): boolean {
  if (node.podsMax > before.podsMax) return true;
  return pod.shape.requests.some(({ resource }) => amountOf(node, resource) > amountOf(before, resource));
}

function amountOf({ allocatable }: EventNode, wanted: number): number {
  return allocatable.find(({ resource }) => resource === wanted)?.amount ?? 0;
}

/** Returns the incoming pod's request as this plugin's score counts it. */
function scoreRequest(pod: PodInfo, resource: number): number {
  if (resource === CPU) return pod.shape.scoreCpuMilli;
  return resource === MEMORY ? pod.shape.scoreMemoryBytes : pod.shape.scoreRequestOf(resource);
}

/**
 * Returns true if the plugin's arguments tell Filter to ignore this resource. Only extended resources can be
 * ignored.
 */
export function isIgnored(args: NodeResourcesFitArgs, name: string): boolean {
  if (!isExtendedResource(name)) return false;
  const [group = ""] = name.split("/");
  return args.ignoredResources.includes(name) || args.ignoredResourceGroups.includes(group);
}

/**
 * Builds a rejection that names every insufficient resource. It is unresolvable if a request exceeds the
 * node's allocatable amount, because removing pods cannot help then.
 */
function rejectionOf(view: SchedulerView, node: number, state: FitState, tooManyPods: boolean): Rejection {
  const reasons = tooManyPods ? [TOO_MANY_PODS] : [];
  let isTooSmall = false;
  for (const { resource, amount } of state.bestEffort ? [] : state.requests) {
    const allocatable = view.allocatable(node, resource);
    if (
      amount <= allocatable - view.requested(node, resource) ||
      isLeftToDevices(view, resource, allocatable)
    )
      continue;
    reasons.push(insufficient(view.resources.nameOf(resource)));
    if (amount > allocatable) isTooSmall = true;
  }
  return isTooSmall ? unresolvable(NAME, ...reasons) : resolvable(NAME, ...reasons);
}
