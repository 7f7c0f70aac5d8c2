/** Kubelets that give pods cores of their own: who gets which, and who is refused. */

import { milliValue } from "../../base/units/quantity.js";
import { exclusiveCores } from "../../kube/api/qos.js";
import type { Model } from "../model.js";
import type { PodRecord } from "../store/records.js";
import { type Assignment, NodeCores, type TopologyPolicy } from "./rules/cores.js";

export class CoreAdmission {
  readonly #model: Model;
  readonly #policy: TopologyPolicy;
  readonly #nodes = new Map<number, NodeCores>();
  readonly #assigned = new Map<number, Assignment>();
  readonly #listeners: ((pod: PodRecord, delta: 1 | -1) => void)[] = [];

  constructor(model: Model, policy: TopologyPolicy) {
    this.#model = model;
    this.#policy = policy;
  }

  /** `listener` hears of pods whose cores lie on more NUMA nodes than they need, as they come (1) and go (-1). */
  onScattered(listener: (pod: PodRecord, delta: 1 | -1) => void): void {
    this.#listeners.push(listener);
  }

  /** False: its node refuses the pod, which has failed then. A pod that has its cores keeps them. */
  admit(pod: PodRecord): boolean {
    if (this.#assigned.has(pod.id)) return true;
    const { spec } = pod.template;
    const wanted = spec.containers.map((container) => exclusiveCores(spec, container)).filter((n) => n > 0);
    if (wanted.length === 0) return true;
    const assignment = this.#coresOf(pod.node).admit(wanted, this.#policy);
    if (assignment === undefined) return false;
    this.#assigned.set(pod.id, assignment);
    if (assignment.scattered) for (const listener of this.#listeners) listener(pod, 1);
    return true;
  }

  /** Its containers have ended for good; asking twice changes nothing. */
  release(pod: PodRecord): void {
    const assignment = this.#assigned.get(pod.id);
    if (assignment === undefined) return;
    this.#assigned.delete(pod.id);
    for (const taken of assignment.taken) this.#coresOf(pod.node).release(taken);
    if (assignment.scattered) for (const listener of this.#listeners) listener(pod, -1);
  }

  #coresOf(id: number): NodeCores {
    let cores = this.#nodes.get(id);
    if (cores === undefined) {
      const node = this.#model.topology.nodes[id];
      // What is not a whole core is nobody's own.
      const whole = Math.floor(milliValue(node?.allocatable.cpu ?? 0n) / 1000);
      cores = new NodeCores(whole, node?.numaNodes ?? 1);
      this.#nodes.set(id, cores);
    }
    return cores;
  }
}
