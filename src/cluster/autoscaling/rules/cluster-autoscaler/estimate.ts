/**
 * Estimates how many new nodes of one group the pods need, by first-fit-decreasing bin packing. Follows
 * estimator/binpacking_estimator.go and decreasing_pod_orderer.go.
 */

import { milliValue, wholeValue } from "../../../../base/units/quantity.ts";
import { hasReason } from "../../../../policies/framework/decision.ts";
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import { CPU, MEMORY } from "../../../../policies/framework/resource-ids.ts";
import type { PodGroup } from "./equivalence.ts";
import type { ClusterSimulation } from "./simulation.ts";
import type { NodeTemplate } from "./types.ts";

const HOSTNAME = "kubernetes.io/hostname";
/** podtopologyspread.ErrReasonConstraintsNotMatch */

export interface Estimate {
  /** The number of new nodes that received at least one pod. */
  readonly nodeCount: number;
  readonly pods: readonly PodInfo[];
}

/** Packs the pods onto at most `nodesMax` new nodes, and leaves the simulation unchanged. */
export function estimate(
  simulation: ClusterSimulation,
  groups: readonly PodGroup[],
  template: NodeTemplate,
  nodesMax: number,
): Estimate {
  const mark = simulation.fork();
  const packing = new Packing(simulation, template, nodesMax);
  for (const { pods } of largestFirst(groups, template)) packing.add(pods);
  simulation.revert(mark);
  return { nodeCount: packing.used.size, pods: packing.placed };
}

/**
 * Sorts the pod groups by the size of their pods, largest first. The size of a pod is the fraction of a
 * node's CPU that it requests plus the fraction of the node's memory.
 */
function largestFirst(groups: readonly PodGroup[], { facts }: NodeTemplate): PodGroup[] {
  const cpuMilli = milliValue(facts.allocatable.cpu ?? 0n);
  const memoryBytes = wholeValue(facts.allocatable.memory ?? 0n);
  const scoreOf = ({ first: { shape } }: PodGroup) =>
    (cpuMilli > 0 ? shape.requestOf(CPU) / cpuMilli : 0) +
    (memoryBytes > 0 ? shape.requestOf(MEMORY) / memoryBytes : 0);
  return groups
    .map((group) => ({ group, score: scoreOf(group) }))
    .sort((a, b) => b.score - a.score)
    .map(({ group }) => group);
}

class Packing {
  readonly placed: PodInfo[] = [];
  readonly used = new Set<number>();
  readonly #simulation: ClusterSimulation;
  readonly #template: NodeTemplate;
  readonly #nodesMax: number;
  readonly #created = new Set<number>();
  #last = -1;
  /**
   * False once the limit on new nodes has been reached. The remaining pod groups can then use only the nodes
   * that were already created.
   */
  #mayCreate = true;

  constructor(simulation: ClusterSimulation, template: NodeTemplate, nodesMax: number) {
    this.#simulation = simulation;
    this.#template = template;
    this.#nodesMax = nodesMax;
  }

  /**
   * Packs a group of equivalent pods. The pods first go to any of the new nodes created so far. Once a pod
   * fits on none of them, the remaining pods go to the newest node, and more nodes are created as needed.
   */
  add(pods: readonly PodInfo[]): void {
    let next = 0;
    for (; next < pods.length; next++) {
      const pod = pods[next] as PodInfo;
      const node = this.#simulation.scheduleAnywhere(pod, (id) => this.#created.has(id));
      if (node < 0) break;
      this.#recordPlacement(pod, node);
    }
    for (; next < pods.length && this.#mayCreate; next++) if (!this.#addToNew(pods[next] as PodInfo)) return;
  }

  /**
   * Places the pod on the newest node, or else on a further new node. Returns false if it does not fit, in
   * which case the equivalent pods of its group will not fit either.
   */
  #addToNew(pod: PodInfo): boolean {
    if (this.#last >= 0 && this.#addToLast(pod)) return true;
    // If the newest node is empty and rejected the pod, another new node would reject it too.
    if (this.#last >= 0 && !this.used.has(this.#last)) return false;
    if (this.#created.size >= this.#nodesMax) {
      this.#mayCreate = false;
      return false;
    }
    this.#last = this.#simulation.addFromTemplate(this.#template);
    this.#created.add(this.#last);
    if (this.#simulation.schedule(pod, this.#last) !== undefined) return false;
    this.#recordPlacement(pod, this.#last);
    return true;
  }

  #addToLast(pod: PodInfo): boolean {
    const rejection = this.#simulation.schedule(pod, this.#last);
    if (rejection === undefined) {
      this.#recordPlacement(pod, this.#last);
      return true;
    }
    // If the newest node was rejected because of the pod's topology spread constraint on hostnames, another
    // node may satisfy the constraint, so the other nodes are tried.
    const spread = pod.shape.spreadConstraints.some(({ topologyKey }) => topologyKey === HOSTNAME);
    if (!spread || !hasReason(rejection, "spread")) return false;
    const node = this.#simulation.scheduleAnywhere(pod, (id) => id !== this.#last);
    if (node < 0) return false;
    this.#recordPlacement(pod, node);
    return true;
  }

  #recordPlacement(pod: PodInfo, node: number): void {
    this.placed.push(pod);
    this.used.add(node);
  }
}
