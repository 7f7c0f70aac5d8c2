/** What the form shows of its fields, given what the user has entered so far. */

import { CURRENCY } from "../../../kube/machines/currencies.ts";
import type { ValueField } from "./fields.ts";
import { CURRENCY_FIELD, type ValueEntries } from "./messages.ts";
import { PLAIN_NUMBER } from "./units.ts";

const CHOICES: Readonly<Record<string, string>> = {
  async: "asynchronous",
  semiSync: "synchronous, with a timeout",
  sync: "synchronous",
  true: "yes",
  false: "no",
};

export function textOf(field: ValueField, entries: ValueEntries): string {
  return entries[field.id] ?? field.text;
}

/** Names a field in a message. */
export function fieldName({ label, subject, owner }: ValueField): string {
  return [label, subject, owner].filter(Boolean).join(", ");
}

/** Leaves out each field that has the text of another. */
export function shownFields(fields: readonly ValueField[], entries: ValueEntries): ValueField[] {
  return fields.filter(
    ({ follows }) => !fields.some((one) => one.id === follows && textOf(one, entries).trim() !== ""),
  );
}

export function isInvented(field: ValueField, entries: ValueEntries): boolean {
  return field.isPlaceholder && entries[field.id] === undefined;
}

/** The placeholders that the user has not changed, and can therefore confirm. */
export function confirmable(fields: readonly ValueField[], entries: ValueEntries): ValueField[] {
  return fields.filter((field) => field.isPlaceholder && textOf(field, entries) === field.text);
}

export function withConfirmed(
  entries: ValueEntries,
  fields: readonly ValueField[],
  isConfirmed: boolean,
): ValueEntries {
  const toConfirm = confirmable(fields, entries);
  const others = Object.entries(entries).filter(([key]) => !toConfirm.some(({ id }) => id === key));
  return Object.fromEntries([...others, ...(isConfirmed ? toConfirm.map(({ id, text }) => [id, text]) : [])]);
}

/** It is "" while the field has no valid currency. */
export function currencyOf(fields: readonly ValueField[], entries: ValueEntries): string {
  const field = fields.find(({ id }) => id === CURRENCY_FIELD);
  const text = field ? textOf(field, entries).trim().toUpperCase() : "";
  return CURRENCY.test(text) ? text : "";
}

/** A text that brings its own unit, such as `2h`, gets none. */
export function unitText({ unit }: ValueField, text: string, currency: string): string {
  if (typeof unit !== "string" || unit === "text" || !(text === "" || PLAIN_NUMBER.test(text.trim())))
    return "";
  return unit === "per hour" && currency !== "" ? `${currency}/h` : unit;
}

export function choiceText(choice: string): string {
  return CHOICES[choice] ?? choice;
}

/** For example `DNS TTL: 45 seconds · One-way delay: 0.5 ms, 10 ms`. */
export function summaryOf(fields: readonly ValueField[], entries: ValueEntries, currency: string): string {
  const labels = [...new Set(fields.map(({ label }) => label))];
  const valueText = (field: ValueField): string => {
    const text = textOf(field, entries);
    if (typeof field.unit !== "string") return choiceText(text);
    return text === "" ? "none" : `${text} ${unitText(field, text, currency)}`.trim();
  };
  return labels
    .map(
      (label) =>
        `${label}: ${[...new Set(fields.filter((one) => one.label === label).map(valueText))].join(", ")}`,
    )
    .join(" · ");
}
