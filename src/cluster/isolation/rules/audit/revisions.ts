/** matchLabelKeys: pods are held apart, or spread, among those alone that have the same values of some labels. */
import type { Labels } from "../../../../kube/api/objects.js";
import { labelOf } from "../../../../kube/api/selectors.js";

export class Revisions {
  readonly #keys: readonly string[];
  readonly #ids = new Map<string, number>();

  constructor(keys: readonly string[]) {
    this.#keys = keys;
  }

  /** Groups so far, and at least one. */
  get count(): number {
    return Math.max(1, this.#ids.size);
  }

  /** The group of pods with these labels, from 0. */
  of(labels: Labels): number {
    if (this.#keys.length === 0) return 0;
    const name = JSON.stringify(this.#keys.map((key) => labelOf(labels, key) ?? null));
    const known = this.#ids.get(name);
    if (known !== undefined) return known;
    const id = this.#ids.size;
    this.#ids.set(name, id);
    return id;
  }
}
