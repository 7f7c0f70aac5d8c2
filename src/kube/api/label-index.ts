import { countBelow } from "../../base/units/lists.ts";

/**
 * An inverted index that maps each label to the positions of the list items that have it. An index key is a
 * label in the form `key=value` (see `labelText`). Callers can also use special keys, which must not contain
 * "=".
 */
export class LabelIndex {
  /** The list positions of each label, in ascending order. */
  readonly #positions = new Map<string, number[]>();

  /** Records that the item at `position` has this label. Positions must be added in ascending order. */
  add(label: string, position: number): void {
    const positions = this.#positions.get(label);
    if (positions === undefined) this.#positions.set(label, [position]);
    else if (positions.at(-1) !== position) positions.push(position);
  }

  /** Returns the label with the fewest positions, or undefined if `labels` is empty. */
  rarest(labels: readonly string[]): string | undefined {
    let rarest: string | undefined;
    let fewest = Number.POSITIVE_INFINITY;
    for (const label of labels) {
      const count = this.#positions.get(label)?.length ?? 0;
      if (count < fewest) [rarest, fewest] = [label, count];
    }
    return rarest;
  }

  /** Returns the label's positions from `from` on, in ascending order. */
  since(label: string, from: number): readonly number[] {
    const positions = this.#positions.get(label) ?? [];
    return positions.slice(countBelow(positions, from));
  }
}
