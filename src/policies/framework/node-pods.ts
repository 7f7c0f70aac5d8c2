import { assert } from "../../base/assert.ts";
import type { HostPort, PodInfo, PodShape } from "./pod-info.ts";
import { UsedPorts } from "./ports.ts";

const NONE: readonly PodInfo[] = [];

/** The pods on one node in order of arrival, with the sublists and host ports that plugins need. */
export class NodePods {
  #all: PodInfo[] | undefined;
  #withAffinity: PodInfo[] | undefined;
  #withRequiredAntiAffinity: PodInfo[] | undefined;
  #ports: UsedPorts | undefined;
  #lowestPriority = Number.POSITIVE_INFINITY;
  /** The number of pods that have the lowest priority. */
  #lowestPriorityCount = 0;

  /**
   * Builds the lists from all of a node's pods. `ports` are the host ports in use, which cannot be derived
   * from the pods (see {@link UsedPorts}). Both arguments are shared, not copied.
   */
  static of(all: PodInfo[], ports: UsedPorts | undefined): NodePods {
    const pods = new NodePods();
    pods.#all = all;
    pods.#ports = ports;
    for (const pod of all) pods.#list(pod);
    return pods;
  }

  /** The lowest priority of any pod on the node, or Infinity if it has no pods. */
  get lowestPriority(): number {
    return this.#lowestPriority;
  }

  get all(): readonly PodInfo[] {
    return this.#all ?? NONE;
  }

  get withAffinity(): readonly PodInfo[] {
    return this.#withAffinity ?? NONE;
  }

  get withRequiredAntiAffinity(): readonly PodInfo[] {
    return this.#withRequiredAntiAffinity ?? NONE;
  }

  get count(): number {
    return this.#all === undefined ? 0 : this.#all.length;
  }

  add(pod: PodInfo): void {
    this.#all ??= [];
    this.#all.push(pod);
    this.#list(pod);
    if (pod.shape.hostPorts.length > 0) {
      this.#ports ??= new UsedPorts();
      this.#ports.add(pod.shape.hostPorts);
    }
  }

  remove(pod: PodInfo): void {
    assert(removeFrom(this.#all, pod), "a pod is on the node that it is removed from");
    if (pod.shape.priority === this.#lowestPriority && --this.#lowestPriorityCount === 0) this.#findLowest();
    if (hasAffinity(pod.shape)) removeFrom(this.#withAffinity, pod);
    if (hasRequiredAntiAffinity(pod.shape)) removeFrom(this.#withRequiredAntiAffinity, pod);
    if (pod.shape.hostPorts.length > 0) this.#ports?.remove(pod.shape.hostPorts);
  }

  portsConflict(ports: readonly HostPort[]): boolean {
    return this.#ports?.conflicts(ports) ?? false;
  }

  clone(): NodePods {
    const copy = new NodePods();
    copy.#all = this.#all?.slice();
    copy.#withAffinity = this.#withAffinity?.slice();
    copy.#withRequiredAntiAffinity = this.#withRequiredAntiAffinity?.slice();
    copy.#ports = this.#ports?.clone();
    copy.#lowestPriority = this.#lowestPriority;
    copy.#lowestPriorityCount = this.#lowestPriorityCount;
    return copy;
  }

  #list(pod: PodInfo): void {
    const { priority } = pod.shape;
    if (priority < this.#lowestPriority) {
      this.#lowestPriority = priority;
      this.#lowestPriorityCount = 0;
    }
    if (priority === this.#lowestPriority) this.#lowestPriorityCount++;
    if (hasAffinity(pod.shape)) {
      this.#withAffinity ??= [];
      this.#withAffinity.push(pod);
    }
    if (hasRequiredAntiAffinity(pod.shape)) {
      this.#withRequiredAntiAffinity ??= [];
      this.#withRequiredAntiAffinity.push(pod);
    }
  }

  #findLowest(): void {
    this.#lowestPriority = Number.POSITIVE_INFINITY;
    for (const { shape } of this.all) this.#lowestPriority = Math.min(this.#lowestPriority, shape.priority);
    for (const { shape } of this.all)
      if (shape.priority === this.#lowestPriority) this.#lowestPriorityCount++;
  }
}

/** Returns true if the pod has any pod affinity or anti-affinity term. */
export function hasAffinity(shape: PodShape): boolean {
  return (
    shape.requiredAffinity.length > 0 ||
    shape.requiredAntiAffinity.length > 0 ||
    shape.preferredAffinity.length > 0 ||
    shape.preferredAntiAffinity.length > 0
  );
}

function hasRequiredAntiAffinity(shape: PodShape): boolean {
  return shape.requiredAntiAffinity.length > 0;
}

/**
 * Removes a pod and keeps the order of the others. It searches from the end, because the newest pods are
 * removed most often.
 */
function removeFrom(pods: PodInfo[] | undefined, pod: PodInfo): boolean {
  if (pods === undefined) return false;
  let at = pods.length - 1;
  while (at >= 0 && pods[at] !== pod) at--;
  if (at < 0) return false;
  for (let i = at + 1; i < pods.length; i++) pods[i - 1] = pods[i] as PodInfo;
  pods.pop();
  return true;
}
