/** Rules that a pod's own spec keeps or breaks, wherever it runs. */
import { hasOwnCores, isGuaranteed } from "../../../../kube/api/qos.js";
import type { ComputePromise } from "../rules.js";
import type { About, Check, PodKind, Ruling } from "./check.js";

const OWN = 1;

/** Counts the workload's pods of which something is not so. */
export class KindCheck implements Check {
  readonly ruling: Ruling;
  readonly about: About;
  readonly #isWrong: (kind: PodKind) => boolean;
  extent = 0;

  constructor(ruling: Ruling, isWrong: (kind: PodKind) => boolean) {
    this.ruling = ruling;
    this.about = { workloads: [ruling.workload] };
    this.#isWrong = isWrong;
  }

  roleOf(kind: PodKind): number {
    return kind.workload === this.ruling.workload && this.#isWrong(kind) ? OWN : 0;
  }

  move(_: number, _node: number, delta: 1 | -1): void {
    this.extent += delta;
  }
}

/** Pods for which others were evicted; who preempts is told as it happens. */
export class PreemptionCheck implements Check {
  readonly ruling: Ruling;
  readonly about: About = {};
  /** Such pods that are still there. */
  extent = 0;

  constructor(ruling: Ruling) {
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

/** What pods are promised of the processors; whether cores lie together only their node knows, and tells. */
export class ComputeCheck extends KindCheck {
  readonly promise: ComputePromise;

  /** `hasManager`: kubelets give cores to pods alone (cpuManagerPolicy static). */
  constructor(ruling: Ruling, promise: ComputePromise, hasManager: boolean) {
    super(ruling, ({ spec }) => {
      return promise === "guaranteed" ? !isGuaranteed(spec) : !hasManager || !hasOwnCores(spec);
    });
    this.promise = promise;
  }

  /** A pod's cores lie on more NUMA nodes than they need (1), or it has gone (-1). */
  scattered(delta: 1 | -1): void {
    if (this.promise === "aligned") this.extent += delta;
  }
}
