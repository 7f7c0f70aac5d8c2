/**
 * The accepted spellings of keys and enumerated values in Scenario, Study and EtcdStudy files.
 *
 * The schemas and the parsed objects use one name per field, its *stored* name, which is the one that the manual
 * documents. A file may use a synonym, or a name that migration/scenario.ts knows; `aliases.ts` translates it before
 * validation.
 */
import type { YamlPath } from "../kube/read/yaml-document.ts";
import {
  formerKeys,
  formerKeysAnywhere,
  formerValues,
  isFormerName,
  migratedKey,
} from "../migration/scenario.ts";

/**
 * Synonyms that are accepted anywhere in a field name or an enum value. For example, `eachZone` means the
 * same as `eachCentre`.
 */
export const SYNONYMS = { centre: ["zone", "center"], site: ["region"] } as const;

const ANY_SYNONYM = new RegExp(Object.values(SYNONYMS).flat().join("|"), "i");

/** Returns the spellings of a stored name that are not deprecated, beginning with the name itself. */
export function currentSpellings(stored: string): string[] {
  const synonyms = Object.entries(SYNONYMS).flatMap(([word, others]) =>
    others.map((other) => replaceWord(stored, word, other)),
  );
  return [...new Set([stored, ...synonyms])];
}

/** Returns the schema field in `stored` that the key `written` refers to, or undefined if there is none. */
export function storedKey(written: string, stored: readonly string[]): string | undefined {
  return storedName(written, stored, (name) => formerKeys(name, stored));
}

/** Returns the enum value in `stored` that `written` is a spelling of, or undefined if there is none. */
export function storedValue<Value extends string>(
  written: string,
  stored: readonly Value[],
  key?: string | number,
): Value | undefined {
  return storedName(written, stored, (name) => formerValues(name, [...stored, key]));
}

/** An exact match wins, so an alias never hides a real name. */
function storedName<Name extends string>(
  written: string,
  stored: readonly Name[],
  migratedFrom: (name: Name) => readonly string[],
): Name | undefined {
  const exact = stored.find((name) => name === written);
  if (exact !== undefined) return exact;
  // Most other names are the user's own, such as those of labels. They need not be compared with every spelling.
  if (!ANY_SYNONYM.test(written) && !isFormerName(written)) return undefined;
  return stored.find((name) => [...currentSpellings(name), ...migratedFrom(name)].includes(written));
}

/** Returns true if two path segments are equal or are different spellings of the same field name. */
export function isSameStep(a: string | number | undefined, b: string | number | undefined): boolean {
  return a === b || (typeof a === "string" && typeof b === "string" && spellingsOfAnyKey(a).includes(b));
}

/** The path with each key spelled as `data` spells it. A key that `data` lacks stays as it is. */
export function pathAsWritten(data: unknown, path: YamlPath): YamlPath {
  let here = data;
  return path.map((step) => {
    const children = typeof here === "object" && here !== null ? (here as Record<string, unknown>) : {};
    const spellings = typeof step === "number" ? [step] : [step, ...spellingsOfAnyKey(step)];
    const written = spellings.find((key) => Object.hasOwn(children, key) && children[key] !== null) ?? step;
    here = children[written];
    return written;
  });
}

/** Returns all accepted spellings of a field name. `key` may be any one of those spellings. */
function spellingsOfAnyKey(key: string): string[] {
  const stored = Object.entries(SYNONYMS).reduce(
    (name, [word, others]) => others.reduce((next: string, other) => replaceWord(next, other, word), name),
    migratedKey(key),
  );
  return [...currentSpellings(stored), ...formerKeysAnywhere(stored)];
}

/** Replaces one word of a camelCase name; the word may be in the plural. */
export function replaceWord(name: string, word: string, replacement: string): string {
  return name.replace(/[A-Z]?[a-z]+/g, (part) => {
    const lower = part.toLowerCase();
    if (lower !== word && lower !== `${word}s`) return part;
    const replaced = replacement + lower.slice(word.length);
    return part === lower ? replaced : replaced.charAt(0).toUpperCase() + replaced.slice(1);
  });
}
