/** Shows what each of the user's columns is read as, and lets them change it. */
import { useRef, useState } from "preact/hooks";
import { listText } from "../../../base/words.ts";
import { Button, Select } from "../../../report/ui/common/controls.tsx";
import { type ColumnName, REQUIRED_COLUMNS } from "../../../scenario/init/table/columns.ts";
import { COLUMN_ORDER, COLUMN_WORDS, ownHeader, withColumn, withMeaning } from "../services/headers.ts";
import type { Sheet } from "../services/sheet.ts";

interface ColumnsProps {
  readonly sheet: Sheet;
  /** Set if a problem of the table has to be settled here. */
  readonly isNeeded: boolean;
  readonly onEdit: (change: (sheet: Sheet) => Sheet) => void;
}

const MEANINGS: readonly { readonly value: ColumnName | ""; readonly label: string }[] = [
  { value: "", label: "Not used" },
  ...COLUMN_ORDER.map((value) => ({ value, label: COLUMN_WORDS[value].label })),
];
const SAMPLES_MAX = 3;

export function missingColumnsOf({ columns }: Sheet): ColumnName[] {
  return COLUMN_ORDER.filter((name) => REQUIRED_COLUMNS.includes(name) && !columns.includes(name));
}

export function ServicesColumns({ sheet, isNeeded, onEdit }: ColumnsProps) {
  // It stays open after the last problem is settled, because the focus is in it.
  const [isOpen, setOpen] = useState(false);
  // The arrow keys pass through meanings that other columns have, and those columns must get them back.
  const beforeFocus = useRef<Sheet | undefined>(undefined);
  const missing = missingColumnsOf(sheet);
  const columns = sheet.columns
    .map((column, index) => ({
      column,
      index,
      header: ownHeader(sheet, index) || `Column ${index + 1}`,
      samples: [...new Set(sheet.rows.map(({ cells }) => cells[index]).filter(Boolean))].slice(
        0,
        SAMPLES_MAX,
      ),
    }))
    .filter(({ index, samples }) => samples.length > 0 || sheet.header.cells[index] !== "");
  const unused = columns.filter(({ column }) => column === "").map(({ header }) => `"${header}"`);
  return (
    <details
      class="details table-editor-columns"
      open={isOpen || isNeeded}
      onToggle={({ currentTarget }) => setOpen(currentTarget.open)}
    >
      <summary>
        Columns
        <span class="muted">
          {unused.length === 0
            ? ": all are used"
            : `: ${listText(unused, 6)} ${unused.length === 1 ? "is" : "are"} not used`}
        </span>
      </summary>
      <ul>
        {columns.map(({ column, index, header, samples }) => (
          <li
            key={index}
            data-used={column !== ""}
            onFocusIn={() => {
              beforeFocus.current = sheet;
            }}
            onFocusOut={() => {
              beforeFocus.current = undefined;
            }}
          >
            <strong>{header}</strong>
            <span class="muted">{samples.join(" · ") || "empty"}</span>
            <Select
              label={`Read ${header} as`}
              hideLabel
              value={column}
              options={MEANINGS}
              onChange={(meaning) => onEdit((old) => withMeaning(beforeFocus.current ?? old, index, meaning))}
            />
          </li>
        ))}
      </ul>
      <div class="table-editor-buttons">
        {missing.length > 0 && (
          <span>
            Still missing:{" "}
            {listText(
              missing.map((name) => COLUMN_WORDS[name].label),
              4,
            )}
            .
          </span>
        )}
        {missing.map((name) => (
          <Button key={name} onClick={() => onEdit((old) => withColumn(old, name))}>
            Add an empty column "{COLUMN_WORDS[name].label}"
          </Button>
        ))}
      </div>
    </details>
  );
}
