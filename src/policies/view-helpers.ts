/**
 * Helpers for policies that express amounts as fractions of a node's allocatable resources. All resources of
 * a node have the same weight.
 */
import type { PodInfo } from "./framework/pod-info.ts";
import type { SchedulerView } from "./framework/view.ts";

/**
 * Returns the fraction of one resource that would be free after placing the pod, from 0 to 1. It is 0 if the
 * node does not have the resource.
 */
export function freeFractionOf(view: SchedulerView, pod: PodInfo, node: number, resource: number): number {
  const allocatable = view.allocatable(node, resource);
  if (allocatable === 0) return 0;
  const free = allocatable - view.requested(node, resource) - pod.shape.requestOf(resource);
  return Math.max(0, free / allocatable);
}

/**
 * Returns the mean fraction that would be free after placing the pod, over the resources that the node has,
 * from 0 to 1.
 */
export function freeFractionAfter(view: SchedulerView, pod: PodInfo, node: number): number {
  let sum = 0;
  let resources = 0;
  const { count } = view.resources;
  for (let resource = 0; resource < count; resource++) {
    if (view.allocatable(node, resource) === 0) continue;
    sum += freeFractionOf(view, pod, node, resource);
    resources++;
  }
  return resources === 0 ? 0 : sum / resources;
}

/**
 * For each resource that the node has, multiplies the pod's request by the node's free amount before placing
 * the pod, both as fractions of the allocatable amount. Returns the mean of these products, which is from 0
 * to 1 if the pod fits.
 */
export function demandTimesFree(view: SchedulerView, pod: PodInfo, node: number): number {
  let sum = 0;
  let resources = 0;
  const { count } = view.resources;
  for (let resource = 0; resource < count; resource++) {
    const allocatable = view.allocatable(node, resource);
    if (allocatable === 0) continue;
    const free = Math.max(0, allocatable - view.requested(node, resource)) / allocatable;
    sum += (pod.shape.requestOf(resource) / allocatable) * free;
    resources++;
  }
  return resources === 0 ? 0 : sum / resources;
}
