/**
 * Whether a kubelet lets a pod in: by its own count the node must have room and free host ports (predicateAdmitHandler, with
 * the scheduler's own filters). A scheduler that has not heard of a binding, its own that timed out or its
 * predecessor's, may send a pod too many; that one fails here (OutOfcpu, OutOfpods) and is replaced.
 */

import { milliValue, wholeValue } from "../../base/units/quantity.js";
import { IdSet } from "../../engine/id-set.js";
import type { PodSpec } from "../../kube/api/objects.js";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.js";
import { UsedPorts } from "../../policies/framework/ports.js";
import { isCountedResource } from "../../policies/framework/resources.js";
import { hostPortsOf } from "../../policies/framework/shape.js";
import type { HostPort } from "../../policies/framework/types.js";
import type { Topology } from "../../topology/topology.js";
import type { PodRecord } from "../store/records.js";

interface Ask {
  /** By place in the list of resources. */
  readonly amounts: readonly { readonly resource: number; readonly amount: number }[];
  readonly ports: readonly HostPort[];
}

const PODS = 0;

export class NodeAdmission {
  /** Names of what any node has to give; the first is the number of pods. */
  readonly #resources: readonly string[];
  /** By node, then resource; cpu in milli. Below 0 where more was there from the start. NaN: the node does not know it. */
  readonly #left: Float64Array;
  readonly #ports = new Map<number, UsedPorts>();
  readonly #asks = new Map<PodSpec, Ask>();
  readonly #admitted = new IdSet();

  constructor({ nodes }: Topology) {
    const names = new Set(nodes.flatMap(({ allocatable }) => Object.keys(allocatable)));
    this.#resources = ["pods", ...[...names].filter(isCountedResource)];
    this.#left = new Float64Array(nodes.length * this.#resources.length).fill(Number.NaN);
    for (const { id, allocatable } of nodes) {
      this.#resources.forEach((name, resource) => {
        const there = allocatable[name];
        if (there === undefined) return;
        this.#left[id * this.#resources.length + resource] =
          name === "cpu" ? milliValue(there) : wholeValue(there);
      });
    }
  }

  /** False: it has failed. What a node does not know of is not looked at (removeMissingExtendedResources). */
  admit(pod: PodRecord): boolean {
    if (this.#admitted.has(pod.id)) return true;
    const { amounts, ports } = this.#askOf(pod.template.spec);
    const first = pod.node * this.#resources.length;
    if (amounts.some(({ resource, amount }) => amount > (this.#left[first + resource] as number)))
      return false;
    if (ports.length > 0 && this.#ports.get(pod.node)?.conflicts(ports) === true) return false;
    this.take(pod);
    return true;
  }

  /** A pod that runs already. */
  take(pod: PodRecord): void {
    this.#admitted.add(pod.id);
    this.#count(pod, -1);
    const { ports } = this.#askOf(pod.template.spec);
    if (ports.length === 0) return;
    const used = this.#ports.get(pod.node) ?? new UsedPorts();
    this.#ports.set(pod.node, used);
    used.add(ports);
  }

  /** Its containers have ended for good, or its object is gone; asking twice changes nothing. */
  release(pod: PodRecord): void {
    if (!this.#admitted.delete(pod.id)) return;
    this.#count(pod, 1);
    const { ports } = this.#askOf(pod.template.spec);
    if (ports.length > 0) this.#ports.get(pod.node)?.remove(ports);
  }

  #count(pod: PodRecord, sign: 1 | -1): void {
    const first = pod.node * this.#resources.length;
    for (const { resource, amount } of this.#askOf(pod.template.spec).amounts) {
      this.#left[first + resource] = (this.#left[first + resource] as number) + sign * amount;
    }
  }

  #askOf(spec: PodSpec): Ask {
    let ask = this.#asks.get(spec);
    if (ask === undefined) {
      const { effective } = podRequestsOf(spec);
      const amounts = this.#resources
        .map((name, resource) => ({
          resource,
          amount: resource === PODS ? 1 : roundedAmount(effective, name),
        }))
        .filter(({ amount }) => amount > 0);
      ask = { amounts, ports: hostPortsOf(spec) };
      this.#asks.set(spec, ask);
    }
    return ask;
  }
}
