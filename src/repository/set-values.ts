/** Reads the argument of Helm's `--set` as values, with the grammar of helm.sh/helm/v3/pkg/strvals. */
import { listAt, valueAt, withValue } from "../base/units/plain-data.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";

/** A backslash escapes the next character. A comma ends an assignment, unless it is in a list such as `{a,b}`. */
const ASSIGNMENT = /((?:\\.|[^\\=,])+)=(?:\{((?:\\.|[^\\}])*)\}|((?:\\.|[^\\,])*))/gs;
const KEY_STEP = /\[(\d+)\]|((?:\\.|[^\\.[])+)/gs;
const LIST_ITEM = /(?<=^|(?<!\\),)(?:\\.|[^\\,])*/gs;

/**
 * Returns `data` with the values of `argument`, such as `image.tag=v2,hosts={a,b}`. An index, as in `ports[1].name=http`,
 * edits the list that the values files have, so `files` are their merged values.
 */
export function withSetValues(data: unknown, argument: string, files: unknown = {}): unknown {
  let values = data;
  for (const [, key = "", list, text = ""] of argument.matchAll(ASSIGNMENT)) {
    const path = Array.from(key.matchAll(KEY_STEP), ([, index, name = ""]) =>
      index === undefined ? unescaped(name) : Number(index),
    );
    const value =
      list === undefined ? typed(text) : Array.from(list.matchAll(LIST_ITEM), ([item]) => typed(item));
    values = withValue(withIndexedLists(values, path, files), path, value);
  }
  return values;
}

/** Splits an argument into its assignments. Each has its whole text, and its key as it is written. */
export function assignmentsIn(argument: string): { readonly text: string; readonly key: string }[] {
  return Array.from(argument.matchAll(ASSIGNMENT), ([text, key = ""]) => ({ text, key }));
}

/** Helm fills a list that is too short for an index with nulls. */
function withIndexedLists(data: unknown, path: YamlPath, files: unknown): unknown {
  return path.reduce<unknown>((values, step, depth) => {
    if (typeof step === "string") return values;
    const at = path.slice(0, depth);
    const items = listAt(valueAt(values, at) ?? valueAt(files, at));
    const length = Math.max(items.length, Math.min(step, INDEX_MAX));
    return withValue(
      values,
      at,
      Array.from({ length }, (_, index) => items[index] ?? null),
    );
  }, data);
}

/** Helm refuses a larger index. */
const INDEX_MAX = 65_536;

/** Only whole numbers are numbers, and not those with a leading zero. */
function typed(written: string): unknown {
  const text = unescaped(written);
  if (/^(?:true|false|null)$/i.test(text)) return JSON.parse(text.toLowerCase());
  return /^(?:0|[+-]?[1-9]\d{0,14})$/.test(text) ? Number(text) : text;
}

function unescaped(text: string): string {
  return text.replace(/\\(.)/gs, "$1");
}
