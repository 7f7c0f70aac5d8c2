/** One table of services, with its problems above it. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { countText } from "../../../base/words.ts";
import { Button } from "../../../report/ui/common/controls.tsx";
import { type ColumnName, isObjectiveColumn } from "../../../scenario/init/table/columns.ts";
import type { ServicesEditor } from "../services/editor.ts";
import { COLUMN_ORDER, COLUMN_WORDS, missingUnits, withColumn, withUnit } from "../services/headers.ts";
import type { Product } from "../services/messages.ts";
import { isBlankRow, type Sheet, type SheetRow, withCell, withoutRows, withRows } from "../services/sheet.ts";
import { missingColumnsOf, ServicesColumns } from "./services-columns.tsx";
import { ServicesHead, shownColumns } from "./services-head.tsx";
import { NoteLine } from "./services-note.tsx";
import { ServicesRow } from "./services-row.tsx";

interface SheetProps {
  readonly editor: ServicesEditor;
  readonly sheet: Sheet;
}

interface TableProps extends SheetProps {
  readonly products: readonly Product[];
  /** How often the user has tried to continue with errors. */
  readonly refusals: number;
}

export function ServicesTable(props: TableProps) {
  const { editor, sheet } = props;
  const { path, opened } = sheet;
  const { notes = [], environments = [] } = editor.reviewOf(path) ?? {};
  const isComplete = missingColumnsOf(sheet).length === 0;
  const isRepeated = (column: string, index: number): boolean =>
    column !== "" && !isObjectiveColumn(column) && sheet.columns.indexOf(column as ColumnName) < index;
  const canRemove =
    editor.sheets.length > 1 || editor.files().some((file) => file.path !== path) || !isComplete;
  return (
    <section class="table-editor-table" aria-label={path}>
      {canRemove && (
        <div class="table-editor-buttons">
          <h2>{path}</h2>
          <Button onClick={() => editor.removeTable(path)}>Remove this table</Button>
        </div>
      )}
      {notes.map((note) => (
        <NoteLine key={note.text} {...note} />
      ))}
      {environments.length > 0 && <Environments {...props} environments={environments} />}
      <MissingUnits {...props} />
      {opened !== undefined && sheet.columns.length > 0 && (
        <ServicesColumns
          sheet={sheet}
          isNeeded={!isComplete || sheet.columns.some(isRepeated)}
          onEdit={(change) => editor.edit(path, change)}
        />
      )}
      {isComplete && <Grid {...props} />}
    </section>
  );
}

/** `init` gets only the file, so choosing an environment removes the rows of the others. */
function Environments({
  editor,
  sheet,
  environments,
}: SheetProps & { readonly environments: readonly string[] }) {
  const keep = (name: string): void => {
    const reviews = [...(editor.rowReviews.get(sheet.path) ?? [])];
    const others = reviews.filter(
      ([, row]) => row.environments.length > 0 && !row.environments.includes(name),
    );
    const index = sheet.columns.indexOf("environment");
    const shared = reviews.filter(
      ([, row]) => row.environments.length > 1 && row.environments.includes(name),
    );
    editor.edit(
      sheet.path,
      (old) =>
        shared.reduce(
          (changed, [id]) => withCell(changed, id, index, name),
          withoutRows(
            old,
            others.map(([id]) => id),
          ),
        ),
      `${countText(others.length, "row")} of other environments`,
    );
  };
  return (
    <div class="table-editor-buttons">
      {environments.map((name) => (
        <Button key={name} onClick={() => keep(name)}>
          Keep only "{name}"
        </Button>
      ))}
    </div>
  );
}

/** A unit in the header settles all bare numbers of a column at once. A single one may be a cell that is being typed. */
function MissingUnits({ editor, sheet }: SheetProps) {
  const reviews = editor.rowReviews.get(sheet.path);
  const isUnclear = (row: SheetRow, column: ColumnName, index: number): boolean =>
    /^[\d.,]+$/.test(row.cells[index] ?? "") &&
    reviews?.get(row.id)?.notes.some((note) => note.column === column) === true;
  return sheet.columns.map((column, index) => {
    const units = missingUnits(sheet, index);
    if (
      column === "" ||
      units.length === 0 ||
      sheet.rows.filter((row) => isUnclear(row, column, index)).length < 2
    )
      return null;
    return (
      <div key={index} class="table-editor-buttons">
        <span>The numbers under "{sheet.header.cells[index]}" have no unit. They are in</span>
        {units.map((unit) => (
          <Button key={unit} onClick={() => editor.edit(sheet.path, (old) => withUnit(old, index, unit))}>
            {unit}
          </Button>
        ))}
      </div>
    );
  });
}

