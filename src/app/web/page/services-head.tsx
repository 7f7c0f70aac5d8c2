/** The columns that the page shows of a table of services, and their headers. */
import {
  type ColumnName,
  isObjectiveColumn,
  OBJECTIVE_COLUMNS,
} from "../../../scenario/init/table/columns.ts";
import { COLUMN_ORDER, COLUMN_WORDS, OFFERED_COLUMNS, ownHeader } from "../services/headers.ts";
import type { Sheet } from "../services/sheet.ts";

export interface ShownColumn {
  /** It stays the same when the column is added to the file. */
  readonly key: string;
  readonly column: ColumnName;
  /** It is -1 until the user enters a value. */
  readonly index: number;
}

export function shownColumns({ columns }: Sheet): ShownColumn[] {
  return COLUMN_ORDER.flatMap((column) => {
    const indexes = [...columns.keys()].filter((index) => columns[index] === column);
    const shown = indexes.length === 0 && OFFERED_COLUMNS.includes(column) ? [-1] : indexes;
    return shown.map((index, count) => ({ key: `${column}-${count}`, column, index }));
  });
}

const HINTS: Readonly<Partial<Record<ColumnName, string>>> = {
  cpu: "per pod",
  memory: "per pod",
  runsIn: "centres or sites",
  calls: "services it needs",
  profile: "if it holds data",
  localRto: "downtime",
  rto: "downtime",
  localRpo: "data loss",
  rpo: "data loss",
};

export function ServicesHead({
  sheet,
  columns,
}: {
  readonly sheet: Sheet;
  readonly columns: readonly ShownColumn[];
}) {
  const countOf = (...names: ColumnName[]): number =>
    columns.filter(({ column }) => names.includes(column)).length;
  return (
    <thead>
      <tr class="table-editor-groups">
        <td colSpan={columns.length - countOf(...OBJECTIVE_COLUMNS)} />
        <th colSpan={countOf("localRto", "localRpo")}>
          <span>If a node or a centre fails</span>
        </th>
        <th colSpan={countOf("rto", "rpo")}>
          <span>If a whole site is lost</span>
        </th>
        <td />
      </tr>
      <tr>
        {columns.map(({ key, column, index }) => {
          const { label, header = label } = COLUMN_WORDS[column];
          const title = isObjectiveColumn(column) ? column.slice(-3).toUpperCase() : label;
          const [own, now = ""] = [ownHeader(sheet, index), sheet.header.cells[index]];
          const isObvious = (text: string): boolean =>
            ["", label, header, title].some((known) => known.toLowerCase() === text.toLowerCase());
          // A header that has been given a unit says more than the user's own.
          const source = [now, own].find(
            (text) => !isObvious(text) && (text !== "Technology" || text === own),
          );
          return (
            <th key={key} scope="col" data-column={column}>
              {title}
              <small>{HINTS[column]}</small>
              {source !== undefined && <small class="table-editor-source">“{source}”</small>}
            </th>
          );
        })}
        <td />
      </tr>
    </thead>
  );
}
