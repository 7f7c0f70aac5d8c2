import { LabelIndex } from "./label-index.ts";
import type { Labels } from "./metadata.ts";
import { type LabelsMatcher, labelText, neededLabels } from "./selectors.ts";

/** An object that selects pods in its namespace, such as a PodDisruptionBudget. */
export interface NamespacedSelector {
  readonly namespace: string;
  readonly matches: LabelsMatcher;
}

/** The index key of selectors that require no particular label. */
const ANY = "";

/**
 * Finds the label selectors that match a pod without testing them all. Each selector is indexed under one
 * label that it requires. Results are cached by the identity of the labels object, because the pods of one
 * template share that object.
 */
export class SelectorIndex {
  readonly #selectors: readonly NamespacedSelector[];
  readonly #byRequiredLabel = new LabelIndex();
  readonly #cache = new WeakMap<
    Labels,
    { readonly namespace: string; readonly positions: readonly number[] }
  >();

  constructor(selectors: readonly NamespacedSelector[]) {
    this.#selectors = [...selectors];
    for (const [position, { matches }] of selectors.entries())
      this.#byRequiredLabel.add(this.#byRequiredLabel.rarest(neededLabels(matches)) ?? ANY, position);
  }

  /** Whether the index was built from exactly these selectors, in this order. */
  isBuiltFrom(selectors: readonly NamespacedSelector[]): boolean {
    const own = this.#selectors;
    return (
      own.length === selectors.length &&
      selectors.every(
        ({ namespace, matches }, i) => own[i]?.matches === matches && own[i].namespace === namespace,
      )
    );
  }

  /** Returns the positions of the matching selectors, in ascending order. `labels` must be immutable. */
  matching(namespace: string, labels: Labels): readonly number[] {
    const cached = this.#cache.get(labels);
    if (cached?.namespace === namespace) return cached.positions;
    const positions = [ANY, ...Object.entries(labels).map(([key, value]) => labelText(key, value))]
      .flatMap((label) => this.#byRequiredLabel.since(label, 0))
      .filter((position) => {
        const selector = this.#selectors[position];
        return selector?.namespace === namespace && selector.matches(labels);
      })
      .sort((a, b) => a - b);
    this.#cache.set(labels, { namespace, positions });
    return positions;
  }
}
