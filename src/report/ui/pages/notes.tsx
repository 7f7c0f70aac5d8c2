/** The parts that the reports of comparisons, studies and plans share besides their charts. */
import "./notes.css";
import type { ComponentChildren } from "preact";
import { useContext } from "preact/hooks";
import type { TextTable } from "../../../base/text-table.ts";
import { capitalised } from "../../../base/words.ts";
import type { Note } from "../../data/report.ts";
import { HealthIcon } from "../common/badge.tsx";
import { CodeBlock } from "../common/code.tsx";
import { Button } from "../common/controls.tsx";
import { Card, IsEmbedded } from "../common/page.tsx";
import { DataTable } from "../common/table.tsx";

export function NotesCard({ title, notes }: { readonly title: string; readonly notes: readonly Note[] }) {
  const isEmbedded = useContext(IsEmbedded);
  // The web page shows its own command, which includes the user's changes.
  const shown = notes.filter(({ command }) => !isEmbedded || command === undefined);
  if (shown.length === 0) return null;
  return (
    <Card title={title}>
      <Notes notes={shown} />
    </Card>
  );
}

export function RisksCard({ risks }: { readonly risks: readonly Note[] }) {
  return <NotesCard title="Placements that miss an objective" notes={risks} />;
}

export function Notes({ notes }: { readonly notes: readonly Note[] }) {
  return (
    <ul class="notes">
      {notes.map(({ text, health, command, table }, index) => (
        <li key={index}>
          {text && (
            <p>
              {health && <HealthIcon health={health} />}
              <span>{text}</span>
            </p>
          )}
          {table && <NoteTable {...table} />}
          {command && <CodeBlock text={command} />}
        </li>
      ))}
    </ul>
  );
}

function NoteTable({ header, rows, labelColumns = 1, endsWithText }: TextTable) {
  const columns = header.map((title, index) => ({
    // The terminal's headers are in capitals.
    title: /^[A-Z /]+$/.test(title)
      ? capitalised(title.toLowerCase().replace("cpu", "CPU"))
      : title.replace(/(?<=\d[dhm]?) (?=[\d%])/g, "\u00a0"),
    numeric: index >= labelColumns && !(endsWithText && index === header.length - 1),
    cell: (row: readonly string[]) => row[index],
  }));
  return <DataTable label={header.join(", ")} columns={columns} rows={rows} />;
}

export function SectionTitle({ children }: { readonly children: ComponentChildren }) {
  return <h2 class="section-title">{children}</h2>;
}

export function PrintButton() {
  return <Button onClick={() => print()}>Print</Button>;
}

/** Scrolls to what follows the first screen. */
export function DetailsButton() {
  return (
    <Button data-wide-only onClick={() => document.querySelector(".screen ~ :not(:empty)")?.scrollIntoView()}>
      Details ↓
    </Button>
  );
}
