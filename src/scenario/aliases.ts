/** Translates between the spellings that a file may use (`spellings.ts`) and the stored names of its schema. */
import { z } from "zod";
import type { TopologyTerms } from "../base/topology-terms.js";
import type { YamlPath } from "../kube/read/yaml-document.js";
import { alternativesOf, fieldsOf, mapData, type Schemas, schemasBelow } from "./schema-walk.js";
import {
  documentedKey,
  documentedValue,
  keySpellings,
  replaceWord,
  storedKey,
  storedValue,
  valueSpellings,
} from "./spellings.js";

/** A field that one mapping gives in two spellings. */
export interface DuplicateField {
  /** The path of the later spelling. */
  readonly path: YamlPath;
  /** The earlier spelling, whose value is kept. */
  readonly first: string;
}

/** The data with every key and enumerated value under its stored name. */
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
    text: (text, schemas) => storedValue(text, valuesOf(schemas)) ?? text,
  });
}

/** Parsed data as it should be written to a file: with the documented names, and the user's words for the topology. */
export function withDocumentedNames(schema: z.ZodType, data: unknown, terms?: TopologyTerms): unknown {
  const inTerms = (name: string): string =>
    Object.entries(terms ?? {}).reduce((next, [word, term]) => replaceWord(next, word, term), name);
  return mapData(schema, data, {
    key: (key, _, schemas) => (fieldsOf(schemas).includes(key) ? inTerms(documentedKey(key)) : key),
    text: (text, schemas) => (valuesOf(schemas).includes(text) ? inTerms(documentedValue(text)) : text),
  });
}

/** The words that a file uses for centres and sites; undefined if it uses no others. */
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

/** The path with each field spelled as `data` already spells it, so that setting it does not add a second spelling. */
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

/** Names to suggest for a misspelled key: every spelling but the deprecated ones. */
export function suggestedKeys(schemas: Schemas): string[] {
  return fieldsOf(schemas).flatMap((key) =>
    documentedKey(key) === key ? keySpellings(key) : documentedKey(key),
  );
}

/** Values to suggest for a misspelled value: every spelling but the deprecated ones. */
export function suggestedValues(stored: readonly string[]): string[] {
  return stored.flatMap((value) =>
    documentedValue(value) === value ? valueSpellings(value) : documentedValue(value),
  );
}

function valuesOf(schemas: Schemas): string[] {
  return schemas
    .flatMap((schema): unknown[] => {
      if (schema instanceof z.ZodEnum) return schema.options;
      return schema instanceof z.ZodLiteral ? [...schema.values] : [];
    })
    .filter((value) => typeof value === "string");
}
