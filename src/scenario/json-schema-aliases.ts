/**
 * The generated JSON Schema contains only the internal names of fields and values. This module adds the
 * alternative spellings from `spellings.ts` to it.
 */
import { documentedKey, documentedValue, keySpellings, valueSpellings } from "./spellings.js";

export type JsonSchema = Readonly<Record<string, unknown>>;

/**
 * Returns the schema with each field and enum value under its documented name only. The field tables of the
 * manual are generated from it.
 */
export function documentedSchema(schema: JsonSchema): JsonSchema {
  return mapSchemas(schema, (node) => {
    const { properties, required, enum: values } = node as Keywords;
    const renamed = Object.entries(properties ?? {})
      .filter(([, field]) => field.deprecated !== true)
      .map(([key, field]) => [documentedKey(key), field]);
    return {
      ...withDocumentedDefault(node),
      ...(properties === undefined ? {} : { properties: Object.fromEntries(renamed) }),
      ...(required === undefined ? {} : { required: required.map(documentedKey) }),
      ...(values === undefined ? {} : { enum: [...new Set(values.map(documented))] }),
      ...("const" in node ? { const: documented(node.const) } : {}),
    };
  });
}

/**
 * Returns a schema that accepts all spellings of a field, but only one of them in the same mapping. Spellings
 * that have been superseded are marked as deprecated.
 */
export function schemaWithAliases(schema: JsonSchema): JsonSchema {
  return mapSchemas(schema, (node) => withValueAliases(withKeyAliases(withDocumentedDefault(node))));
}

interface Keywords {
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly allOf?: readonly JsonSchema[];
}

function withKeyAliases(node: JsonSchema): JsonSchema {
  const { properties = {}, required = [], allOf = [] } = node as Keywords;
  const spellings = (key: string): string[] =>
    keySpellings(key).filter((name) => name === key || !Object.hasOwn(properties, name));
  const aliased = [...new Set([...Object.keys(properties), ...required])].filter(
    (key) => spellings(key).length > 1,
  );
  if (aliased.length === 0) return node;
  const fields = Object.entries(properties).flatMap(([key, field]) =>
    spellings(key).map((name) => [
      name,
      name === key && documentedKey(key) !== key ? deprecated(field, key) : field,
    ]),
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
  return { ...field, description: `Deprecated: use ${documentedKey(key)}.`, deprecated: true };
}

function withValueAliases(node: JsonSchema): JsonSchema {
  const { const: only, ...rest } = node;
  const stored = ((node as Keywords).enum ?? [only]).filter((value) => typeof value === "string");
  const all = [...new Set(stored.flatMap(valueSpellings))];
  if (all.length === stored.length) return node;
  const old = stored.filter((value) => documentedValue(value) !== value);
  const current = all.filter((value) => !old.includes(value));
  return {
    ...rest,
    enum: all,
    ...(old.length === 0 ? {} : { anyOf: [{ enum: current }, { enum: old, deprecated: true }] }),
  };
}

function withDocumentedDefault(node: JsonSchema): JsonSchema {
  return "enum" in node && "default" in node ? { ...node, default: documented(node.default) } : node;
}

function documented(value: unknown): unknown {
  return typeof value === "string" ? documentedValue(value) : value;
}

/** Applies `change` to the schema and all its subschemas, innermost first. */
function mapSchemas(schema: JsonSchema, change: (node: JsonSchema) => JsonSchema): JsonSchema {
  const visit = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(visit);
    return typeof value === "object" && value !== null ? mapSchemas(value as JsonSchema, change) : value;
  };
  const entries = Object.entries(schema).map(([keyword, value]) => {
    if (keyword === "default") return [keyword, value];
    if (keyword !== "properties" && keyword !== "$defs") return [keyword, visit(value)];
    return [
      keyword,
      Object.fromEntries(Object.entries(value as JsonSchema).map(([name, one]) => [name, visit(one)])),
    ];
  });
  return change(Object.fromEntries(entries));
}
