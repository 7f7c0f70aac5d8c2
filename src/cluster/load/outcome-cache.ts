/**
 * Like `sequence` and `oneOf`, but the same parts give the same object. When one queue changes, only the calls that lead
 * to it are then convolved again.
 */
import { everyPair } from "../../base/units/lists.ts";
import {
  INSTANT,
  type OutcomeTimes,
  oneOf,
  sequence,
  type WeightedOutcome,
} from "../network/rules/outcome.ts";

interface Mixture {
  readonly parts: readonly WeightedOutcome[];
  readonly outcome: OutcomeTimes;
}

/** The results that have been used between two calls of `age`, by their first part. */
class Generation {
  readonly sequences = new Map<OutcomeTimes, Map<OutcomeTimes, OutcomeTimes>>();
  readonly mixtures = new Map<OutcomeTimes, Mixture[]>();
}

export class OutcomeCache {
  #current = new Generation();
  #previous = new Generation();

  /** Forgets the results that have not been used since the last call. */
  age(): void {
    if (this.#current.sequences.size + this.#current.mixtures.size === 0) return;
    this.#previous = this.#current;
    this.#current = new Generation();
  }

  sequence(first: OutcomeTimes, second: OutcomeTimes): OutcomeTimes {
    if (first === INSTANT || second === INSTANT) return sequence(first, second);
    const known = this.#current.sequences.get(first) ?? new Map<OutcomeTimes, OutcomeTimes>();
    let outcome = known.get(second);
    if (outcome !== undefined) return outcome;
    outcome = this.#previous.sequences.get(first)?.get(second) ?? sequence(first, second);
    this.#current.sequences.set(first, known.set(second, outcome));
    return outcome;
  }

  oneOf(all: readonly WeightedOutcome[]): OutcomeTimes {
    const parts = all.filter((part) => part[0] > 0);
    const first = parts[0]?.[1] ?? INSTANT;
    if (parts.every((part) => part[1] === first)) return first;
    const isSame = (one: Mixture): boolean =>
      everyPair(one.parts, parts, (a, b) => a[0] === b[0] && a[1] === b[1]);
    const known = this.#current.mixtures.get(first) ?? [];
    let mixture = known.find(isSame);
    if (mixture !== undefined) return mixture.outcome;
    mixture = this.#previous.mixtures.get(first)?.find(isSame) ?? { parts, outcome: oneOf(parts) };
    known.push(mixture);
    this.#current.mixtures.set(first, known);
    return mixture.outcome;
  }
}
