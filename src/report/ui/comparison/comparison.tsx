/** Draws a comparison of any kind: the verdict, what was simulated, the table of the candidates, and the reasons. */
import "./comparison.css";
import type { ComponentChildren } from "preact";
import { useContext } from "preact/hooks";
import { present } from "../../../base/assert.ts";
import { capitalised, countText } from "../../../base/words.ts";
import { markedNames, markedText, tableNotes } from "../../comparison/marks.ts";
import type {
  ComparisonCell,
  ComparisonColumn,
  ComparisonNote,
  ComparisonTable,
  ComparisonView,
} from "../../comparison/types.ts";
import { candidateTable } from "../../data/chart-tables.ts";
import type { VerdictData } from "../../data/report.ts";
import { CsvButton } from "../charts/frame.tsx";
import { Card, IsEmbedded } from "../common/page.tsx";
import { Prose } from "../common/prose.tsx";
import { type Column, DataTable } from "../common/table.tsx";
import { useIsPrinting } from "../common/use-printing.ts";
import { Notes } from "../pages/notes.tsx";
import { Verdict } from "../verdict/verdict.tsx";

interface ComparisonProps {
  /** From `pageVerdictOf`. */
  readonly verdict: VerdictData;
  readonly comparison: ComparisonView;
  /** They are placed below the verdict's sentences. */
  readonly children?: ComponentChildren;
}

export function Comparison({
  verdict,
  comparison: { simulated, table, reasons },
  children,
}: ComparisonProps) {
  const scope = simulated.map(({ text }) => text).join(" ");
  return (
    <div class="comparison">
      <Verdict {...verdict}>{children}</Verdict>
      <Card
        title={capitalised(table?.noun[1] ?? "results")}
        note={scope && <Prose text={scope} />}
        actions={table && <CandidateCsv table={table} />}
      >
        {table && <CandidateTable table={table} />}
        <Reasons notes={reasons.flat()} />
      </Card>
    </div>
  );
}

export function CandidateCsv({ table }: { readonly table: ComparisonTable }) {
  return <CsvButton title={table.noun[1]} table={candidateTable(table)} />;
}

export function CandidateTable({ table }: { readonly table: ComparisonTable }) {
  const { noun, heading = capitalised(noun[0]), parameters = [heading], rows, columns } = table;
  const names = parameters.map(
    (title, position): Column<number> => ({
      title,
      cell: (index) => {
        const row = present(rows[index], "the row is in the table");
        return (
          <span class="comparison-name" data-chosen={row.isChosen}>
            {markedNames(row)[position]}
          </span>
        );
      },
    }),
  );
  const figures = columns.map(
    (column): Column<number> => ({
      title: column.title,
      numeric: true,
      cell: (index) => (
        <Figure cell={present(column.cells[index], "a column has a cell for each row")} column={column} />
      ),
    }),
  );
  const hasFault = columns.some(({ cells }) => cells.some(({ isFault, isMiss }) => isFault && !isMiss));
  const notes = [
    ...tableNotes(table, columns),
    ...(hasFault ? [`A highlighted figure is the reason to avoid a ${noun[0]}.`] : []),
  ];
  return (
    <>
      <DataTable label={capitalised(noun[1])} columns={[...names, ...figures]} rows={[...rows.keys()]} />
      <p class="comparison-notes muted">
        <Prose text={notes.join(" ")} />
      </p>
    </>
  );
}

function Figure({ cell, column }: { readonly cell: ComparisonCell; readonly column: ComparisonColumn }) {
  return (
    <>
      <span
        class="comparison-figure"
        data-column={column.id}
        data-padded={!cell.isClear && column.cells.some(({ isClear }) => isClear)}
        data-health={cell.isMiss ? "down" : cell.isFault ? "degraded" : undefined}
      >
        {markedText(cell, column)}
      </span>
      {cell.below?.map((line) => (
        <div key={line.text} class="comparison-below">
          <Figure cell={line} column={column} />
        </div>
      ))}
    </>
  );
}

/** The notes that the terminal leaves to `--details` are folded. */
function Reasons({ notes }: { readonly notes: readonly ComparisonNote[] }) {
  const isPrinting = useIsPrinting();
  // The web page has no results folder in which a command could run.
  const isEmbedded = useContext(IsEmbedded);
  const shown = notes.filter(({ command }) => !isEmbedded || command === undefined);
  const folded = shown.filter(({ rank }) => rank === undefined && !isPrinting);
  if (shown.length === 0) return null;
  return (
    <div class="comparison-reasons">
      <Notes notes={shown.filter((note) => !folded.includes(note))} />
      {folded.length > 0 && (
        <details>
          <summary>{countText(folded.length, "more note")}</summary>
          <Notes notes={folded} />
        </details>
      )}
    </div>
  );
}
