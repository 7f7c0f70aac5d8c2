/**
 * Paths into the JSON output of a command. Keys are joined by dots. In a list, `[2]` selects one item, `[*]` all
 * items, and `[key=value]` those with that value, where `key` is a path too.
 */

const STEP = /\[([^\]]+)\]|([^.[\]]+)/g;

/** Returns every value that the path matches. */
export function valuesAt(document: unknown, path: string): unknown[] {
  let values = [document];
  for (const [, selector, key = ""] of path.matchAll(STEP))
    values = values.flatMap((value) => (selector === undefined ? child(value, key) : items(value, selector)));
  return values;
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

/** `length` is an own property of a list, so a path can count its items. */
function child(value: unknown, key: string): unknown[] {
  return isObject(value) && Object.hasOwn(value, key) ? [value[key]] : [];
}

function items(list: unknown, selector: string): unknown[] {
  if (!Array.isArray(list)) return [];
  if (selector === "*") return list;
  const [, path, wanted] = /^([^=]+)=(.*)$/.exec(selector) ?? [];
  if (path === undefined) return child(list, selector);
  return list.filter((item) => valuesAt(item, path).some((value) => String(value) === wanted));
}
