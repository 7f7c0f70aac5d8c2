/**
 * Implements matchLabelKeys: anti-affinity and spreading apply only among pods with the same values for these
 * labels. Each such group is called a revision.
 */
import type { Labels } from "../../../../kube/api/metadata.ts";
import { labelOf } from "../../../../kube/api/selectors.ts";

export class Revisions {
  readonly #keys: readonly string[];
  readonly #ids = new Map<string, number>();

  constructor(keys: readonly string[]) {
    this.#keys = keys;
  }

  /**
   * Returns the revision id of a pod with these labels. Pods share an id if their matchLabelKeys values are
   * equal. Ids start at 0.
   */
  of(labels: Labels): number {
    if (this.#keys.length === 0) return 0;
    const name = JSON.stringify(this.#keys.map((key) => labelOf(labels, key) ?? null));
    return this.#ids.getOrInsert(name, this.#ids.size);
  }
}
