import type { PreFilterOutcome, Search } from "./filter-runner.js";
import type { Rejection } from "./types.js";

/** Where a walk over nodes puts what it finds; reused by every attempt. */
export class Found {
  feasible = new Int32Array(0);
  rejected = new Int32Array(0);
  /** `rejections[i]` belongs to `rejected[i]`. */
  readonly rejections: Rejection[] = [];

  /** For a walk over at most so many nodes. */
  clear(nodes: number): void {
    this.rejections.length = 0;
    if (this.feasible.length > nodes) return;
    this.feasible = new Int32Array(2 * nodes + 1);
    this.rejected = new Int32Array(2 * nodes + 1);
  }

  reject(node: number, rejection: Rejection): void {
    this.rejected[this.rejections.length] = node;
    this.rejections.push(rejection);
  }

  /** The walk, which has found so many `feasible` nodes; valid until the next one. */
  asSearch(preFilter: PreFilterOutcome, startIndex: number, feasible: number): Search {
    const { rejections } = this;
    return {
      preFilter,
      nominatedOnly: false,
      startIndex,
      feasible: this.feasible.subarray(0, feasible),
      rejected: this.rejected.subarray(0, rejections.length),
      rejections,
    };
  }
}
