/** One row of a table of services. Each of its notes has a line below it, which begins or ends at the note's cell. */
import { useId, useMemo, useRef } from "preact/hooks";
import type { ColumnName } from "../../../scenario/init/table/columns.ts";
import type { ServicesEditor } from "../services/editor.ts";
import { COLUMN_WORDS } from "../services/headers.ts";
import type { Product, RowNote, RowReview, ServiceReview } from "../services/messages.ts";
import { isBlankRow, type SheetRow, withFittedRow, withoutRows } from "../services/sheet.ts";
import type { ShownColumn } from "./services-head.tsx";
import { NoteLine } from "./services-note.tsx";

interface RowProps {
  readonly editor: ServicesEditor;
  readonly path: string;
  readonly row: SheetRow;
  readonly number: number;
  readonly columns: readonly ShownColumn[];
  readonly review: RowReview | undefined;
  readonly products: readonly Product[];
  /** While the user fills in a new row, its empty cells are no errors yet. */
  readonly isBeingTyped: boolean;
  /** It is called when the row gets the focus, with whether it is still blank. */
  readonly onEnter: (isBlank: boolean) => void;
}

const EXAMPLES: readonly Readonly<Partial<Record<ColumnName, string>>>[] = [
  { name: "e.g. web", replicas: "3", cpu: "500m", memory: "1Gi", calls: "orders" },
  { name: "e.g. orders", replicas: "2-6", cpu: "1", memory: "2Gi", calls: "postgres" },
  { name: "e.g. postgres", replicas: "3", cpu: "4", memory: "16Gi" },
];

/** A row is drawn again only if something of its own has changed, so that typing in a long table stays fast. */
export function ServicesRow(props: RowProps) {
  const { row, review, columns, number, isBeingTyped } = props;
  const id = useId();
  const latest = useRef(props);
  latest.current = props;
  const shown = JSON.stringify([review && { ...review, line: 0 }, columns, isBeingTyped]);
  return useMemo(
    () => <Row {...props} id={id} onEnter={(isBlank) => latest.current.onEnter(isBlank)} />,
    [row, shown, number, props.editor],
  );
}

