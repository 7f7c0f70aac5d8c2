/** One field of the form for the values. */
import { useId } from "preact/hooks";
import { capitalised } from "../../../base/words.ts";
import { choiceText, isInvented, textOf, unitText } from "../values/entries.ts";
import type { ValueField } from "../values/fields.ts";
import type { ValueEntries } from "../values/messages.ts";

export interface FormState {
  readonly entries: ValueEntries;
  readonly currency: string;
  readonly errorOf: (field: ValueField) => string | undefined;
  /** `typedIn` is the identifier of the field that has changed. */
  readonly onEntries: (entries: ValueEntries, typedIn?: string) => void;
  readonly onLeave: () => void;
}

/** A field in a table has its label and its help in the heading of its column. */
export function Field({ field, state }: { readonly field: ValueField; readonly state: FormState }) {
  const { label, subject, owner, unit, help, table, isOptional } = field;
  const { entries, currency } = state;
  const id = useId();
  const text = textOf(field, entries);
  const error = state.errorOf(field);
  const isPlaceholder = isInvented(field, entries);
  const control = {
    id,
    name: field.id,
    value: text,
    "aria-label": table === "" ? undefined : [label, subject, owner].filter(Boolean).join(", "),
    "aria-invalid": error !== undefined,
    "aria-describedby": `${id}-unit ${id}-notes`,
    onInput: (event: Event) =>
      state.onEntries({ ...entries, [field.id]: (event.currentTarget as HTMLInputElement).value }, field.id),
    onBlur: state.onLeave,
  };
  return (
    <div class="values-field" data-placeholder={isPlaceholder} data-field={field.id}>
      {table === "" ? (
        <label for={id}>{owner ? `${label}: ${owner}` : label}</label>
      ) : (
        owner && <small>{owner}</small>
      )}
      <div class="values-control">
        {typeof unit === "string" ? (
          <input
            {...control}
            placeholder={isOptional && unit !== "text" ? "none" : undefined}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
          />
        ) : (
          <select {...control}>
            {[...new Set([...unit, field.text])].map((choice) => (
              <option key={choice} value={choice} translate={false}>
                {choiceText(choice)}
              </option>
            ))}
          </select>
        )}
        <span id={`${id}-unit`}>{unitText(field, text, currency)}</span>
      </div>
      <div id={`${id}-notes`}>
        <small class={table === "" ? "muted" : "visually-hidden"}>{capitalised(help)}</small>
        {isPlaceholder && <span class="visually-hidden">Placeholder</span>}
        {error !== undefined && (
          <small class="values-error" role="alert" translate={false}>
            {capitalised(error)}.
          </small>
        )}
      </div>
    </div>
  );
}
