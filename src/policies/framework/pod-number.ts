import { entityNumber } from "../../engine/random.ts";
import type { PodInfo } from "./pod-info.ts";

/**
 * Returns a number that identifies the pod in random streams. It is derived from the namespace and name, so
 * it is the same under every scheduling policy. The pod's id would not work, because one more eviction under
 * one policy shifts the ids of all later pods.
 */
export function podNumber(pod: PodInfo): number {
  return entityNumber(`${pod.shape.namespace}/${pod.name}`);
}
