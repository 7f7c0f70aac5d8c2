/** Which nodes take a pod, as kube-scheduler finds them (findNodesThatFitPod): each filter is asked about each node. */
import type { SchedulerCache } from "./cache.js";
import type { FilterRunner, Search } from "./filter-runner.js";
import type { Found } from "./found.js";
import type { CycleState, PodInfo } from "./types.js";

export class LiteralScan {
  readonly #cache: SchedulerCache;
  readonly #filters: FilterRunner;
  readonly #found: Found;

  constructor(cache: SchedulerCache, filters: FilterRunner, found: Found) {
    this.#cache = cache;
    this.#filters = filters;
    this.#found = found;
  }

  /** First the pod's nominated node. `wantedOf`: how many feasible ones are enough, of so many nodes. */
  search(pod: PodInfo, startIndex: number, wantedOf: (nodes: number) => number): Search {
    const cache = this.#cache;
    const found = this.#found;
    const preFilter = this.#filters.preFilter(cache, pod);
    found.clear(cache.nodeOrder.length);
    if (preFilter.kind === "rejected") return found.asSearch(preFilter, startIndex, 0);
    const { cycle, nodeNames } = preFilter;
    const nominated = cache.nodePosition(pod.nominatedNode) >= 0 ? pod.nominatedNode : -1;
    const ofNominated = nominated < 0 ? undefined : this.#filters.filter(cache, cycle, pod, nominated);
    if (nominated >= 0 && ofNominated === undefined) {
      found.feasible[0] = nominated;
      return { ...found.asSearch(preFilter, startIndex, 1), nominatedOnly: true };
    }
    const nodes = nodeNames === undefined ? cache.nodeOrder : this.#nodesNamed(nodeNames);
    const feasible = this.#walk(pod, cycle, nodes, startIndex, wantedOf(nodes.length));
    // A nominated node that the walk did not reach was looked at all the same.
    if (ofNominated !== undefined && !found.rejected.subarray(0, found.rejections.length).includes(nominated))
      found.reject(nominated, ofNominated);
    return found.asSearch(preFilter, startIndex, feasible);
  }

  /**
   * Filters nodes from the start index on, wrapping, until enough feasible ones are found: the one after the last
   * ends the walk and is dropped, as with one worker of kube-scheduler. Returns the number of feasible nodes.
   */
  #walk(pod: PodInfo, cycle: CycleState, nodes: Int32Array, startIndex: number, wanted: number): number {
    const cache = this.#cache;
    const count = nodes.length;
    const found = this.#found;
    let feasible = 0;
    let at = count === 0 ? 0 : startIndex % count;
    for (let looked = 0; looked < count; looked++) {
      const node = nodes[at] as number;
      at = at + 1 === count ? 0 : at + 1;
      const rejection = this.#filters.filter(cache, cycle, pod, node);
      if (rejection !== undefined) found.reject(node, rejection);
      else {
        if (feasible === wanted) break;
        found.feasible[feasible++] = node;
      }
    }
    return feasible;
  }

  /** Live nodes of these names in nodeOrder. */
  #nodesNamed(names: readonly string[]): Int32Array {
    const cache = this.#cache;
    const nodes = names.map((name) => cache.nodeByName(name)).filter((node) => node >= 0);
    return Int32Array.from(nodes.sort((a, b) => cache.nodePosition(a) - cache.nodePosition(b)));
  }
}
