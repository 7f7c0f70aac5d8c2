/** Checks for rules that do not depend on where a pod is placed. */
import { hasExclusiveCores, isGuaranteed } from "../../../../kube/api/qos.ts";
import type { ComputeGuarantee } from "../rules.ts";
import type { Check, CheckedRule, CheckScope, PodKind } from "./check.ts";

const OWN = 1;

/** Counts the workload's pods that violate a condition on their spec. */
export class PodSpecCheck implements Check {
  readonly ruling: CheckedRule;
  readonly scope: CheckScope;
  readonly #violates: (kind: PodKind) => boolean;
  extent = 0;

  constructor(ruling: CheckedRule, violates: (kind: PodKind) => boolean) {
    this.ruling = ruling;
    this.scope = { workloads: [ruling.workload] };
    this.#violates = violates;
  }

  roleOf(kind: PodKind): number {
    return kind.workload === this.ruling.workload && this.#violates(kind) ? OWN : 0;
  }

  move(_: number, _node: number, delta: 1 | -1): void {
    this.extent += delta;
  }
}

/** Counts the pods that have preempted others. The audit reports each preemption as it happens. */
export class PreemptionCheck implements Check {
  readonly ruling: CheckedRule;
  readonly scope: CheckScope = {};
  /** The number of the workload's pods that have preempted others and still exist. */
  extent = 0;

  constructor(ruling: CheckedRule) {
    this.ruling = ruling;
  }

  roleOf(): number {
    return 0;
  }

  move(): void {}

  preempts(delta: 1 | -1): void {
    this.extent += delta;
  }
}

/**
 * Checks that a workload's pods get a CPU guarantee, such as Guaranteed QoS or exclusive cores. NUMA
 * alignment cannot be seen in the pod spec, so the kubelet reports misaligned pods through {@link scattered}.
 */
export class ComputeCheck extends PodSpecCheck {
  readonly guarantee: ComputeGuarantee;

  /** `hasManager` is true if kubelets assign exclusive cores (cpuManagerPolicy static). */
  constructor(ruling: CheckedRule, guarantee: ComputeGuarantee, hasManager: boolean) {
    super(ruling, ({ spec }) => {
      return guarantee === "guaranteed" ? !isGuaranteed(spec) : !hasManager || !hasExclusiveCores(spec);
    });
    this.guarantee = guarantee;
  }

  /** Records that a pod's cores span more NUMA nodes than necessary (1), or that such a pod is gone (-1). */
  scattered(delta: 1 | -1): void {
    if (this.guarantee === "aligned") this.extent += delta;
  }
}
