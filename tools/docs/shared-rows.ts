/**
 * Many commands have the same option, and many objects the same field. The first table that has such a row prints it,
 * and later tables name it and link to that table.
 */

export interface NamedRow {
  /** What a later table lists in its first column. */
  readonly name: string;
  readonly cells: readonly string[];
  /** The row is never replaced by a link. This suits what is required, which a reader must not overlook. */
  readonly isAlwaysPrinted: boolean;
}

/** A single row is printed again, which is less trouble for the reader than a link. */
const MIN_SHARED_ROWS = 2;

export class SharedRows<Table> {
  readonly #firstTables = new Map<string, Table>();

  /**
   * Returns the cells of a table. Its own rows come first. They are followed by one row from `linkRow` for each
   * earlier table that has some of its rows.
   */
  cellsOf(
    table: Table,
    rows: readonly NamedRow[],
    linkRow: (names: string, earlier: Table) => readonly string[],
  ): (readonly string[])[] {
    const groups = new Map<Table, NamedRow[]>();
    for (const row of rows.filter(({ isAlwaysPrinted }) => !isAlwaysPrinted)) {
      const key = JSON.stringify(row.cells);
      const earlier = this.#firstTables.get(key);
      if (earlier === undefined) this.#firstTables.set(key, table);
      else groups.set(earlier, [...(groups.get(earlier) ?? []), row]);
    }
    const linked = [...groups].filter(([, group]) => group.length >= MIN_SHARED_ROWS);
    return [
      ...rows.filter((row) => !linked.some(([, group]) => group.includes(row))).map(({ cells }) => cells),
      ...linked.map(([earlier, group]) => linkRow(group.map(({ name }) => name).join(", "), earlier)),
    ];
  }
}
