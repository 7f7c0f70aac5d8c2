import { LabelIndex } from "../../../../kube/api/label-index.js";
import { labelText } from "../../../../kube/api/selectors.js";
import type { Check, PodKind } from "./check.js";

const ANYBODY = "";

/** Finds the checks that may be about pods of a kind, where there are a few for each of many workloads. */
export class CheckIndex {
  /** By workload, and by one of the labels that the pods of a check have. */
  readonly #checks = new LabelIndex();

  constructor(checks: readonly Check[]) {
    checks.forEach(({ about }, index) => {
      const { workloads = [], labels } = about ?? { labels: [] };
      for (const workload of workloads) this.#checks.add(workload, index);
      if (labels !== undefined) this.#checks.add(this.#checks.rarest(labels) ?? ANYBODY, index);
    });
  }

  /** Indices, rising. */
  of({ workload, labels }: PodKind): readonly number[] {
    const texts = Object.entries(labels).map(([key, value]) => labelText(key, value));
    const found = [ANYBODY, workload, ...texts].flatMap((label) => this.#checks.since(label, 0));
    return [...new Set(found)].sort((a, b) => a - b);
  }
}
