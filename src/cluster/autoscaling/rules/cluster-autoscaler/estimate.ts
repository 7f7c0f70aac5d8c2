/**
 * How many new nodes of one group the pods need: first fit, largest pods first. Rule: estimator/binpacking_estimator.go
 * and decreasing_pod_orderer.go.
 */

import { milliValue, wholeValue } from "../../../../base/units/quantity.js";
import { CPU, MEMORY, type PodInfo } from "../../../../policies/framework/types.js";
import type { PodGroup } from "./equivalence.js";
import type { ClusterSimulation } from "./simulation.js";
import type { NodeTemplate } from "./types.js";

const HOSTNAME = "kubernetes.io/hostname";
/** podtopologyspread.ErrReasonConstraintsNotMatch */
const SPREAD_REASON = "node(s) didn't match pod topology spread constraints";

export interface Estimate {
  /** New nodes with at least one of the pods. */
  readonly nodeCount: number;
  readonly pods: readonly PodInfo[];
}

/** Changes nothing that it does not take back. `nodesMax`: at most so many nodes are tried. */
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

/** By the sum of the shares of CPU and memory that one pod takes of a node. */
function largestFirst(groups: readonly PodGroup[], { facts }: NodeTemplate): PodGroup[] {
  const cpuMilli = milliValue(facts.allocatable.cpu ?? 0n);
  const memoryBytes = wholeValue(facts.allocatable.memory ?? 0n);
  const shareOf = ({ first: { shape } }: PodGroup) =>
    (cpuMilli > 0 ? shape.requestOf(CPU) / cpuMilli : 0) +
    (memoryBytes > 0 ? shape.requestOf(MEMORY) / memoryBytes : 0);
  return groups
    .map((group) => ({ group, share: shareOf(group) }))
    .sort((a, b) => b.share - a.share)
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
  /** False once the limit was met: later groups get no new nodes either. */
  #mayCreate = true;

  constructor(simulation: ClusterSimulation, template: NodeTemplate, nodesMax: number) {
    this.#simulation = simulation;
    this.#template = template;
    this.#nodesMax = nodesMax;
  }

  /** The pods of one group: on nodes made so far until one does not fit, then on the last and on new ones. */
  add(pods: readonly PodInfo[]): void {
    let next = 0;
    for (; next < pods.length; next++) {
      const pod = pods[next] as PodInfo;
      const node = this.#simulation.scheduleAnywhere(pod, (id) => this.#created.has(id));
      if (node < 0) break;
      this.#keep(pod, node);
    }
    for (; next < pods.length && this.#mayCreate; next++) if (!this.#addToNew(pods[next] as PodInfo)) return;
  }

  /** False: the others of the group cannot be helped either. */
  #addToNew(pod: PodInfo): boolean {
    if (this.#last >= 0 && this.#addToLast(pod)) return true;
    // An empty last node that refused the pod speaks for every other new one.
    if (this.#last >= 0 && !this.used.has(this.#last)) return false;
    if (this.#created.size >= this.#nodesMax) {
      this.#mayCreate = false;
      return false;
    }
    this.#last = this.#simulation.addFromTemplate(this.#template);
    this.#created.add(this.#last);
    if (this.#simulation.schedule(pod, this.#last) !== undefined) return false;
    this.#keep(pod, this.#last);
    return true;
  }

  #addToLast(pod: PodInfo): boolean {
    const rejection = this.#simulation.schedule(pod, this.#last);
    if (rejection === undefined) {
      this.#keep(pod, this.#last);
      return true;
    }
    // Spread over host names: with the last node full, others may have become the emptiest.
    const spread = pod.shape.spreadConstraints.some(({ topologyKey }) => topologyKey === HOSTNAME);
    if (!spread || !rejection.reasons.includes(SPREAD_REASON)) return false;
    const node = this.#simulation.scheduleAnywhere(pod, (id) => id !== this.#last);
    if (node < 0) return false;
    this.#keep(pod, node);
    return true;
  }

  #keep(pod: PodInfo, node: number): void {
    this.placed.push(pod);
    this.used.add(node);
  }
}
