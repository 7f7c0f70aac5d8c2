import type { PodInfo } from "./pod-info.ts";

/** Tracks which pods are nominated to which node (status.nominatedNodeName), in order of nomination. */
export class Nominator {
  /** Incremented on each change. Callers must not change it. */
  version = 0;
  readonly #podsByNode = new Map<number, PodInfo[]>();

  /** Records the nomination here and on the pod. It replaces any earlier nomination of the pod. */
  nominate(pod: PodInfo, node: number): void {
    this.denominate(pod);
    this.version++;
    pod.nominatedNode = node;
    this.#podsByNode.getOrInsert(node, []).push(pod);
  }

  /** Clears the pod's nomination, if it has one. This also happens when a pod is assumed or deleted. */
  denominate(pod: PodInfo): void {
    const pods = this.#podsByNode.get(pod.nominatedNode);
    const at = pods?.indexOf(pod) ?? -1;
    if (pods !== undefined && at >= 0) {
      this.version++;
      pods.splice(at, 1);
      if (pods.length === 0) this.#podsByNode.delete(pod.nominatedNode);
    }
    pod.nominatedNode = -1;
  }

  get isEmpty(): boolean {
    return this.#podsByNode.size === 0;
  }

  /** The nodes that have nominated pods. Some of them may have been deleted from the scheduler cache. */
  get nodes(): Iterable<number> {
    return this.#podsByNode.keys();
  }

  /**
   * Returns the pods that are nominated to the node, or undefined if there are none, which is the usual case.
   */
  podsOn(node: number): readonly PodInfo[] | undefined {
    return this.#podsByNode.get(node);
  }

  /**
   * Returns the pods below `priority` that are nominated to the node. The caller clears their nominations
   * when it nominates a pod of that priority there.
   */
  lowerPriorityOn(node: number, priority: number): readonly PodInfo[] {
    return (this.#podsByNode.get(node) ?? []).filter((pod) => pod.shape.priority < priority);
  }
}
