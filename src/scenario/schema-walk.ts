/**
 * Walks plain data together with the zod schema that describes it. A search validates and compiles hundreds of variants
 * of one scenario, and zod's `instanceof` is slow, so each schema is inspected only once.
 */
import { z } from "zod";
import { oncePerObject } from "../base/units/once-per-object.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { storedKey } from "./spellings.ts";

export type Schemas = readonly z.core.$ZodType[];

/** The schemas that a value of `schema` may match: itself, or the options of a union. */
export const alternativesOf: (schema: z.core.$ZodType) => Schemas = oncePerObject((schema) => {
  if (schema instanceof z.ZodOptional) return alternativesOf(schema.unwrap());
  if (schema instanceof z.ZodUnion) return schema.options.flatMap(alternativesOf);
  return [schema];
});

/**
 * Returns the field names that these object schemas declare. A record schema contributes none, because the
 * user chooses its keys.
 */
export const fieldsOf = oncePerObject((schemas: Schemas): readonly string[] =>
  schemas.flatMap((schema) => (schema instanceof z.ZodObject ? Object.keys(schema.shape) : [])),
);

/**
 * Returns the schemas of the child that `step` selects: an object field (in any accepted spelling), a list
 * item or a record entry.
 */
export function schemasBelow(schemas: Schemas, step: string | number): Schemas {
  const [first] = schemas;
  // With one schema, the result is the same list each time, so what is known about that list is used again.
  if (first !== undefined && schemas.length === 1) return childrenOf(first)(step);
  return schemas.flatMap((schema) => childrenOf(schema)(step));
}

const childrenOf = oncePerObject((schema: z.core.$ZodType): ((step: string | number) => Schemas) => {
  if (schema instanceof z.ZodArray) return () => alternativesOf(schema.element);
  if (schema instanceof z.ZodRecord) return () => alternativesOf(schema.valueType);
  if (!(schema instanceof z.ZodObject)) return () => [];
  const { shape } = schema;
  const fields = Object.keys(shape);
  return (step) => {
    const key = storedKey(String(step), fields);
    return key === undefined ? [] : alternativesOf(shape[key] as z.core.$ZodType);
  };
});

const collectionsAmong = oncePerObject((schemas: Schemas) => ({
  lists: schemas.filter((schema) => schema instanceof z.ZodArray),
  mappings: schemas.filter((schema) => schema instanceof z.ZodObject || schema instanceof z.ZodRecord),
}));

/** Returns the schemas of the value at `path`, or an empty list if the schema has no such path. */
export function schemasAt(schema: z.core.$ZodType, path: YamlPath): Schemas {
  return path.reduce(schemasBelow, alternativesOf(schema));
}

export interface DataMapper {
  /** Returns the new key of a mapping's entry, or undefined to drop the entry. `path` is that of the mapping. */
  readonly key?: (key: string, mapping: object, schemas: Schemas, path: YamlPath) => string | undefined;
  readonly text: (text: string, schemas: Schemas, path: YamlPath) => string;
}

/** A copy of `data` with its keys and strings mapped. Parts that the schema does not describe are kept as they are. */
export function mapData(schema: z.core.$ZodType, data: unknown, mapper: DataMapper): unknown {
  const visit = (value: unknown, schemas: Schemas, path: YamlPath): unknown => {
    if (typeof value === "string") return mapper.text(value, schemas, path);
    if (typeof value !== "object" || value === null) return value;
    const isList = Array.isArray(value);
    const { lists, mappings } = collectionsAmong(schemas);
    const matching: Schemas = isList ? lists : mappings;
    if (matching.length === 0) return value;
    const below = (child: unknown, step: string | number): unknown =>
      visit(child, schemasBelow(matching, step), [...path, step]);
    if (isList) return value.map(below);
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, child]) => {
        const mapped = mapper.key === undefined ? key : mapper.key(key, value, matching, path);
        return mapped === undefined ? [] : [[mapped, below(child, key)]];
      }),
    );
  };
  return visit(data, alternativesOf(schema), []);
}
