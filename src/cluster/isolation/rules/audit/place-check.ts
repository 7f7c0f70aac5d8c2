/** Pods that belong to certain nodes, and nodes that belong to certain pods. */

import type { Taint } from "../../../../kube/api/objects.js";
import { isTolerated } from "../../../../kube/api/tolerations.js";
import type { About, Check, PodKind, Ruling } from "./check.js";

const OWN = 1;
const FOREIGN = 2;

/** Pods of the workload stand on these nodes only. */
export class PlaceCheck implements Check {
  readonly ruling: Ruling;
  readonly about: About;
  readonly #allowed: readonly boolean[];
  /** Pods elsewhere. */
  extent = 0;

  /** `allowed`: by node. */
  constructor(ruling: Ruling, allowed: readonly boolean[]) {
    this.ruling = ruling;
    this.about = { workloads: [ruling.workload] };
    this.#allowed = allowed;
  }

  roleOf({ workload }: PodKind): number {
    return workload === this.ruling.workload ? OWN : 0;
  }

  move(_: number, node: number, delta: 1 | -1): void {
    if (this.#allowed[node] !== true) this.extent += delta;
  }
}

/** Some workloads stand on these nodes only, and nobody else there but agents and what tolerates the nodes' taint. */
export class ExclusiveCheck implements Check {
  readonly ruling: Ruling;
  readonly #owners: readonly string[];
  readonly #nodes: readonly boolean[];
  readonly #taint: Taint;
  /** Own pods elsewhere, and others here. */
  extent = 0;

  constructor(ruling: Ruling, owners: readonly string[], nodes: readonly boolean[], taint: Taint) {
    this.ruling = ruling;
    this.#owners = owners;
    this.#nodes = nodes;
    this.#taint = taint;
  }

  roleOf({ workload, daemon, spec }: PodKind): number {
    if (this.#owners.includes(workload)) return OWN;
    return daemon || isTolerated(spec.tolerations, this.#taint) ? 0 : FOREIGN;
  }

  move(role: number, node: number, delta: 1 | -1): void {
    if ((this.#nodes[node] === true) === (role === FOREIGN)) this.extent += delta;
  }
}
