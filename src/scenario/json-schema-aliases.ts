/**
 * The generated JSON Schema contains only the stored names of fields and values. This module adds the
 * synonyms from `spellings.ts` to it, and the names that the migration accepts.
 */

import { formerKeys, formerValues } from "../migration/scenario.ts";
import { currentSpellings } from "./spellings.ts";

export type JsonSchema = Readonly<Record<string, unknown>>;

/** Returns the schema without its deprecated fields. The field tables of the manual are generated from it. */
export function documentedSchema(schema: JsonSchema): JsonSchema {
  return mapSchemas(schema, (node) => {
    const { properties } = node as Keywords;
    const current = Object.entries(properties ?? {}).filter(([, field]) => field.deprecated !== true);
    return properties === undefined ? node : { ...node, properties: Object.fromEntries(current) };
  });
}

/**
 * Returns a schema that accepts all spellings of a field, but only one of them in the same mapping. Spellings
 * that have been superseded are marked as deprecated.
 */
export function schemaWithAliases(schema: JsonSchema): JsonSchema {
  return mapSchemas(schema, (node, key) => withValueAliases(withKeyAliases(node), key));
}

interface Keywords {
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly allOf?: readonly JsonSchema[];
}

function withKeyAliases(node: JsonSchema): JsonSchema {
  const { properties = {}, required = [], allOf = [] } = node as Keywords;
  const keys = [...new Set([...Object.keys(properties), ...required])];
  const former = (key: string): string[] => formerKeys(key, keys);
  const spellings = (key: string): string[] =>
    [...currentSpellings(key), ...former(key)].filter(
      (name) => name === key || !Object.hasOwn(properties, name),
    );
  const aliased = keys.filter((key) => spellings(key).length > 1);
  if (aliased.length === 0) return node;
  const fields = Object.entries(properties).flatMap(([key, field]) =>
    spellings(key).map((name) => [name, former(key).includes(name) ? deprecated(field, key) : field]),
  );
  const rules = aliased.map((key) => {
    const each = spellings(key).map((name) => ({ required: [name] }));
    return { oneOf: required.includes(key) ? each : [...each, { not: { anyOf: each } }] };
  });
  return {
    ...node,
    ...("properties" in node ? { properties: Object.fromEntries(fields) } : {}),
    ...("required" in node ? { required: required.filter((key) => !aliased.includes(key)) } : {}),
    allOf: [...allOf, ...rules],
  };
}

function deprecated(field: JsonSchema, key: string): JsonSchema {
  return { ...field, description: `Deprecated: use ${key}.`, deprecated: true };
}

function withValueAliases(node: JsonSchema, key?: string): JsonSchema {
  const { const: only, ...rest } = node;
  const stored = ((node as Keywords).enum ?? [only]).filter((value) => typeof value === "string");
  const current = stored.flatMap(currentSpellings);
  const old = stored.flatMap((value) => formerValues(value, [...stored, key]));
  const all = [...new Set([...current, ...old])];
  if (all.length === stored.length) return node;
  return {
    ...rest,
    enum: all,
    ...(old.length === 0 ? {} : { anyOf: [{ enum: current }, { enum: old, deprecated: true }] }),
  };
}

/** Applies `change` to the schema and all its subschemas, innermost first. A property comes with its key. */
export function mapSchemas(
  schema: JsonSchema,
  change: (node: JsonSchema, key?: string) => JsonSchema,
  key?: string,
): JsonSchema {
  const visit = (value: unknown, name?: string): unknown => {
    if (Array.isArray(value)) return value.map((item) => visit(item));
    return typeof value === "object" && value !== null
      ? mapSchemas(value as JsonSchema, change, name)
      : value;
  };
  const entries = Object.entries(schema).map(([keyword, value]) => {
    if (keyword === "default") return [keyword, value];
    if (keyword !== "properties" && keyword !== "$defs") return [keyword, visit(value)];
    return [
      keyword,
      Object.fromEntries(Object.entries(value as JsonSchema).map(([name, one]) => [name, visit(one, name)])),
    ];
  });
  return change(Object.fromEntries(entries), key);
}
