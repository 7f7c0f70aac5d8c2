/**
 * Checks that each volume has at most one writer. It counts the pods whose containers are really running,
 * regardless of their status in the API.
 */
import type { Check, CheckedRule, CheckScope } from "./check.ts";

export class WriterCheck implements Check {
  readonly ruling: CheckedRule;
  readonly scope: CheckScope = {};
  readonly #writers = new Map<string, number>();
  /** The number of writers beyond the first, summed over all volumes. */
  extent = 0;

  constructor(ruling: CheckedRule) {
    this.ruling = ruling;
  }

  /**
   * Always returns 0, which means that no pod is passed to `move`. This check counts running containers, not
   * pod bindings in the API.
   */
  roleOf(): number {
    return 0;
  }

  move(): void {}

  /** Records that the containers of a pod with this claim have started (1) or terminated (-1). */
  containersChanged(claim: string, delta: 1 | -1): void {
    const before = this.#writers.get(claim) ?? 0;
    this.#writers.set(claim, before + delta);
    this.extent += Math.max(0, before + delta - 1) - Math.max(0, before - 1);
  }
}
