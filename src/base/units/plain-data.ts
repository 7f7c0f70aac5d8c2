/** Helpers for parsed YAML or JSON. */

export function isMapping(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Compares plain data deeply, ignoring the order of an object's keys. */
export function isDeepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (isCollection(a) || isCollection(b))
    return isCollection(a) && isCollection(b) && isDeepEqual([...a], [...b]);
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every(
      (key) => Object.hasOwn(b, key) && isDeepEqual(a[key as keyof typeof a], b[key as keyof typeof b]),
    )
  );
}

/** Whether both are mappings, and `after` has another order than it would get by adding its new keys to `before`. */
export function isReordered(before: unknown, after: unknown): boolean {
  if (!isMapping(before) || !isMapping(after)) return false;
  const appended = Object.keys({ ...before, ...after }).filter((key) => Object.hasOwn(after, key));
  return !isDeepEqual(appended, Object.keys(after));
}

function isCollection(value: object): value is Iterable<unknown> {
  return value instanceof Map || value instanceof Set;
}

/** Follows keys and list indices. Returns undefined if a step does not exist. */
export function valueAt(data: unknown, path: readonly (string | number)[]): unknown {
  let value = data;
  for (const step of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, step)) return undefined;
    value = (value as Readonly<Record<string | number, unknown>>)[step];
  }
  return value;
}

/** Returns the mapping at a path, or an empty one. */
export function mappingAt(
  data: unknown,
  ...path: readonly (string | number)[]
): Readonly<Record<string, unknown>> {
  const value = valueAt(data, path);
  return isMapping(value) ? value : {};
}

/** Returns the list at a path, or an empty one. */
export function listAt(data: unknown, ...path: readonly (string | number)[]): readonly unknown[] {
  const value = valueAt(data, path);
  return Array.isArray(value) ? value : [];
}

/** Returns the string at a path, or an empty one. */
export function textAt(data: unknown, ...path: readonly (string | number)[]): string {
  const value = valueAt(data, path);
  return typeof value === "string" ? value : "";
}

/** Returns a copy of `data` with the value at the path. Missing parents are created. */
export function withValue(
  data: unknown,
  [step, ...rest]: readonly (string | number)[],
  value: unknown,
): unknown {
  if (step === undefined) return value;
  const member = withValue(valueAt(data, [step]), rest, value);
  if (typeof step === "string") return { ...(isMapping(data) ? data : {}), [step]: member };
  return (Array.isArray(data) ? data : []).toSpliced(step, 1, member);
}
