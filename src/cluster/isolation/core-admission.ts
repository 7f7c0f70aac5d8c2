/**
 * Models kubelet admission with the static CPU manager: assigns exclusive cores to pods, and rejects the pods
 * that cannot get them.
 */

import { milliValue } from "../../base/units/quantity.ts";
import type { Container } from "../../kube/api/containers.ts";
import { sidecarsOf } from "../../kube/api/pods.ts";
import { exclusiveCores } from "../../kube/api/qos.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import { type Assignment, NodeCores, type TopologyPolicy } from "./rules/cores.ts";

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

  /**
   * `listener` is called when a pod whose cores span more NUMA nodes than necessary is admitted (1) or
   * released (-1).
   */
  onScattered(listener: (pod: PodRecord, delta: 1 | -1) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Returns false if the kubelet rejects the pod, which then fails. A pod that already has cores keeps them.
   */
  admit(pod: PodRecord): boolean {
    if (this.#assigned.has(pod.id)) return true;
    const { spec } = pod.template;
    const demandOf = (containers: readonly Container[]): number[] =>
      containers.map((container) => exclusiveCores(spec, container)).filter((cores) => cores > 0);
    const sidecars = sidecarsOf(spec);
    const initial = demandOf(spec.initContainers.filter((container) => !sidecars.includes(container)));
    if (!initial.every((cores) => this.#fits(pod.node, cores))) return false;
    const wanted = demandOf([...sidecars, ...spec.containers]);
    if (wanted.length === 0) return true;
    const assignment = this.#coresOf(pod.node).admit(wanted, this.#policy);
    if (assignment === undefined) return false;
    this.#assigned.set(pod.id, assignment);
    if (assignment.scattered) for (const listener of this.#listeners) listener(pod, 1);
    return true;
  }

  /** Releases the cores of a pod whose containers have terminated permanently. Idempotent. */
  release(pod: PodRecord): void {
    const assignment = this.#assigned.get(pod.id);
    if (assignment === undefined) return;
    this.#assigned.delete(pod.id);
    for (const taken of assignment.taken) this.#coresOf(pod.node).release(taken);
    if (assignment.scattered) for (const listener of this.#listeners) listener(pod, -1);
  }

  /**
   * An init container needs exclusive cores too, but later containers reuse them (updateCPUsToReuse in
   * policy_static.go).
   */
  #fits(node: number, cores: number): boolean {
    const assignment = this.#coresOf(node).admit([cores], this.#policy);
    for (const taken of assignment?.taken ?? []) this.#coresOf(node).release(taken);
    return assignment !== undefined;
  }

  #coresOf(id: number): NodeCores {
    let cores = this.#nodes.get(id);
    if (cores === undefined) {
      const node = this.#model.topology.nodes[id];
      // Only whole cores can be assigned exclusively.
      const whole = Math.floor(milliValue(node?.allocatable.cpu ?? 0n) / 1000);
      cores = new NodeCores(whole, node?.numaNodes ?? 1);
      this.#nodes.set(id, cores);
    }
    return cores;
  }
}
