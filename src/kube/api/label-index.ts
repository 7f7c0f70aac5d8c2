import { countBelow } from "../../base/units/lists.js";

/** Places in a list by label, as selectors.ts writes labels, or by any other key without "=". */
export class LabelIndex {
  /** Each rising. */
  readonly #places = new Map<string, number[]>();

  /** `place`: none that was added before lies behind it. */
  add(label: string, place: number): void {
    const places = this.#places.get(label);
    if (places === undefined) this.#places.set(label, [place]);
    else if (places.at(-1) !== place) places.push(place);
  }

  /** Of several labels the one with the fewest places; undefined where there is none. */
  rarest(labels: readonly string[]): string | undefined {
    let rarest: string | undefined;
    let fewest = Number.POSITIVE_INFINITY;
    for (const label of labels) {
      const count = this.#places.get(label)?.length ?? 0;
      if (count < fewest) [rarest, fewest] = [label, count];
    }
    return rarest;
  }

  /** The label's places from this one on, rising. */
  since(label: string, from: number): readonly number[] {
    const places = this.#places.get(label) ?? [];
    return places.slice(countBelow(places, from));
  }
}
