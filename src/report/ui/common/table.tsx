import "./table.css";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Button } from "./controls.js";
import { useIsPrinting } from "./use-printing.js";

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** Aligns the column to the right and keeps each value on one line. */
  readonly numeric?: boolean;
}

interface DataTableProps<Row> {
  /** Names the table for screen readers. */
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  /** The number of rows that are shown until the reader asks for all, or prints the page. */
  readonly limit?: number;
}

export function DataTable<Row>({ label, columns, rows, limit = 25 }: DataTableProps<Row>) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = useIsPrinting() || showsAll ? rows : rows.slice(0, limit);
  return (
    <div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard */}
      <div class="data-table" tabIndex={0}>
        <table aria-label={label}>
          <thead>
            <tr>
              {columns.map(({ title, numeric }, column) => (
                <th key={column} scope="col" data-numeric={numeric}>
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map((row, index) => (
              <tr key={index}>
                {columns.map(({ cell, numeric }, column) => (
                  <td key={column} data-numeric={numeric}>
                    {cell(row)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {shown.length < rows.length && (
        <p class="data-table-more muted">
          {shown.length} of {rows.length} rows <Button onClick={() => setShowsAll(true)}>Show all</Button>
        </p>
      )}
    </div>
  );
}
