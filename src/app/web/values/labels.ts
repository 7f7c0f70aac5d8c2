/** The fields of the form that only label the results. A file need not have them, so an empty one is left out. */
import { mappingAt, valueAt, withValue } from "../../../base/units/plain-data.ts";
import type { ValueField } from "./fields.ts";
import { CURRENCY_FIELD, type ValueEntries } from "./messages.ts";

const LABELS = [
  {
    id: "displayName",
    label: "Name",
    help: "the title of the results and the dossier",
    parent: ["metadata"],
  },
  {
    id: CURRENCY_FIELD,
    label: "Currency",
    help: "such as EUR or $",
    parent: ["spec", "topology"],
  },
] as const;

/** `data` is the whole file. One that extends another has its currency from that. */
export function labelFields(data: unknown): ValueField[] {
  if (valueAt(data, ["spec", "extends"]) !== undefined) return [];
  return LABELS.filter(({ parent }) => valueAt(data, parent) !== undefined).map(({ parent, ...field }) => ({
    ...field,
    group: "Study",
    section: "Study",
    table: "",
    subject: "",
    owner: "",
    unit: "text",
    text: String(valueAt(data, [...parent, field.id]) ?? ""),
    isPlaceholder: false,
    isOptional: true,
    places: [],
  }));
}

export function withLabels(data: unknown, entries: ValueEntries): unknown {
  return LABELS.reduce((edited, { id, parent }) => {
    const typed = entries[id]?.trim();
    const text = id === CURRENCY_FIELD ? typed?.toUpperCase() : typed;
    if (text === undefined) return edited;
    const fields = mappingAt(valueAt(edited, parent));
    const { [id]: _, ...others } = fields;
    return withValue(edited, parent, text === "" ? others : { ...fields, [id]: text });
  }, data);
}
