import { LabelIndex } from "./label-index.js";
import type { Labels } from "./objects.js";
import { type LabelsMatcher, labelText, neededLabels } from "./selectors.js";

/** Something that selects pods of its namespace, as a disruption budget does. */
export interface Selecting {
  readonly namespace: string;
  readonly matches: LabelsMatcher;
}

/** Where a selector needs no label. */
const ANY = "";

/** Which of many selectors match a pod. Only those are asked that need one of its labels, or none; and once for the pods of a template. */
export class SelectorIndex {
  readonly #selectors: readonly Selecting[];
  readonly #byNeed = new LabelIndex();
  readonly #known = new WeakMap<Labels, { readonly namespace: string; readonly places: readonly number[] }>();

  constructor(selectors: readonly Selecting[]) {
    this.#selectors = [...selectors];
    for (const [place, { matches }] of selectors.entries())
      this.#byNeed.add(this.#byNeed.rarest(neededLabels(matches)) ?? ANY, place);
  }

  /** Was it made of selectors that are these, in this order? */
  isOf(selectors: readonly Selecting[]): boolean {
    const own = this.#selectors;
    return (
      own.length === selectors.length &&
      selectors.every(
        ({ namespace, matches }, i) => own[i]?.matches === matches && own[i].namespace === namespace,
      )
    );
  }

  /** Their places in the list, rising. `labels` never change. */
  matching(namespace: string, labels: Labels): readonly number[] {
    const known = this.#known.get(labels);
    if (known?.namespace === namespace) return known.places;
    const places = [ANY, ...Object.entries(labels).map(([key, value]) => labelText(key, value))]
      .flatMap((label) => this.#byNeed.since(label, 0))
      .filter((place) => {
        const selector = this.#selectors[place];
        return selector?.namespace === namespace && selector.matches(labels);
      })
      .sort((a, b) => a - b);
    this.#known.set(labels, { namespace, places });
    return places;
  }
}
