/**
 * A map whose keys are small consecutive ids from 0, backed by an array. With a million ids, a Map needs
 * three times as much memory and copies all of it whenever it doubles in size.
 */
export class IdMap<T extends NonNullable<unknown>> {
  readonly #values: (T | undefined)[] = [];

  get(id: number): T | undefined {
    return id < this.#values.length ? this.#values[id] : undefined;
  }

  has(id: number): boolean {
    return this.get(id) !== undefined;
  }

  set(id: number, value: T): void {
    const values = this.#values;
    // Fill the gap, because V8 is slower on arrays with holes.
    while (values.length < id) values.push(undefined);
    values[id] = value;
  }

  delete(id: number): void {
    if (id < this.#values.length) this.#values[id] = undefined;
  }
}
