import { SelectorIndex } from "../../kube/api/selector-index.js";
import { ShapeMemory } from "../framework/shape-memory.js";
import type { DisruptionBudget, PodInfo, PodShape } from "../framework/types.js";

/** Which of preemption's victims a disruption budget would keep. Who is under which budget is remembered while the selectors are the same. */
export class VictimBudgets {
  #budgets: readonly DisruptionBudget[] = [];
  #index = new SelectorIndex([]);
  #byShape = new ShapeMemory<readonly number[]>();

  /**
   * Walks the pods in order, each taking one disruption from every budget that covers it; those that find a budget
   * used up are violating. A list of `budgets` keeps its selectors.
   */
  split(
    pods: readonly PodInfo[],
    budgets: readonly DisruptionBudget[],
  ): { readonly violating: readonly PodInfo[]; readonly others: readonly PodInfo[] } {
    if (budgets.length === 0) return { violating: [], others: pods };
    if (budgets !== this.#budgets && !this.#index.isOf(budgets)) {
      this.#index = new SelectorIndex(budgets);
      this.#byShape = new ShapeMemory();
    }
    this.#budgets = budgets;
    const taken: number[] = [];
    const violating: PodInfo[] = [];
    const others: PodInfo[] = [];
    for (const pod of pods) {
      let violates = false;
      for (const place of this.#covering(pod.shape)) {
        const { disruptedPods, disruptionsAllowed } = budgets[place] as DisruptionBudget;
        // The API server is already processing its disruption.
        if (disruptedPods.size > 0 && disruptedPods.has(pod.name)) continue;
        taken.push(place);
        violates ||= timesIn(taken, place) > disruptionsAllowed;
      }
      (violates ? violating : others).push(pod);
    }
    return { violating, others };
  }

  /** Places of the budgets; a pod without labels is under none. */
  #covering(shape: PodShape): readonly number[] {
    let places = this.#byShape.get(shape);
    if (places === undefined) {
      const { namespace, labels } = shape;
      places = Object.keys(labels).length === 0 ? [] : this.#index.matching(namespace, labels);
      this.#byShape.set(shape, places);
    }
    return places;
  }
}

function timesIn(list: readonly number[], wanted: number): number {
  let times = 0;
  for (const one of list) if (one === wanted) times++;
  return times;
}
