/**
 * Finds the feasible nodes as kube-scheduler does (findNodesThatFitPod), by running each filter on each node.
 * The differential tests compare the fast scan with this implementation.
 */
import type { SchedulerCache } from "./cache.ts";
import type { FilterRunner, ScanResult } from "./filter-runner.ts";
import type { PodInfo } from "./pod-info.ts";
import type { CycleState } from "./post-filter.ts";
import type { ScanBuffers } from "./scan-buffers.ts";

export class ReferenceScan {
  readonly #cache: SchedulerCache;
  readonly #filters: FilterRunner;
  readonly #buffers: ScanBuffers;

  constructor(cache: SchedulerCache, filters: FilterRunner, buffers: ScanBuffers) {
    this.#cache = cache;
    this.#filters = filters;
    this.#buffers = buffers;
  }

  /**
   * Tries the pod's nominated node first, and then scans. `wantedOf` returns how many feasible nodes are
   * enough for a given number of candidates.
   */
  run(pod: PodInfo, startIndex: number, wantedOf: (nodes: number) => number): ScanResult {
    const cache = this.#cache;
    const buffers = this.#buffers;
    const preFilter = this.#filters.preFilter(cache, pod);
    buffers.clear(cache.nodeOrder.length);
    if (preFilter.kind === "rejected") return buffers.toResult(preFilter, startIndex, 0);
    const { cycle, nodeNames } = preFilter;
    const nominated = cache.nodePosition(pod.nominatedNode) >= 0 ? pod.nominatedNode : -1;
    const nominatedRejection = nominated < 0 ? undefined : this.#filters.filter(cache, cycle, pod, nominated);
    if (nominated >= 0 && nominatedRejection === undefined) {
      buffers.feasible[0] = nominated;
      return { ...buffers.toResult(preFilter, startIndex, 1), nominatedOnly: true };
    }
    const nodes = nodeNames === undefined ? cache.nodeOrder : this.#nodesNamed(nodeNames);
    const feasible = this.#scan(pod, cycle, nodes, startIndex, wantedOf(nodes.length));
    const error = buffers.rejections.at(-1);
    if (error?.isError === true) {
      // No plugin is recorded as rejecting the pod, so it is retried after its back-off, whatever happens.
      buffers.clear(cache.nodeOrder.length);
      return buffers.toResult({ kind: "rejected", rejection: error, plugins: [] }, startIndex, 0);
    }
    if (nominatedRejection !== undefined) buffers.rejectIfUnvisited(nominated, nominatedRejection);
    return buffers.toResult(preFilter, startIndex, feasible);
  }

  /**
   * Filters nodes from the start index on, wrapping at the end, until it has enough feasible ones. The next
   * feasible node ends the scan and is dropped, as in kube-scheduler with one worker. Returns the number of
   * feasible nodes.
   */
  #scan(pod: PodInfo, cycle: CycleState, nodes: Int32Array, startIndex: number, wanted: number): number {
    const cache = this.#cache;
    const count = nodes.length;
    const buffers = this.#buffers;
    let feasible = 0;
    let at = count === 0 ? 0 : startIndex % count;
    for (let evaluated = 0; evaluated < count; evaluated++) {
      const node = nodes[at] as number;
      at = at + 1 === count ? 0 : at + 1;
      const rejection = this.#filters.filter(cache, cycle, pod, node);
      if (rejection !== undefined) {
        buffers.reject(node, rejection);
        if (rejection.isError === true) break;
      } else {
        if (feasible === wanted) break;
        buffers.feasible[feasible++] = node;
      }
    }
    return feasible;
  }

  /** Returns the nodes in the scheduler cache that have these names, in node order. */
  #nodesNamed(names: readonly string[]): Int32Array {
    const cache = this.#cache;
    const nodes = names.map((name) => cache.nodeByName(name)).filter((node) => node >= 0);
    return Int32Array.from(nodes.sort((a, b) => cache.nodePosition(a) - cache.nodePosition(b)));
  }
}
