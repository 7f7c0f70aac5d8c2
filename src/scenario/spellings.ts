/**
 * The accepted spellings of keys and enumerated values in Scenario, Study and EtcdStudy files.
 *
 * The schemas and the parsed objects use one name per field, its *stored* name. That name is part of the library's
 * types and of the result files, so it never changes. A file may use any spelling listed here; `aliases.ts` translates
 * it before validation.
 */
import type { YamlPath } from "../kube/read/yaml-document.js";

/**
 * Maps field names that are deprecated in files to the names that are documented in their place. The schemas
 * and the code still use the deprecated names.
 */
export const RENAMED_KEYS: ReadonlyMap<string, string> = new Map([
  ["asks", "endpoint"],
  ["atOnce", "concurrency"],
  ["door", "entryPoint"],
  ["doors", "entryPoints"],
  ["endpointRetryShare", "endpointRetryFraction"],
  ["is", "type"],
  ["kept", "keepAliveFraction"],
  ["mayWait", "allowPending"],
  ["most", "maxFraction"],
  ["recoveryShare", "recoveryThreshold"],
  ["says", "description"],
  ["share", "fraction"],
  ["takes", "duration"],
]);

/** Maps enum values that are deprecated in files to the values that are documented in their place. */
export const RENAMED_VALUES: ReadonlyMap<string, string> = new Map([
  ["balancer", "loadBalancer"],
  ["cut", "linkDown"],
  ["degrade", "slow"],
  ["drawn", "random"],
  ["kill", "crash"],
  ["loseApi", "apiUnreachable"],
  ["nobody", "never"],
  ["powerOff", "power"],
  ["seen", "observed"],
  ["slowDisk", "slow"],
  ["together", "synchronized"],
]);

/**
 * Synonyms that are accepted anywhere in a field name or an enum value. For example, `eachZone` means the
 * same as `eachCentre`.
 */
export const SYNONYMS = { centre: ["zone", "center"], site: ["region"] } as const;

export function documentedKey(stored: string): string {
  return RENAMED_KEYS.get(stored) ?? stored;
}

export function documentedValue(stored: string): string {
  return RENAMED_VALUES.get(stored) ?? stored;
}

/** Returns all accepted spellings of a schema field's name, with the documented one first. */
export function keySpellings(stored: string): string[] {
  return [...new Set([documentedKey(stored), stored, ...synonymsOf(stored)])];
}

/** Returns all accepted spellings of a schema's enum value, with the documented one first. */
export function valueSpellings(stored: string): string[] {
  return [...new Set([documentedValue(stored), stored, ...synonymsOf(stored)])];
}

/**
 * Returns the schema field in `stored` that the key `written` refers to, or undefined if there is none. An
 * exact match wins, so an alias never hides a real field.
 */
export function storedKey(written: string, stored: readonly string[]): string | undefined {
  return stored.includes(written) ? written : stored.find((key) => keySpellings(key).includes(written));
}

/** Returns the enum value in `stored` that `written` is a spelling of, or undefined if there is none. */
export function storedValue<Value extends string>(
  written: string,
  stored: readonly Value[],
): Value | undefined {
  return (
    stored.find((value) => value === written) ??
    stored.find((value) => valueSpellings(value).includes(written))
  );
}

/** Returns true if two path segments are equal or are different spellings of the same field name. */
export function isSameStep(a: string | number | undefined, b: string | number | undefined): boolean {
  return a === b || (typeof a === "string" && typeof b === "string" && spellingsOfAnyKey(a).includes(b));
}

/** The path with each key spelled as `data` spells it. A key that `data` lacks gets its documented spelling. */
export function pathAsWritten(data: unknown, path: YamlPath): YamlPath {
  let here = data;
  return path.map((step) => {
    const children = typeof here === "object" && here !== null ? (here as Record<string, unknown>) : {};
    const spellings = typeof step === "number" ? [step] : [step, ...spellingsOfAnyKey(step)];
    const written =
      spellings.find((key) => Object.hasOwn(children, key) && children[key] !== null) ??
      (typeof step === "number" ? step : documentedKey(step));
    here = children[written];
    return written;
  });
}

/** Returns all accepted spellings of a field name. `key` may be any one of those spellings. */
function spellingsOfAnyKey(key: string): string[] {
  const renamed = [...RENAMED_KEYS].find(([, documented]) => documented === key)?.[0];
  const stored = Object.entries(SYNONYMS).reduce(
    (name, [word, others]) => others.reduce((next: string, other) => replaceWord(next, other, word), name),
    renamed ?? key,
  );
  return keySpellings(stored);
}

function synonymsOf(name: string): string[] {
  return Object.entries(SYNONYMS)
    .flatMap(([word, others]) => others.map((other) => replaceWord(name, word, other)))
    .filter((synonym) => synonym !== name);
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
