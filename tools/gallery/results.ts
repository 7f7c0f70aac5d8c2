/** Reads the figures of the gallery from what a command has written. A figure that is missing or ambiguous is an error. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { assert, present } from "../../src/base/assert.ts";
import { listAt, textAt, valueAt } from "../../src/base/units/plain-data.ts";

export type Row = Readonly<Record<string, string>>;

export class Results {
  readonly #folder: string;
  /** What the command prints with `--json`. */
  readonly #json: unknown;

  constructor(folder: string, json: unknown) {
    this.#folder = folder;
    this.#json = json;
  }

  /** Returns the rows of a CSV file that have all the cells of `where`. There is at least one. */
  rows(file: string, where: Row = {}): Row[] {
    const all = parse<Row>(readFileSync(join(this.#folder, file)), { columns: true });
    const rows = all.filter((row) => Object.entries(where).every(([column, cell]) => row[column] === cell));
    assert(rows.length > 0, `${file} has a row with ${JSON.stringify(where)}`);
    return rows;
  }

  row(file: string, where: Row): Row {
    const [row, ...others] = this.rows(file, where);
    assert(row !== undefined && others.length === 0, `${file} has one row with ${JSON.stringify(where)}`);
    return row;
  }

  summary(metric: string, of: string, where: Row = {}): Row {
    return this.row("summary.csv", { metric, of, ...where });
  }

  /** The mean of a metric whose value is known in every run. */
  mean(metric: string, of: string, where: Row = {}): number {
    return numberIn(this.summary(metric, of, { ...where, censored: "0" }), "mean");
  }

  /** Whether every run ended before the metric had a value. */
  neverEnds(metric: string, of: string, where: Row = {}): boolean {
    return this.summary(metric, of, where).n === "0";
  }

  /** The worst RTO of a recovery that did not wait for the repair. */
  rtoSeconds(where: Row): number {
    const row = this.row("recovery.csv", where);
    assert(["automatic", "operator"].includes(row.rtoEndedBy ?? ""), `${JSON.stringify(where)} recovers`);
    return numberIn(row, "rtoSeconds");
  }

  rpoSeconds(where: Row): number {
    return numberIn(this.row("recovery.csv", where), "rpoSeconds");
  }

  /** The candidates by the command's main metric, best first. */
  ranking(metric: string): Ranked[] {
    const ranking = listAt(this.#json, "answer", "rankings").find(
      (item) => textAt(item, "metric") === metric,
    );
    return listAt(present(ranking, `the command ranks by ${metric}`), "rows").map((row) => ({
      name: textAt(row, "name"),
      mean: valueAt(row, ["mean"]) as number | null,
      isBehindBest: valueAt(row, ["isBehindBest"]) === true,
    }));
  }

  valueAt(...path: readonly (string | number)[]): unknown {
    return present(valueAt(this.#json, path), `the JSON has ${path.join(".")}`);
  }

  numberAt(...path: readonly (string | number)[]): number {
    const value = this.valueAt(...path);
    assert(typeof value === "number", `${path.join(".")} is a number`);
    return value;
  }
}

export interface Ranked {
  readonly name: string;
  /** Null if a run ended before the metric had a value. */
  readonly mean: number | null;
  /** Whether the runs suffice to show that it is worse than the first. */
  readonly isBehindBest: boolean;
}

export function numberIn(row: Row, column: string): number {
  const value = Number.parseFloat(row[column] ?? "");
  assert(Number.isFinite(value), `${column} is a number in ${JSON.stringify(row)}`);
  return value;
}

export function cellsOf(rows: readonly Row[], column: string): string[] {
  return rows.map((row) => present(row[column], `there is a column ${column}`));
}
