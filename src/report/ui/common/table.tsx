import "./table.css";
import type { ComponentChildren, RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { blocksOf, isPhone } from "./column-blocks.ts";
import { Button } from "./controls.tsx";
import { useIsPrinting } from "./use-printing.ts";
import { useSize } from "./use-size.ts";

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

/** The first column names the rows, and is repeated if the others need several blocks. */
export function DataTable<Row>({ label, columns, rows, limit = 25 }: DataTableProps<Row>) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = useIsPrinting() || showsAll ? rows : rows.slice(0, limit);
  const [ref, starts] = useBlockStarts();
  return (
    <div ref={ref}>
      {blocksOf(columns.slice(1), starts).map((block, index) => (
        <Block
          key={index}
          label={index === 0 ? label : `${label}, continued`}
          columns={[...columns.slice(0, 1), ...block]}
          rows={shown}
        />
      ))}
      {shown.length < rows.length && (
        <p class="data-table-more muted">
          {shown.length} of {rows.length} rows <Button onClick={() => setShowsAll(true)}>Show all</Button>
        </p>
      )}
    </div>
  );
}

/** Only the browser knows the widths of the columns, so a block is divided after it has been laid out, and before it is painted. */
function useBlockStarts(): [ref: RefObject<HTMLDivElement | null>, starts: readonly number[]] {
  const [ref, { width }] = useSize();
  const [divided, setDivided] = useState({ width, starts: [] as readonly number[] });
  const starts = divided.width === width ? divided.starts : [];
  useLayoutEffect(() => {
    if (ref.current === null || width === 0 || isPhone()) return;
    for (const [index, block] of [...ref.current.querySelectorAll(".data-table")].entries()) {
      const headers = [...block.querySelectorAll("th")].slice(1);
      if (block.scrollWidth <= width + 1 || headers.length < 2) continue;
      const fitting = headers.slice(0, -1).filter((one) => one.offsetLeft + one.offsetWidth <= width).length;
      const start = (starts[index - 1] ?? 0) + Math.max(1, fitting);
      return setDivided({ width, starts: [...starts.slice(0, index), start] });
    }
  });
  return [ref, starts];
}

function Block<Row>({ label, columns, rows }: DataTableProps<Row>) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard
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
          {rows.map((row, index) => (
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
  );
}
