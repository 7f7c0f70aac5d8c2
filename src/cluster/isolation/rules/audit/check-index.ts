import { LabelIndex } from "../../../../kube/api/label-index.ts";
import { labelText } from "../../../../kube/api/selectors.ts";
import type { Check, PodKind } from "./check.ts";

const ANY_POD = "";

/**
 * Finds the isolation checks that a pod may affect, from its workload and labels. This avoids scanning all
 * checks, of which there can be several for each of many workloads.
 */
export class CheckIndex {
  /**
   * Each check is indexed under the workloads that it covers, and under one of the labels that its pod
   * selector requires.
   */
  readonly #checks = new LabelIndex();

  constructor(checks: readonly Check[]) {
    checks.forEach(({ scope }, index) => {
      const { workloads = [], labels } = scope ?? { labels: [] };
      for (const workload of workloads) this.#checks.add(workload, index);
      if (labels !== undefined) this.#checks.add(this.#checks.rarest(labels) ?? ANY_POD, index);
    });
  }

  /**
   * Returns the indices of the checks that pods with this workload and these labels may affect, in ascending
   * order.
   */
  of({ workload, labels }: PodKind): readonly number[] {
    const texts = Object.entries(labels).map(([key, value]) => labelText(key, value));
    const found = [ANY_POD, workload, ...texts].flatMap((label) => this.#checks.since(label, 0));
    return [...new Set(found)].sort((a, b) => a - b);
  }
}
