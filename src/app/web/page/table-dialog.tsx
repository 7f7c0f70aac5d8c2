/** Shows a table that can be read in several ways, and lets the user choose its encoding or its sheet. */
import "./table-dialog.css";
import { useState } from "preact/hooks";
import { present } from "../../../base/assert.ts";
import { capitalised } from "../../../base/words.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { Button, Select } from "../../../report/ui/common/controls.tsx";
import type { TableReadings } from "../messages.ts";
import { Dialog } from "./dialog.tsx";

interface TableDialogProps {
  readonly files: readonly TextFile[];
  readonly tables: readonly TableReadings[];
  /** Receives all files, with the tables as CSV. */
  readonly onChosen: (files: readonly TextFile[]) => void;
  readonly onClose: () => void;
}

export function TableDialog({ files, tables, onChosen, onClose }: TableDialogProps) {
  const [chosen, setChosen] = useState<Choices>(new Map());
  const hasErrors = tables.some((table) => readingOf(table, chosen).errors.length > 0);
  return (
    <Dialog title="How should this table be read?" isWide onClose={onClose}>
      {tables
        .filter(({ needsChoice }) => needsChoice)
        .map((table) => {
          const { path, subject, readings } = table;
          const { text, errors, warnings } = readingOf(table, chosen);
          return (
            <section key={path} class="table-choice">
              <h3>{path}</h3>
              {subject === "Encoding" && (
                <p>This file is not in UTF-8. Choose the encoding in which the preview reads correctly.</p>
              )}
              {readings.length > 1 && (
                <Select
                  label={subject}
                  value={chosen.get(path) ?? 0}
                  options={readings.map(({ label }, value) => ({ value, label }))}
                  onChange={(index) => setChosen(new Map(chosen).set(path, index))}
                />
              )}
              {[...errors, ...warnings].map((message) => (
                <p key={message} role="alert">
                  {capitalised(message)}.
                </p>
              ))}
              {text !== "" && <pre>{previewOf(text, subject)}</pre>}
            </section>
          );
        })}
      <div class="row">
        <Button primary disabled={hasErrors} onClick={() => onChosen(withReadings(files, tables, chosen))}>
          Read it like this
        </Button>
      </div>
    </Dialog>
  );
}

/** The index of the chosen reading, by path. The default is the first. */
type Choices = ReadonlyMap<string, number>;

export function withReadings(
  files: readonly TextFile[],
  tables: readonly TableReadings[],
  chosen: Choices = new Map(),
): TextFile[] {
  return files.map((file) => {
    const table = tables.find(({ path }) => path === file.path);
    return table === undefined ? file : { path: file.path, text: readingOf(table, chosen).text };
  });
}

function readingOf({ path, readings }: TableReadings, chosen: Choices) {
  return present(readings[chosen.get(path) ?? 0], "a table has the reading that was chosen");
}

const PREVIEW_LINES = 10;

/** The lines that depend on the encoding can be anywhere in the file. */
function previewOf(text: string, subject: TableReadings["subject"]): string {
  const lines = text.split(/\r\n|\n|\r/).filter((line) => line !== "");
  const shown = lines.filter((line, index) => subject === "Sheet" || index === 0 || /\P{ASCII}/u.test(line));
  return shown.slice(0, PREVIEW_LINES).join("\n");
}
