/** Time series on a fixed grid, with the time-weighted mean of each gauge in each interval. */
import { assert, fail } from "../assert.ts";
import type { Micros } from "../units/time.ts";
import type { SeriesTable } from "./replication.ts";

/**
 * Records one gauge per column, from time 0. When a gauge changes, its previous value is added to each
 * interval that it covered. No work is therefore needed when an interval ends.
 */
export class SeriesRecorder {
  readonly #intervalUs: Micros;
  readonly #columns: readonly string[];
  readonly #values: Float64Array;
  readonly #changedUs: Float64Array;
  /** The integrals (value × µs), by column and then by interval. */
  readonly #integrals: number[][];

  constructor(intervalUs: Micros, columns: readonly string[]) {
    assert(Number.isSafeInteger(intervalUs) && intervalUs > 0, "a series needs an interval of whole µs");
    assert(new Set(columns).size === columns.length, "the columns of a series have unique names");
    this.#intervalUs = intervalUs;
    this.#columns = columns;
    this.#values = new Float64Array(columns.length);
    this.#changedUs = new Float64Array(columns.length);
    this.#integrals = columns.map(() => []);
  }

  /** Replaces what has been recorded by a copy of `other`, if that has the same grid. */
  takeOver(other: SeriesRecorder): void {
    if (other.#intervalUs !== this.#intervalUs) return;
    this.#values.set(other.#values);
    this.#changedUs.set(other.#changedUs);
    for (const [column, integrals] of other.#integrals.entries()) this.#integrals[column] = [...integrals];
  }

  /** Sets the column's value from `atUs` on. The times of one column must not decrease. */
  set(column: number, atUs: Micros, value: number): void {
    if (!(column >= 0 && column < this.#values.length)) fail(`no column ${column} in the series`);
    this.#advance(column, atUs);
    this.#values[column] = value;
  }

  add(column: number, atUs: Micros, delta: number): void {
    this.set(column, atUs, (this.#values[column] as number) + delta);
  }

  /**
   * Returns the table up to `endUs`. The last interval may be shorter, and its mean covers only its actual
   * length.
   */
  table(endUs: Micros): SeriesTable {
    for (let column = 0; column < this.#columns.length; column++) this.#advance(column, endUs);
    const rows: number[][] = [];
    for (let start = 0; start < endUs; start += this.#intervalUs) {
      const length = Math.min(this.#intervalUs, endUs - start);
      rows.push(this.#integrals.map((integrals) => (integrals[rows.length] ?? 0) / length));
    }
    return { intervalUs: this.#intervalUs, columns: this.#columns, rows };
  }

  /** Adds the column's current value, up to `atUs`, to the intervals that it covered. */
  #advance(column: number, atUs: Micros): void {
    let from = this.#changedUs[column] as number;
    assert(atUs >= from, "a series cannot be changed in the past");
    const value = this.#values[column] as number;
    const integrals = this.#integrals[column] as number[];
    while (from < atUs) {
      const interval = Math.floor(from / this.#intervalUs);
      const to = Math.min(atUs, (interval + 1) * this.#intervalUs);
      while (integrals.length <= interval) integrals.push(0);
      integrals[interval] = (integrals[interval] as number) + value * (to - from);
      from = to;
    }
    this.#changedUs[column] = atUs;
  }
}
