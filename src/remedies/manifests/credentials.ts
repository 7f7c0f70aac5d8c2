/**
 * Decides what a patch may show. As in a reduced copy, any text of a manifest that is not simulated may be a credential.
 * But a remedy can edit such a text, like a variable with a store's settings. Its changed lines may be shown if they
 * hold nothing but plain settings.
 *
 * A comment can hold a field or an argument that was commented out. If it could hold any value, it is no line of context.
 * A line that must change is held back only if its comment looks like a credential, so `replicas: 1 # TODO: raise` is patched.
 */
import { isMapping, valueAt } from "../../base/units/plain-data.js";
import type { Mapping } from "../../kube/read/operators/manifest.js";
import { Problems } from "../../kube/read/problems.js";
import { reducedMetalLbObject } from "../../kube/read/reduce/address-announcers.js";
import { reducedManifest } from "../../kube/read/reduce/reduce.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import { lineAndColumn, splitDocuments } from "../../kube/read/yaml-parts.js";
import { readManifestYaml } from "../../kube/read/yaml-reader.js";
import { scalarSpans } from "../../kube/read/yaml-spans.js";

/** The numbers of the lines that a patch must not show. They start at 1. */
export interface PrivateLines {
  readonly asContext: ReadonlySet<number>;
  readonly ifChanged: ReadonlySet<number>;
  /** Those of `asContext` that are shown all the same if a hunk has no other line to end with. */
  readonly unlessNeeded?: ReadonlySet<number>;
}

/** Anything between white space, quotes and the punctuation of YAML. */
export const WORD = /[^\s"'{}[\],:]+/g;
const CREDENTIAL_NAME = /auth|credential|key|pass|pwd|secret|token/i;
/** A comment with a credential's name or flag, a variable that is commented out, or a URL with a user. */
const PRIVATE_COMMENT =
  /(?:^|\s)#.*(?:(?:auth|credential|key|pass|pwd|secret|token|value|密码)\w*["']?\s*[:=：]|--[\w-]*(?:pass|pwd|secret|token|key)\w*["', ]+\S|:\/\/\S*@)/i;
/** Kubernetes also reads a comment that directly follows a quote or a bracket. */
const COMMENT_START = /(?:^|[\s"'\]},])#/;
/** An equals sign or a colon of either width, or a flag such as `--password` or `-p`. */
const VALUE_SIGN = /[=＝:：]|(?<![\p{L}\p{N}-])--?\p{L}/u;
/** A list item or an indented text, which can be the value of the comment line above it. */
const CONTINUED_COMMENT = /^\s*#+(?:\s*-\s|\s{2,}\S)/;
/** A short word, which can follow a name, as in `synchronous_mode: true` or `--min-replicas-to-write 1`. */
const PLAIN_SETTING = /^[\s"'|>+-]*(?:[\w.-]+\s*[:= ]\s*)?["']?[\w.-]{0,24}["'\s]*$/;
/** Its words are the name of a master, its host, its port and the quorum. */
const SENTINEL_MONITOR = /^\s*sentinel monitor [\w.-]+ [\w.-]+ \d{1,5} \d{1,2}\s*$/;
/** These fields, with their parents, name a value but do not hold it. */
const REFERENCE = /^(?:\d+\.name|\w+Ref\.(?:name|key)|secret\.secretName|\w+\.\$patch)$/;
const PLAIN_PATH = /^(?:path|mountPath) \/[a-z/._-]*$/;

/** `edited` has the texts that the remedies have written or replaced. */
export function privateLines(file: string, edited: ReadonlySet<unknown>): PrivateLines {
  const text = file.replace(/^\uFEFF/, "");
  const { asContext, ifChanged } = privateComments(text);
  for (const part of splitDocuments(text)) {
    const data = readManifestYaml(part.text, "", new Problems())[0]?.data;
    const reduced = new Map<Mapping, Mapping>();
    for (const { path, start, end } of scalarSpans(part.text)) {
      if (!isPrivate(data, path, reduced)) continue;
      const first = part.firstLine + lineAndColumn(part.text, start).line;
      for (const [index, line] of part.text.slice(start, end).trimEnd().split("\n").entries()) {
        asContext.add(first + index);
        if (!edited.has(valueAt(data, path)) || !hasOnlySettings(line)) ifChanged.add(first + index);
      }
    }
  }
  return { asContext, ifChanged };
}

/** The lines are not parsed, so a comment of a script or a configuration in a block scalar counts too. */
export function privateComments(text: string): Record<"asContext" | "ifChanged", Set<number>> {
  const [asContext, ifChanged] = [new Set<number>(), new Set<number>()];
  for (const [index, line] of text.split("\n").entries()) {
    if (PRIVATE_COMMENT.test(line)) ifChanged.add(index + 1);
    if (hasCommentWithValue(line) || (asContext.has(index) && CONTINUED_COMMENT.test(line)))
      asContext.add(index + 1);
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
  return valueAt(reducedMetalLbObject(manifest) ?? reducedManifest(manifest), path) ?? "***";
}

function hasCommentWithValue(line: string): boolean {
  const start = line.search(COMMENT_START);
  return start >= 0 && VALUE_SIGN.test(line.slice(start));
}

function hasOnlySettings(text: string): boolean {
  return (
    !CREDENTIAL_NAME.test(text) &&
    text.split(/\\n|\n| --/).every((one) => PLAIN_SETTING.test(one) || SENTINEL_MONITOR.test(one))
  );
}

/** `reduced` is a cache of the reduced objects. */
function isPrivate(data: unknown, path: YamlPath, reduced: Map<Mapping, Mapping>): boolean {
  const [key, value] = [String(path.at(-1)), valueAt(data, path)];
  // The values of a chart, in an entry of a scenario's `workload.manifests`.
  if (path.some((step, depth) => step === "set" && path[depth - 2] === "manifests")) return true;
  if (REFERENCE.test(`${path.at(-2)}.${key}`) || PLAIN_PATH.test(`${key} ${value}`)) return false;
  if (typeof value !== "string" && value !== undefined && !CREDENTIAL_NAME.test(key)) return false;
  const depth = path.findIndex((_, at) => {
    const isObject = at === 0 || path[at - 2] === "objects" || path[at - 2] === "items";
    return isObject && !/^Scenario$|List$/.test(String(valueAt(data, [...path.slice(0, at), "kind"])));
  });
  if (depth < 0) return false;
  const object = valueAt(data, path.slice(0, depth));
  if (!isMapping(object) || value === undefined) return true;
  if (!reduced.has(object)) reduced.set(object, reducedManifest(object));
  const kept = [reduced.get(object), reducedMetalLbObject(object)];
  return kept.every((copy) => valueAt(copy, path.slice(depth)) !== value);
}
