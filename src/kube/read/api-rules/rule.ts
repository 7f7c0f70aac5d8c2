/** The type of a validation rule, and helpers that the rules share. */
import type { Field } from "../field.ts";

/**
 * A validation rule for one API type. It reports the errors in `field`, a value of that type. `object` is the
 * top-level object that contains the field.
 */
export type Rule = (field: Field, object: Field) => void;

/** Rules keyed by the type's name in fields.ts. */
export type Rules = Readonly<Record<string, Rule>>;

/**
 * Returns the field's string, or "" if it has none. A value of the wrong type is reported elsewhere
 * (check.ts).
 */
export const textOf = (field: Field): string => (typeof field.value === "string" ? field.value : "");

/** Returns the field's number, or `fallback` if the value is not a number. */
export const numberOf = (field: Field, fallback = 0): number =>
  typeof field.value === "number" ? field.value : fallback;

/** Returns the items of a list, or an empty array if the value is not a list. */
export const itemsOf = (field: Field): Field[] => (Array.isArray(field.value) ? field.list() : []);

/** Returns the keys of a mapping whose values are not null. */
export function presentKeys(field: Field): string[] {
  const { value } = field;
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [];
  return Object.keys(value).filter((key) => field.at(key).present);
}

/** Reports a field that is missing or empty. */
export function expectPresent(field: Field, what: string): void {
  const isEmpty = field.value === "" || (Array.isArray(field.value) && field.value.length === 0);
  if (!field.present) field.reportMissing(what);
  else if (isEmpty) field.problem(`expected ${what}`, { hideValue: true });
}

export function expectAtLeast(field: Field, min: number): void {
  if (numberOf(field, min) < min) field.problem(`expected a whole number of at least ${min}`);
}

/**
 * Checks that exactly one of the alternative fields in `kinds` is set, such as one handler of a probe. If
 * `needed` is false, setting none is also allowed.
 */
export function expectOneOf(field: Field, kinds: readonly string[], what: string, needed = true): void {
  const given = presentKeys(field).filter((key) => kinds.includes(key));
  if (given.length > 1) {
    field
      .at(given[1] ?? "")
      .problem(`expected ${what} of one kind, found ${given.join(" and ")}`, { hideValue: true });
  } else if (given.length === 0 && needed) {
    field.problem(`expected ${what}: ${kinds.join(", ")}`, { hideValue: true });
  }
}

/** Reports each field whose text repeats that of an earlier field. Empty strings are ignored. */
export function expectUnique(
  fields: readonly Field[],
  what: string,
  textAt: (field: Field) => string = textOf,
): void {
  const seen = new Set<string>();
  for (const field of fields) {
    const text = textAt(field);
    if (text !== "" && seen.has(text))
      field.problem(`expected each ${what} once`, { hideValue: !field.present });
    seen.add(text);
  }
}

/** Reports a percentage above 100%. */
export function expectAtMost100Percent(field: Field): void {
  const percent = /^([0-9]{1,9})%$/.exec(textOf(field));
  if (Number(percent?.[1] ?? 0) > 100) field.problem("expected at most 100%");
}
