/**
 * Like `sequence` and `oneOf`, but the same parts give the same object. When one queue changes, only the calls that lead
 * to it are then convolved again.
 */
import { type Outcome, oneOf, sequence, type WeightedOutcome } from "../network/rules/outcome.js";

export class OutcomeCache {
  readonly #ids = new WeakMap<Outcome, number>();
  #nextId = 0;
  #current = new Map<string, Outcome>();
  #previous = new Map<string, Outcome>();

  /** Forgets the results that have not been used since the last call. */
  age(): void {
    if (this.#current.size > 0) [this.#previous, this.#current] = [this.#current, new Map()];
  }

  sequence(first: Outcome, second: Outcome): Outcome {
    return this.#cached(`${this.#idOf(first)}+${this.#idOf(second)}`, () => sequence(first, second));
  }

  oneOf(all: readonly WeightedOutcome[]): Outcome {
    const parts = all.filter(([weight]) => weight > 0);
    if (parts.length < 2) return oneOf(parts);
    return this.#cached(parts.map(([weight, one]) => `${weight}*${this.#idOf(one)}`).join(), () =>
      oneOf(parts),
    );
  }

  #cached(key: string, compute: () => Outcome): Outcome {
    const outcome = this.#current.get(key) ?? this.#previous.get(key) ?? compute();
    this.#current.set(key, outcome);
    return outcome;
  }

  #idOf(outcome: Outcome): number {
    const id = this.#ids.get(outcome) ?? this.#nextId++;
    this.#ids.set(outcome, id);
    return id;
  }
}
