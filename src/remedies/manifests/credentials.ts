/**
 * Decides what a patch may show. Its context has only lines of which everything is read (reduce/unread-text.ts), so it has no
 * comment, and no value that a reduced copy lacks.
 *
 * A line that must change is shown whole, because Git needs it. A remedy can edit a text that is not simulated, like a variable
 * with a store's settings, if its changed lines hold nothing but plain settings. `replicas: 1 # TODO: raise` is patched too, but
 * a line whose comment speaks of a credential is not.
 */

import { valueAt } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { reducedByProduct, reducedManifest } from "../../kube/read/reduce/reduce.ts";
import { COMMENT, type WrittenScalar, writtenScalars } from "../../kube/read/reduce/unread-text.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { lineAndColumn } from "../../kube/read/yaml-parts.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";

/** The numbers of the lines that a patch must not show. They start at 1. */
export interface PrivateLines {
  readonly asContext: ReadonlySet<number>;
  readonly ifChanged: ReadonlySet<number>;
}

/** Anything between white space, quotes and the punctuation of YAML. */
export const WORD = /[^\s"'{}[\],:]+/g;
const CREDENTIAL_NAME = /auth|credential|key|pass|pwd|secret|token/i;
/** A comment about a password, or with a credential's name or flag, a variable that is commented out, or a URL with a user. */
const PRIVATE_COMMENT =
  /passw|pwd|\bpw\b|credential|密码|(?:auth|key|pass|secret|token|value)\w*["']?\s*[:=：]|--[\w-]*(?:pass|secret|token|key)\w*["', ]+\S|:\/\/\S*@/i;
/** A short word, which can follow a name, as in `synchronous_mode: true` or `--min-replicas-to-write 1`. */
const PLAIN_SETTING = /^[\s"'|>+-]*(?:[\w.-]+\s*[:= ]\s*)?["']?[\w.-]{0,24}["'\s]*$/;
/** These fields, with their parents, name a value but do not hold it. */
const REFERENCE = /^(?:\d+\.name|\w+Ref\.(?:name|key)|secret\.secretName|\w+\.\$patch)$/;
const PLAIN_PATH = /^(?:path|mountPath) \/[a-z/._-]*$/;

/** `edited` has the texts that the remedies have written or replaced. */
export function privateLines(file: string, edited: ReadonlySet<unknown>): PrivateLines {
  const text = file.replace(/^\uFEFF/, "");
  const { asContext, ifChanged } = privateComments(text);
  for (const scalar of writtenScalars(text, (object) => [
    reducedManifest(object, KNOWN_PRODUCTS),
    reducedByProduct(object, KNOWN_PRODUCTS, { onlyVerbatim: true }),
  ])) {
    if (scalar.isRead || holdsNoValue(scalar)) continue;
    const { path, value, start, end } = scalar;
    const first = lineAndColumn(text, start).line;
    const isPlain =
      typeof value === "number" ? !namesCredential(path) : PLAIN_PATH.test(`${path.at(-1)} ${value}`);
    for (const [index, line] of text.slice(start, end).trimEnd().split("\n").entries()) {
      asContext.add(first + index);
      if (!isPlain && !(edited.has(value) && hasOnlySettings(line))) ifChanged.add(first + index);
    }
  }
  return { asContext, ifChanged };
}

/** The lines are not parsed, so a comment of a script or a configuration in a block scalar counts too. */
export function privateComments(text: string): Record<"asContext" | "ifChanged", Set<number>> {
  const [asContext, ifChanged] = [new Set<number>(), new Set<number>()];
  for (const [index, line] of text.split("\n").entries()) {
    const [comment] = line.match(COMMENT) ?? [];
    if (comment === undefined) continue;
    asContext.add(index + 1);
    if (PRIVATE_COMMENT.test(comment)) ifChanged.add(index + 1);
  }
  return { asContext, ifChanged };
}

/** Returns the words of all keys and values. */
export function wordsOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(wordsOf);
  if (typeof value === "object" && value !== null) return Object.entries(value).flatMap(wordsOf);
  return String(value).match(WORD) ?? [];
}

/** Returns the texts that one value has more often than the other. */
export function editedTexts(before: unknown, after: unknown): string[] {
  const textsIn = (value: unknown): string[] =>
    typeof value === "string" ? [value] : Object.values(value ?? {}).flatMap(textsIn);
  const [removed, added] = [textsIn(before), textsIn(after)];
  const countOf = (text: string, texts: readonly string[]): number =>
    texts.filter((one) => one === text).length;
  return [...removed, ...added].filter((text) => countOf(text, removed) !== countOf(text, added));
}

/** Returns an edited field without what may be a credential. */
export function shownValue(manifest: Mapping, path: YamlPath): unknown {
  const value = valueAt(manifest, path);
  if (typeof value === "string" ? hasOnlySettings(value) : typeof value !== "object") return value;
  const ofProduct = reducedByProduct(manifest, KNOWN_PRODUCTS, { onlyVerbatim: true });
  return valueAt(ofProduct ?? reducedManifest(manifest, KNOWN_PRODUCTS), path) ?? "***";
}

function hasOnlySettings(text: string): boolean {
  return (
    !CREDENTIAL_NAME.test(text) &&
    text.split(/\\n|\n| --/).every((line) => PLAIN_SETTING.test(line) || KNOWN_PRODUCTS.isPlainSetting(line))
  );
}

/** A switch is too short for a credential, and a reference only names one. */
function holdsNoValue({ path, value }: WrittenScalar): boolean {
  return typeof value === "boolean" || value === null || REFERENCE.test(`${path.at(-2)}.${path.at(-1)}`);
}

/** The values of a chart, in the `set` of a scenario, can have any name. */
function namesCredential(path: YamlPath): boolean {
  return CREDENTIAL_NAME.test(String(path.at(-1))) || path.includes("set");
}