function Row(props: RowProps & { readonly id: string }) {
  const { editor, path, row, number, columns, products, isBeingTyped, onEnter, id } = props;
  const isBlank = isBlankRow(row);
  const review = isBlank ? undefined : props.review;
  const textOf = (name: ColumnName | undefined): string =>
    row.cells[columns.find(({ column }) => column === name)?.index ?? -1] ?? "";
  const isPremature = ({ column }: RowNote): boolean =>
    isBeingTyped && column !== "profile" && textOf(column) === "";
  const notes = (review?.notes ?? [])
    .filter((note) => !isPremature(note))
    .map((note, index) => ({
      ...note,
      id: `${id}-${index}`,
      at: Math.max(
        0,
        columns.findIndex(({ column }) => column === note.column),
      ),
    }))
    .sort((a, b) => a.at - b.at);
  const name = textOf("name").trim() || `row ${number}`;
  const set = ({ column, index }: ShownColumn, text: string): void =>
    editor.setCell({ path, id: row.id, column, index }, text);
  const remove = ({ currentTarget }: Event): void => {
    const body = (currentTarget as HTMLElement).closest("tbody");
    const neighbour = body?.nextElementSibling ?? body?.previousElementSibling;
    neighbour?.querySelector<HTMLElement>(".table-editor-remove")?.focus();
    editor.edit(path, (sheet) => withoutRows(sheet, [row.id]), isBlank ? undefined : name);
  };
  return (
    <tbody data-use={isBeingTyped ? undefined : review?.use} onFocusIn={() => onEnter(isBlank)}>
      <tr>
        {columns.map((shown, at) => {
          const { key, column, index } = shown;
          const cellNotes = notes.filter((note) => note.at === at);
          const reading = review?.service?.readings[column];
          const described = [...cellNotes.map((note) => note.id), ...(reading ? [`${id}-${key}`] : [])];
          const field = {
            "aria-label": `${COLUMN_WORDS[column].label} of ${name}`,
            "aria-invalid": cellNotes.some(({ severity }) => severity === "error"),
            "aria-describedby": described.join(" ") || undefined,
            "data-warned": cellNotes.some(({ severity }) => severity === "warning"),
          };
          const text = row.cells[index] ?? "";
          const example =
            isBlank || isBeingTyped ? EXAMPLES[(number - 1) % EXAMPLES.length]?.[column] : undefined;
          const typed = {
            ...field,
            value: text.replaceAll("\n", column === "calls" ? ", " : " "),
            placeholder: column === "calls" && !isBlank ? undefined : example,
            autocomplete: "off",
            autocapitalize: "off",
            spellcheck: false,
            onInput: ({ currentTarget }: { currentTarget: { value: string } }) =>
              set(shown, currentTarget.value),
          } as const;
          return (
            <td key={key} data-column={column}>
              {column === "profile" ? (
                <ProductSelect
                  field={field}
                  text={text}
                  service={review?.service}
                  products={products}
                  onChange={(profile) => set(shown, profile)}
                />
              ) : column === "calls" ? (
                <textarea rows={1} {...typed} />
              ) : (
                <input {...typed} />
              )}
              {reading && (
                <small id={`${id}-${key}`} translate={false}>
                  {column === "profile"
                    ? `from “${reading}”`
                    : /^\d/.test(reading) || column === "name"
                      ? `= ${reading}`
                      : reading}
                </small>
              )}
            </td>
          );
        })}
        <td>
          <button
            type="button"
            class="table-editor-remove"
            aria-label={`Remove ${name}`}
            title="Remove"
            onClick={remove}
          >
            ×
          </button>
        </td>
      </tr>
      {notes.map((note) => {
        const shown = columns[note.at];
        const isAtEnd = note.at > columns.length / 2;
        const service = note.column === "profile" && review?.service?.isGuess ? review.service : undefined;
        const confirm = ({ currentTarget }: Event): void => {
          (currentTarget as HTMLElement).closest("tbody")?.querySelector("select")?.focus();
          if (shown !== undefined && service !== undefined) set(shown, service.product);
        };
        return (
          <tr key={note.id} class="table-editor-notes">
            {!isAtEnd && note.at > 0 && <td colSpan={note.at} />}
            <td colSpan={isAtEnd ? note.at + 1 : columns.length + 1 - note.at} data-end={isAtEnd}>
              <NoteLine
                id={note.id}
                severity={note.severity}
                text={note.text}
                label={note.column && note.column !== "profile" ? COLUMN_WORDS[note.column].label : undefined}
                isSilent
              >
                {service !== undefined && (
                  <button type="button" class="table-editor-link" onClick={confirm}>
                    {service.product === "stateless" ? "Confirm that it holds no data" : "Confirm"}
                    <span class="visually-hidden"> ({name})</span>
                  </button>
                )}
                {review?.use === "malformed" && (
                  <button
                    type="button"
                    class="table-editor-link"
                    onClick={() => editor.edit(path, (sheet) => withFittedRow(sheet, row.id))}
                  >
                    Use it as shown
                  </button>
                )}
              </NoteLine>
            </td>
          </tr>
        );
      })}
    </tbody>
  );
}

interface ProductProps {
  readonly field: object;
  readonly text: string;
  readonly service: ServiceReview | undefined;
  readonly products: readonly Product[];
  readonly onChange: (profile: string) => void;
}

/** A guess has an option of its own, so that choosing the same product confirms it. */
function ProductSelect({ field, text, service, products, onChange }: ProductProps) {
  const read = products.find(({ profile }) => profile === service?.product);
  // The review of a product that the user has just chosen is still on its way.
  const chosen = products.find(({ profile }) => profile === text);
  const isReviewed = service?.productText === text.trim();
  const value = (isReviewed ? (service.isGuess ? undefined : read) : chosen)?.profile ?? "";
  return (
    <select {...field} value={value} onChange={({ currentTarget }) => onChange(currentTarget.value)}>
      {value === "" && (
        <option value="" disabled hidden>
          {read === undefined ? text : `${read.label}?`}
        </option>
      )}
      {products.map(({ profile, label }) => (
        <option key={profile} value={profile}>
          {label}
        </option>
      ))}
    </select>
  );
}
