/** Keeps a process in a failed state until the last of several overlapping failures is repaired. */
import { assert } from "../../base/assert.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";

/**
 * Counts, for each process, the active failures that put it in one particular state, such as killed or
 * paused.
 */
export class FaultCounts {
  readonly #counts = new Map<string, number>();

  /**
   * Counts one more failure of the process. Returns true if it is the only active one, so that the fault must
   * now be applied.
   */
  add(kind: FailureTarget["kind"], id: number): boolean {
    return this.#change(`${kind}/${id}`, 1) === 1;
  }

  /**
   * Counts one failure of the process as repaired. Returns true if no active failure remains, so that the
   * fault must now be undone.
   */
  remove(kind: FailureTarget["kind"], id: number): boolean {
    return this.#change(`${kind}/${id}`, -1) === 0;
  }

  #change(key: string, delta: 1 | -1): number {
    const count = (this.#counts.get(key) ?? 0) + delta;
    assert(count >= 0, `${key} is repaired only after it has failed`);
    this.#counts.set(key, count);
    return count;
  }
}
