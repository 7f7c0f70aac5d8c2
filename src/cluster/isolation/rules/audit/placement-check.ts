/** Checks for rules that restrict pods to certain nodes, or dedicate nodes to certain pods. */

import { isTolerated, type Taint } from "../../../../kube/api/tolerations.ts";
import type { Check, CheckedRule, CheckScope, PodKind } from "./check.ts";

const OWN = 1;
const FOREIGN = 2;

/** Checks that the workload's pods run only on the allowed nodes. */
export class PlacementCheck implements Check {
  readonly ruling: CheckedRule;
  readonly scope: CheckScope;
  readonly #allowed: readonly boolean[];
  /** The number of the workload's pods that run on nodes that are not allowed. */
  extent = 0;

  /** `allowed` is indexed by node id. */
  constructor(ruling: CheckedRule, allowed: readonly boolean[]) {
    this.ruling = ruling;
    this.scope = { workloads: [ruling.workload] };
    this.#allowed = allowed;
  }

  roleOf({ workload }: PodKind): number {
    return workload === this.ruling.workload ? OWN : 0;
  }

  move(_: number, node: number, delta: 1 | -1): void {
    if (this.#allowed[node] !== true) this.extent += delta;
  }
}

/**
 * Checks that some workloads run only on their dedicated nodes, and that no other pods run there except
 * DaemonSet pods and pods that tolerate the taint.
 */
export class ExclusiveCheck implements Check {
  readonly ruling: CheckedRule;
  readonly #owners: readonly string[];
  readonly #nodes: readonly boolean[];
  readonly #taint: Taint;
  /**
   * The number of pods that violate the rule. These are the owning workloads' pods outside the dedicated
   * nodes, plus other workloads' pods on the dedicated nodes.
   */
  extent = 0;

  constructor(ruling: CheckedRule, owners: readonly string[], nodes: readonly boolean[], taint: Taint) {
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
