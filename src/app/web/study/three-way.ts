/** Merges the user's changes to a generated document with those that a new table or new sites cause. See carry-over.ts. */

import { isDeepEqual, isMapping, mappingAt } from "../../../base/units/plain-data.ts";
import { parseDuration } from "../../../base/units/time.ts";
import { fieldPath, keyedItems } from "./item-keys.ts";
import { Placeholder, plainData } from "./placeholders.ts";

/** A value that one version does not have is undefined. */
export interface Versions<Value = unknown> {
  /** As it was generated before. */
  readonly base: Value;
  /** As the user has it. */
  readonly current: Value;
  /** As it is generated now. */
  readonly fresh: Value;
}

/** A change of the user that the merged document does not have. */
export interface Loss {
  readonly path: string;
  /** It is undefined if the user had deleted it. */
  readonly value: unknown;
  /** It is undefined if the study no longer has a place for the value. */
  readonly replacement: unknown;
}

export interface MergeOptions {
  /** Whether a value refers to a service, a site or a centre that no longer exists. */
  readonly isOrphan: (value: unknown) => boolean;
  readonly onLoss: (loss: Loss) => void;
}

/** A mixture of two placements of etcd's members could have an even number of them. */
const INDIVISIBLE = ["members"];
/** Both sides raise these to leave time for something. */
const LONGER_WINS = ["spec.horizon", "spec.warmUp"];

/** Returns undefined if the merged document has no such value. */
export function merged(versions: Versions, options: MergeOptions, path = "", field = ""): unknown {
  const { base, current, fresh } = versions;
  if (isSame(base, current)) return fresh;
  if (current instanceof Placeholder) return fresh ?? (base === undefined ? current : undefined);
  const lose = (): unknown => {
    options.onLoss({ path, value: plainData(current), replacement: plainData(fresh) });
    return fresh;
  };
  const isKept = (value: unknown): boolean => value !== undefined || base === undefined;
  if (current !== undefined && fresh === undefined && base !== undefined) {
    reportChanges(versions, options, path, field);
    return undefined;
  }
  if (base === undefined && fresh === undefined && !Array.isArray(current))
    return options.isOrphan(plainData(current)) ? lose() : current;
  if (isKept(current) && isKept(fresh) && !INDIVISIBLE.includes(field)) {
    const existing = [base, current, fresh].filter((value) => value !== undefined);
    if (existing.every(Array.isArray)) return mergedList(versions, options, path, field);
    if (existing.every(isFields)) return mergedFields(versions, options, path);
  }
  if (isSame(base, fresh) || isSame(current, fresh)) return current;
  // A new estimate is no reason to drop what the user knows.
  if (fresh instanceof Placeholder) return current;
  if (LONGER_WINS.includes(path)) return durationOf(current) > durationOf(fresh) ? current : fresh;
  return lose();
}

/** Merges entries by their key. They get the new order, in which each of the user's own follows its predecessor. */
export function mergedEntries<Value, Result>(
  { base, current, fresh }: Versions<ReadonlyMap<string, Value>>,
  merge: (versions: Versions<Value | undefined>, key: string) => Result | undefined,
): [string, Result][] {
  const keys = [...fresh.keys()];
  let next = 0;
  for (const key of current.keys()) {
    if (!fresh.has(key)) keys.splice(next, 0, key);
    next = keys.indexOf(key) + 1;
  }
  return keys.flatMap((key) => {
    const result = merge({ base: base.get(key), current: current.get(key), fresh: fresh.get(key) }, key);
    return result === undefined ? [] : [[key, result]];
  });
}

export function mapVersions<Value, Result>(
  { base, current, fresh }: Versions<Value>,
  convert: (value: Value) => Result,
): Versions<Result> {
  return { base: convert(base), current: convert(current), fresh: convert(fresh) };
}

function mergedFields(versions: Versions, options: MergeOptions, path: string): unknown {
  const fields = mapVersions(versions, (value) => new Map(Object.entries(mappingAt(value))));
  return Object.fromEntries(
    mergedEntries(fields, (one, key) => merged(one, options, fieldPath(path, key), key)),
  );
}

function mergedList(versions: Versions, options: MergeOptions, path: string, field: string): unknown {
  const { base, current, fresh } = versions;
  const items = mapVersions(versions, (value) => keyedItems(Array.isArray(value) ? value : [], field));
  const entries = mergedEntries(items, (one, key) => merged(one, options, `${path}[${key}]`));
  // The order matters in a runbook. The user's stays unless the list has new items.
  const order = [...items.current.keys()];
  const isReordered = !isDeepEqual(...sharedOrders([...items.base.keys()], order));
  if (isReordered && entries.every(([key]) => items.current.has(key)))
    entries.sort(([a], [b]) => order.indexOf(a) - order.indexOf(b));
  else if (isReordered) options.onLoss({ path, value: "your order", replacement: "the generated order" });
  const isOnlyOrphans =
    entries.length === 0 && base === undefined && fresh === undefined && !isDeepEqual(current, []);
  return isOnlyOrphans ? undefined : entries.map(([, item]) => item);
}

function sharedOrders(a: readonly string[], b: readonly string[]): [string[], string[]] {
  return [a.filter((key) => b.includes(key)), b.filter((key) => a.includes(key))];
}

/** Reports each value that the user has changed within a part that is no longer generated. */
function reportChanges(
  { base, current }: Versions,
  options: MergeOptions,
  path: string,
  field: string,
): void {
  if (current === undefined || current instanceof Placeholder || isSame(base, current)) return;
  if (Array.isArray(base) && Array.isArray(current)) {
    const old = keyedItems(base, field);
    for (const [key, item] of keyedItems(current, field))
      reportChanges({ base: old.get(key), current: item, fresh: undefined }, options, `${path}[${key}]`, "");
  } else if (isFields(base) && isFields(current)) {
    for (const [key, value] of Object.entries(current))
      reportChanges(
        { base: base[key], current: value, fresh: undefined },
        options,
        fieldPath(path, key),
        key,
      );
  } else options.onLoss({ path, value: plainData(current), replacement: undefined });
}

function isFields(value: unknown): value is Readonly<Record<string, unknown>> {
  return isMapping(value) && !(value instanceof Placeholder);
}

/** Two placeholders are the same whatever their entries say, because neither is a value of the user. */
function isSame(a: unknown, b: unknown): boolean {
  if (a instanceof Placeholder || b instanceof Placeholder)
    return a instanceof Placeholder && b instanceof Placeholder;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, index) => isSame(item, b[index]));
  if (!isMapping(a) || !isMapping(b)) return a === b;
  return Object.keys({ ...a, ...b }).every((key) => isSame(a[key], b[key]));
}

function durationOf(value: unknown): number {
  return parseDuration(String(value)) ?? 0;
}
