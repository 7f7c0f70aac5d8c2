/** What the rules of a room have in common. */
import type { Field } from "../field.js";

/** Records what is wrong with a field of one type; `object` is the whole that it is part of. */
export type Rule = (field: Field, object: Field) => void;

/** By the name that the type has in fields.ts. */
export type Rules = Readonly<Record<string, Rule>>;

/** What the rules look at where a value has the right type; others have been told already. */
export const textOf = (field: Field): string => (typeof field.value === "string" ? field.value : "");

/** `fallback` where there is no number. */
export const numberOf = (field: Field, fallback = 0): number =>
  typeof field.value === "number" ? field.value : fallback;

/** The items of a list, none where it is something else. */
export const itemsOf = (field: Field): Field[] => (Array.isArray(field.value) ? field.list() : []);

/** The names of the members that are there. */
export function givenIn(field: Field): string[] {
  const { value } = field;
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [];
  return Object.keys(value).filter((key) => field.at(key).present);
}

/** Records a field that is not there or empty. */
export function expectGiven(field: Field, what: string): void {
  const isEmpty = field.value === "" || (Array.isArray(field.value) && field.value.length === 0);
  if (field.present && !isEmpty) return;
  field.problem(`expected ${what}${field.present ? "" : ", but it is missing"}`, { hideValue: true });
}

export function expectAtLeast(field: Field, least: number): void {
  if (numberOf(field, least) < least) field.problem(`expected a whole number of at least ${least}`);
}

/** Records members of a union beyond the one that is allowed, and none where one is needed. */
export function expectOneOf(field: Field, kinds: readonly string[], what: string, needed = true): void {
  const given = givenIn(field).filter((key) => kinds.includes(key));
  if (given.length > 1) {
    field
      .at(given[1] ?? "")
      .problem(`expected ${what} of one kind, found ${given.join(" and ")}`, { hideValue: true });
  } else if (given.length === 0 && needed) {
    field.problem(`expected ${what}: ${kinds.join(", ")}`, { hideValue: true });
  }
}

/** Records the second of two fields whose texts are the same; empty ones do not count. */
export function expectOnce(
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

/** A percentage above 100 where it is a part of something. */
export function expectShare(field: Field): void {
  const percent = /^([0-9]{1,9})%$/.exec(textOf(field));
  if (Number(percent?.[1] ?? 0) > 100) field.problem("expected at most 100%");
}
