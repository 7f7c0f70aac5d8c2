import type { Rejection } from "./decision.ts";
import type { PreFilterOutcome, ScanResult } from "./filter-runner.ts";

/** The buffers in which a scan collects feasible and rejected nodes. Every attempt reuses them. */
export class ScanBuffers {
  feasible = new Int32Array(0);
  rejected = new Int32Array(0);
  /** `rejections[i]` belongs to `rejected[i]`. */
  readonly rejections: Rejection[] = [];

  /** Empties the buffers and makes them large enough for a scan over `nodes` nodes. */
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

  /** Records the rejection of a pod's nominated node, which is filtered first, unless the scan reached it too. */
  rejectIfUnvisited(node: number, rejection: Rejection): void {
    if (!this.rejected.subarray(0, this.rejections.length).includes(node)) this.reject(node, rejection);
  }

  /** Returns the result of a scan that found `feasible` feasible nodes. It is valid until the next scan. */
  toResult(preFilter: PreFilterOutcome, startIndex: number, feasible: number): ScanResult {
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
