/**
 * The accepted spellings of keys and enumerated values in Scenario, Study and EtcdStudy files.
 *
 * The schemas and the parsed objects use one name per field, its *stored* name. That name is part of the library's
 * types and of the result files, so it never changes. A file may use any spelling listed here; `aliases.ts` translates
 * it before validation.
 */
import type { YamlPath } from "../kube/read/yaml-document.js";

/** Stored keys that are deprecated in files, with the key that is documented in their place. */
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

/** The same for enumerated values. */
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

/** Words that are equally valid wherever they occur in a key or an enumerated value: `eachCentre`, `eachZone`. */
export const SYNONYMS = { centre: ["zone", "center"], site: ["region"] } as const;

export function documentedKey(stored: string): string {
  return RENAMED_KEYS.get(stored) ?? stored;
}

export function documentedValue(stored: string): string {
  return RENAMED_VALUES.get(stored) ?? stored;
}

/** Every spelling of a stored key, the documented one first. */
export function keySpellings(stored: string): string[] {
  return [...new Set([documentedKey(stored), stored, ...synonymsOf(stored)])];
}

/** Every spelling of a stored value, the documented one first. */
export function valueSpellings(stored: string): string[] {
  return [...new Set([documentedValue(stored), stored, ...synonymsOf(stored)])];
}

/** The one of `stored` that a key means. An exact match wins, so an alias never hides a real field. */
export function storedKey(written: string, stored: readonly string[]): string | undefined {
  return stored.includes(written) ? written : stored.find((key) => keySpellings(key).includes(written));
}

/** The one of `stored` that a value means. */
export function storedValue<Value extends string>(
  written: string,
  stored: readonly Value[],
): Value | undefined {
  return (
    stored.find((value) => value === written) ??
    stored.find((value) => valueSpellings(value).includes(written))
  );
}

/** Whether two path steps can name the same field. */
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

/** Every spelling of the field that `key` names, whichever spelling `key` itself is. */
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
