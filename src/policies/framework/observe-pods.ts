/** The callbacks of a plugin that keeps its own counts of the running pods. */
import type { CacheObserver, SchedulerCache } from "./cache.js";
import type { NodeInfo, PodInfo } from "./types.js";

export interface PodListener {
  /** `delta` is 1 when the pod appears on a live node, and -1 when the pod or its node is removed. */
  pod(pod: PodInfo, delta: 1 | -1): void;
  /**
   * `delta` is 1 when the node is added and -1 when it is removed. An update is reported as a removal and an
   * addition.
   */
  node?(node: number, delta: 1 | -1): void;
}

/** Reports the pods that are on live nodes now, and every later change. */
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
