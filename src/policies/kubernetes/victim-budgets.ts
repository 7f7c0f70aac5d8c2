import { SelectorIndex } from "../../kube/api/selector-index.ts";
import { ShapeMap } from "../fast/shape-map.ts";
import type { PodInfo, PodShape } from "../framework/pod-info.ts";
import type { DisruptionBudget } from "../framework/post-filter.ts";

/**
 * Decides which preemption victims would violate a PodDisruptionBudget. It caches which budgets cover each
 * pod shape, for as long as the budgets' selectors stay the same.
 */
export class VictimBudgets {
  #budgets: readonly DisruptionBudget[] = [];
  #index = new SelectorIndex([]);
  #byShape = new ShapeMap<readonly number[]>();

  /**
   * Splits the pods into those whose eviction would violate a PodDisruptionBudget and the others. In the
   * given order, each pod uses one allowed disruption of every budget that covers it. It is violating if one
   * of those budgets has none left. The selectors in a `budgets` array must not change between calls.
   */
  split(
    pods: readonly PodInfo[],
    budgets: readonly DisruptionBudget[],
  ): { readonly violating: readonly PodInfo[]; readonly others: readonly PodInfo[] } {
    if (budgets.length === 0) return { violating: [], others: pods };
    if (budgets !== this.#budgets && !this.#index.isBuiltFrom(budgets)) {
      this.#index = new SelectorIndex(budgets);
      this.#byShape = new ShapeMap();
    }
    this.#budgets = budgets;
    const taken: number[] = [];
    const violating: PodInfo[] = [];
    const others: PodInfo[] = [];
    for (const pod of pods) {
      let violates = false;
      for (const index of this.#covering(pod.shape)) {
        const { disruptedPods, disruptionsAllowed } = budgets[index] as DisruptionBudget;
        // A pod in `disruptedPods` has already been subtracted from the budget, so it is not counted again.
        if (disruptedPods.size > 0 && disruptedPods.has(pod.name)) continue;
        taken.push(index);
        violates ||= countOccurrences(taken, index) > disruptionsAllowed;
      }
      (violates ? violating : others).push(pod);
    }
    return { violating, others };
  }

  /** Returns the indexes of the budgets that cover the shape. No budget covers a pod without labels. */
  #covering(shape: PodShape): readonly number[] {
    let indexes = this.#byShape.get(shape);
    if (indexes === undefined) {
      const { namespace, labels } = shape;
      indexes = Object.keys(labels).length === 0 ? [] : this.#index.matching(namespace, labels);
      this.#byShape.set(shape, indexes);
    }
    return indexes;
  }
}

function countOccurrences(list: readonly number[], wanted: number): number {
  let times = 0;
  for (const one of list) if (one === wanted) times++;
  return times;
}
