import type { Model } from "../../cluster/model/model.ts";

/** Holds what the runs of one round share. Rounds start in order, so only the latest one of a model is kept. */
export class PerRound<Value> {
  readonly #latest = new WeakMap<Model, { readonly round: number; readonly values: Map<string, Value> }>();

  get(model: Model, round: number, key: string, compute: () => Value): Value {
    const latest = this.#latest.get(model);
    const values = latest?.round === round ? latest.values : new Map<string, Value>();
    this.#latest.set(model, { round, values });
    return values.getOrInsertComputed(key, compute);
  }
}
