/**
 * A file may spell some fields and values in several ways, such as `zone` for `centre` (see `spellings.ts`).
 * This module translates between those spellings and the stored names, which are the names that the schema
 * and the code use.
 */
import { z } from "zod";
import type { TopologyTerms } from "../base/topology-terms.ts";
import { oncePerObject } from "../base/units/once-per-object.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { alternativesOf, fieldsOf, mapData, type Schemas, schemasBelow } from "./schema-walk.ts";
import { replaceWord, storedKey, storedValue } from "./spellings.ts";

/** A field that appears twice in one YAML mapping under different spellings, such as `zone` and `centre`. */
export interface DuplicateField {
  /** The path of the later spelling. */
  readonly path: YamlPath;
  /** The earlier spelling, whose value is kept. */
  readonly first: string;
}

/**
 * Returns a copy of the data in which alternative spellings of keys and enum values are replaced by the names
 * that the schema uses.
 */
export function withStoredNames(
  schema: z.ZodType,
  data: unknown,
  onDuplicate: (duplicate: DuplicateField) => void,
): unknown {
  return mapData(schema, data, {
    key: (key, mapping, schemas, path) => {
      const fields = fieldsOf(schemas);
      const stored = storedKey(key, fields);
      if (stored === undefined) return key;
      const first = Object.keys(mapping).find((other) => storedKey(other, fields) === stored) ?? key;
      if (first === key) return stored;
      onDuplicate({ path: [...path, key], first });
      return undefined;
    },
    text: (text, schemas, path) => storedValue(text, valuesOf(schemas), path.at(-1)) ?? text,
  });
}

/** Prepares parsed data for writing to a file: "centre" and "site" become the user's words, such as "zone". */
export function withTopologyTerms(schema: z.ZodType, data: unknown, terms?: TopologyTerms): unknown {
  const inTerms = (name: string): string =>
    Object.entries(terms ?? {}).reduce((next, [word, term]) => replaceWord(next, word, term), name);
  return mapData(schema, data, {
    key: (key, _, schemas) => (fieldsOf(schemas).includes(key) ? inTerms(key) : key),
    text: (text, schemas) => (valuesOf(schemas).includes(text) ? inTerms(text) : text),
  });
}

/**
 * Returns the words that a file uses for centres and sites, such as "zone" and "region". Returns undefined if
 * the file uses only "centre" and "site".
 */
export function topologyTermsOf(schema: z.ZodType, data: unknown): TopologyTerms | undefined {
  const aliases: (readonly [written: string, stored: string])[] = [];
  const note = (written: string, stored: string | undefined): string => {
    if (stored !== undefined && stored !== written) aliases.push([written, stored]);
    return written;
  };
  mapData(schema, data, {
    key: (key, _, schemas) => note(key, storedKey(key, fieldsOf(schemas))),
    text: (text, schemas) => note(text, storedValue(text, valuesOf(schemas))),
  });
  const uses = (word: string, term: string): boolean =>
    aliases.some(([written, stored]) => replaceWord(stored, word, term) === written);
  const centre = (["zone", "center"] as const).find((term) => uses("centre", term)) ?? "centre";
  const site = uses("site", "region") ? "region" : "site";
  return centre === "centre" && site === "site" ? undefined : { centre, site };
}

/**
 * Respells each field of the path to match the spelling that `data` already uses. Otherwise, setting a value
 * at the path could add the same field a second time under another spelling.
 */
export function pathInData(schema: z.ZodType, data: unknown, path: YamlPath): YamlPath {
  let schemas = alternativesOf(schema);
  let here = data;
  return path.map((step) => {
    const children = typeof here === "object" && here !== null ? (here as Record<string, unknown>) : {};
    const fields = fieldsOf(schemas);
    const stored = storedKey(String(step), fields);
    const present = Object.keys(children).find(
      (key) => stored !== undefined && storedKey(key, fields) === stored,
    );
    schemas = schemasBelow(schemas, step);
    here = children[present ?? step];
    return present ?? step;
  });
}

const valuesOf = oncePerObject((schemas: Schemas): readonly string[] =>
  schemas
    .flatMap((schema): unknown[] => {
      if (schema instanceof z.ZodEnum) return schema.options;
      return schema instanceof z.ZodLiteral ? [...schema.values] : [];
    })
    .filter((value) => typeof value === "string"),
);
