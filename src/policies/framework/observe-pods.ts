/** The callbacks of a plugin that keeps its own counts of the pods that are assigned to nodes. */
import type { CacheObserver, SchedulerCache } from "./cache.ts";
import type { PodInfo } from "./pod-info.ts";
import type { NodeInfo } from "./view.ts";

export interface PodListener {
  /**
   * `delta` is 1 when the pod is added to a node that is in the scheduler cache, and -1 when the pod or its
   * node is removed.
   */
  pod(pod: PodInfo, delta: 1 | -1): void;
  /**
   * `delta` is 1 when the node is added and -1 when it is removed. An update is reported as a removal and an
   * addition.
   */
  node?(node: number, delta: 1 | -1): void;
}

/**
 * Calls the listener for the nodes that are in the scheduler cache now and for their pods, and then whenever
 * a node or one of its pods is added or removed.
 */
export function observePods(cache: SchedulerCache, listener: PodListener): void {
  const live = new Set<number>();
  const reportNode = ({ id }: NodeInfo, delta: 1 | -1): void => {
    listener.node?.(id, delta);
    for (const pod of cache.podsOn(id)) listener.pod(pod, delta);
  };
  const observer: CacheObserver = {
    nodeJoined(node) {
      live.add(node.id);
      reportNode(node, 1);
    },
    nodeLeaves(node) {
      live.delete(node.id);
      reportNode(node, -1);
    },
    podJoined(pod, node) {
      if (live.has(node)) listener.pod(pod, 1);
    },
    podLeft(pod, node) {
      if (live.has(node)) listener.pod(pod, -1);
    },
    namespacesChanged() {},
  };
  cache.follow(observer);
}