/** A browser lays out more rows than this too slowly for typing. */
const ROWS_MAX = 500;
/** A longer table scrolls below its header. */
const LONG_ROWS = 20;
/** The others are part of every table, or are only a way in which a file can state the replicas or choose the rows. */
const OPTIONAL: readonly ColumnName[] = [
  "namespace",
  "runsIn",
  "maxReplicas",
  "target",
  "busy",
  "startup",
  "pool",
  "growth",
];

function Grid({ editor, sheet, products, refusals }: TableProps) {
  const { path } = sheet;
  const reviews = editor.rowReviews.get(path);
  const table = useRef<HTMLTableElement>(null);
  const [showsAll, setShowsAll] = useState(false);
  const [offersColumns, setOffersColumns] = useState(false);
  // The blank row that the user has begun to fill in, since the last attempt to continue.
  const [active, setActive] = useState({ id: -1, refusals });
  const [wanted, setWanted] = useState<{ readonly selector: string }>();
  useLayoutEffect(() => {
    if (wanted !== undefined) table.current?.querySelector<HTMLElement>(wanted.selector)?.focus();
  }, [wanted]);
  const columns = shownColumns(sheet);
  const filled = sheet.rows.filter((row) => row.lines === undefined || !isBlankRow(row));
  // Rows that the user has touched stay in sight, and so do those with an error.
  const isPinned = ({ id, lines }: SheetRow): boolean =>
    lines === undefined || reviews?.get(id)?.notes.some(({ severity }) => severity === "error") === true;
  const rows = filled.filter(
    (row, index) =>
      showsAll || isPinned(row) || (index < ROWS_MAX && reviews?.get(row.id)?.use !== "otherEnvironment"),
  );
  const addRow = (): void => {
    editor.edit(path, (old) => withRows(old, 1));
    setWanted({ selector: "tbody:last-of-type input" });
  };
  const addColumn = (name: ColumnName): void => {
    editor.edit(path, (old) => withColumn(old, name));
    setOffersColumns(false);
    setWanted({ selector: `td[data-column="${name}"] input` });
  };
  const paste = (event: ClipboardEvent): void => {
    const text = event.clipboardData?.getData("text/plain") ?? "";
    if (!sheet.rows.every(isBlankRow) || !/\t|[,;|].*\n./s.test(text.trim())) return;
    event.preventDefault();
    editor.replaceTable(path, text);
  };
  const addable = COLUMN_ORDER.filter((name) => OPTIONAL.includes(name) && !sheet.columns.includes(name));
  return (
    <>
      <div class="table-editor-grid" data-long={rows.length > LONG_ROWS}>
        <table ref={table} onKeyDown={moveOnEnter} onPaste={paste}>
          <ServicesHead sheet={sheet} columns={columns} />
          {rows.map((row, index) => (
            <ServicesRow
              key={row.id}
              editor={editor}
              path={path}
              row={row}
              number={index + 1}
              columns={columns}
              review={reviews?.get(row.id)}
              products={products}
              isBeingTyped={active.id === row.id && active.refusals === refusals}
              onEnter={(isBlank) => {
                if (isBlank) setActive({ id: row.id, refusals });
                else if (active.id !== row.id && active.id >= 0) setActive({ id: -1, refusals });
              }}
            />
          ))}
        </table>
      </div>
      <div class="table-editor-buttons">
        <Button onClick={addRow}>Add a service</Button>
        {addable.length > 0 && (
          <Button aria-expanded={offersColumns} onClick={() => setOffersColumns(!offersColumns)}>
            Add a column
          </Button>
        )}
        {offersColumns &&
          addable.map((name) => (
            <button key={name} type="button" class="table-editor-link" onClick={() => addColumn(name)}>
              {COLUMN_WORDS[name].label}
            </button>
          ))}
        {rows.length < filled.length && (
          <Button onClick={() => setShowsAll(true)}>
            Show {countText(filled.length - rows.length, "more row")}
          </Button>
        )}
        <span class="muted table-editor-hint">
          RTO and RPO are the most that you accept, such as "15 min". If empty, those of step 3 apply, and a
          service that others call is judged through its callers.
        </span>
      </div>
    </>
  );
}

/** As in a spreadsheet, Enter moves down a column. It would otherwise submit the form. */
function moveOnEnter(event: KeyboardEvent): void {
  const { target, key, shiftKey, isComposing } = event;
  if (
    key !== "Enter" ||
    isComposing ||
    !(target instanceof HTMLElement) ||
    !target.matches("input, textarea")
  )
    return;
  event.preventDefault();
  const body = target.closest("tbody");
  const next = shiftKey ? body?.previousElementSibling : body?.nextElementSibling;
  const index = target.closest("td")?.cellIndex ?? 0;
  next?.querySelector("tr")?.cells[index]?.querySelector<HTMLElement>("input, textarea")?.focus();
}
