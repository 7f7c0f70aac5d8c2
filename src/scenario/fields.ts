/**
 * Building blocks for the schemas: optional fields with defaults, enumerations, and mutually exclusive
 * fields.
 */

import { z } from "zod";
import { orList } from "../base/words.ts";

/**
 * Declares an optional field with its description and default. The default serves only as documentation here.
 * It is applied later, when the scenario is compiled.
 */
export function optional<Schema extends z.ZodType>(schema: Schema, description: string, fallback?: unknown) {
  return schema.meta({ description, ...(fallback === undefined ? {} : { default: fallback }) }).optional();
}

export const flag = z.boolean({ error: "expected true or false" });
export const trueOnly = z.literal(true, { error: "expected true" });

export function oneOf<const Words extends readonly [string, ...string[]]>(words: Words) {
  return z.enum(words, { error: `expected ${orList(words)}` });
}

export const stringMap = z.record(
  z.string(),
  z.string({ error: "expected text (quote numbers and booleans)" }),
);

/**
 * An object that must have exactly one field. The JSON Schema expresses this with minProperties and
 * maxProperties.
 */
export function exactlyOne<Shape extends z.core.$ZodLooseShape>(shape: Shape) {
  const keys = Object.keys(shape);
  return z
    .strictObject(shape)
    .refine((value) => keysGiven(value).length === 1, {
      error: `expected exactly one of ${keys.join(", ")}`,
      params: { alternatives: keys },
    })
    .meta({ minProperties: 1, maxProperties: 1 });
}

/** Returns the names of the fields that are not undefined. */
export function keysGiven(value: object): string[] {
  return Object.entries(value)
    .filter(([, given]) => given !== undefined)
    .map(([key]) => key);
}

/** Requires exactly one of `keys`. The schema's other fields are not affected. */
export function withExactlyOneOf<Schema extends z.ZodObject>(
  schema: Schema,
  keys: readonly string[],
): Schema {
  const given = (value: Readonly<Record<string, unknown>>) =>
    keys.filter((key) => value[key] !== undefined).length;
  const list = `${keys.slice(0, -1).join(", ")} and ${keys.at(-1)}`;
  return schema
    .refine((value) => given(value) === 1, {
      error: `expected exactly one of ${list}`,
      params: { alternatives: keys },
    })
    .meta({ oneOf: keys.map((key) => ({ required: [key] })) });
}

/** Returns the given fields, with defaults for those that are missing or undefined. */
export function withDefaults<Defaults extends object, Written extends { [Key in keyof Defaults]?: unknown }>(
  defaults: Defaults,
  input: Written,
): { [Key in keyof Defaults]: Defaults[Key] | Exclude<Written[Key], undefined> } {
  const given = Object.entries(input).filter(([, value]) => value !== undefined);
  return { ...defaults, ...Object.fromEntries(given) } as {
    [Key in keyof Defaults]: Defaults[Key] | Exclude<Written[Key], undefined>;
  };
}
