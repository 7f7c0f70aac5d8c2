/**
 * The kubelet's admission check (predicateAdmitHandler, which uses the scheduler's filters). The kubelet
 * admits a pod only if, by its own accounting, the node has enough free resources and the pod's host ports
 * are free.
 *
 * A scheduler can overcommit a node if it has missed a binding: its own bind request timed out but succeeded,
 * or the previous leader bound the pod. The kubelet then rejects the pod that does not fit, and that pod
 * fails (OutOfcpu, OutOfpods).
 */

import { milliValue, wholeValue } from "../../base/units/quantity.ts";
import { IdSet } from "../../engine/id-set.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import type { HostPort } from "../../policies/framework/pod-info.ts";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import { UsedPorts } from "../../policies/framework/ports.ts";
import { isCountedResource } from "../../policies/framework/resources.ts";
import { hostPortsOf } from "../../policies/framework/shape.ts";
import type { Topology } from "../../topology/topology.ts";
import type { PodRecord } from "../store/records.ts";

interface PodDemand {
  /** `resource` is an index into the list of resource names. */
  readonly amounts: readonly { readonly resource: number; readonly amount: number }[];
  readonly ports: readonly HostPort[];
}

const PODS = 0;

export class NodeAdmission {
  /** The names of all allocatable resources in the cluster. The first is `pods`. */
  readonly #resources: readonly string[];
  /**
   * The free amount of each resource on each node, at index node × number of resources + resource. CPU is in
   * millicores. An amount is negative if the initial pods overcommit the node, and NaN if the node lacks the
   * resource.
   */
  readonly #free: Float64Array;
  readonly #ports = new Map<number, UsedPorts>();
  readonly #demands = new Map<PodSpec, PodDemand>();
  readonly #admitted = new IdSet();

  constructor({ nodes }: Topology) {
    const names = new Set(nodes.flatMap(({ allocatable }) => Object.keys(allocatable)));
    this.#resources = ["pods", ...[...names].filter(isCountedResource)];
    this.#free = new Float64Array(nodes.length * this.#resources.length).fill(Number.NaN);
    for (const { id, allocatable } of nodes) {
      this.#resources.forEach((name, resource) => {
        const quantity = allocatable[name];
        if (quantity === undefined) return;
        this.#free[id * this.#resources.length + resource] =
          name === "cpu" ? milliValue(quantity) : wholeValue(quantity);
      });
    }
  }

  /**
   * Admits the pod and reserves its resources, or returns false if it does not fit. Resources that the node
   * lacks are ignored (removeMissingExtendedResources).
   */
  admit(pod: PodRecord): boolean {
    if (this.#admitted.has(pod.id)) return true;
    const { amounts, ports } = this.#demandOf(pod.template.spec);
    const first = pod.node * this.#resources.length;
    if (amounts.some(({ resource, amount }) => amount > (this.#free[first + resource] as number)))
      return false;
    if (ports.length > 0 && this.#ports.get(pod.node)?.conflicts(ports) === true) return false;
    this.reserve(pod);
    return true;
  }

  /** Reserves the pod's resources without checking that they fit. */
  reserve(pod: PodRecord): void {
    this.#admitted.add(pod.id);
    this.#count(pod, -1);
    const { ports } = this.#demandOf(pod.template.spec);
    if (ports.length === 0) return;
    const used = this.#ports.getOrInsertComputed(pod.node, () => new UsedPorts());
    used.add(ports);
  }

  /** Frees the resources of a pod that has terminated or was deleted. Repeated calls have no effect. */
  release(pod: PodRecord): void {
    if (!this.#admitted.delete(pod.id)) return;
    this.#count(pod, 1);
    const { ports } = this.#demandOf(pod.template.spec);
    if (ports.length > 0) this.#ports.get(pod.node)?.remove(ports);
  }

  #count(pod: PodRecord, sign: 1 | -1): void {
    const first = pod.node * this.#resources.length;
    for (const { resource, amount } of this.#demandOf(pod.template.spec).amounts) {
      this.#free[first + resource] = (this.#free[first + resource] as number) + sign * amount;
    }
  }

  #demandOf(spec: PodSpec): PodDemand {
    let demand = this.#demands.get(spec);
    if (demand === undefined) {
      const { effective } = podRequestsOf(spec);
      const amounts = this.#resources
        .map((name, resource) => ({
          resource,
          amount: resource === PODS ? 1 : roundedAmount(effective, name),
        }))
        .filter(({ amount }) => amount > 0);
      demand = { amounts, ports: hostPortsOf(spec) };
      this.#demands.set(spec, demand);
    }
    return demand;
  }
}
