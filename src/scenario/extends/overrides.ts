/** The reverse of merge.ts: changes what an extending file has written, so that the merge gives other data. */
import { isDeepEqual, isMapping, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import { pathAsWritten } from "../spellings.ts";
import { keyFields, keyOf, nameOf } from "./item-keys.ts";
import { DIRECTIVE } from "./merge.ts";

/** The order of the centres in `etcd.members` decides which member is the first, and so which leads. */
export const ORDERED_KEY = "members";

/** One field in each version. It is undefined where the field is absent. */
export interface Versions {
  readonly base: unknown;
  /** What the extending file has. */
  readonly own: unknown;
  /** The merge of the two, and what it shall become. */
  readonly before: unknown;
  readonly after: unknown;
}

/** Returns the new value of `own`. The caller must merge again, because not every order of items can be expressed. */
export function overrideFor(versions: Versions, key?: string): unknown {
  const { base, own, before, after } = versions;
  if (isDeepEqual(before, after)) return own;
  if (after === undefined) return base === undefined ? undefined : null;
  if (base === undefined) return after;
  const isRemoved = own === null || directiveOf(own) === "delete";
  const current = isRemoved ? { ...versions, own: undefined, before: base } : versions;
  // A mapping that is written in full has its own order.
  if (key === ORDERED_KEY && isMapping(after)) return { ...after, ...mappingAt(mappingOverride(current)) };
  if (isMapping(base) && isMapping(after)) return mappingOverride(current);
  if (!Array.isArray(base) || !Array.isArray(after)) return after;
  return mergingItems(base, after, current, key) ?? replacingItems(after, current.own, key);
}

function mappingOverride({ base, own, before, after }: Versions): unknown {
  const inherited = directiveOf(own) === "replace" ? undefined : base;
  const members = new Map(Object.entries(mappingAt(own)));
  for (const key of Object.keys({ ...mappingAt(before), ...mappingAt(after) })) {
    const at = (data: unknown): unknown => valueAt(data, pathAsWritten(data, [key]));
    const member = overrideFor(
      { base: at(inherited), own: at(own), before: at(before), after: at(after) },
      key,
    );
    const written = String(pathAsWritten(own, [key])[0]);
    if (member === undefined) members.delete(written);
    else members.set(written, member);
  }
  return members.size === 0 && own === undefined ? undefined : Object.fromEntries(members);
}

/** Returns only the items that differ from the base. It is undefined if the list has to replace the inherited one. */
function mergingItems(
  base: readonly unknown[],
  after: readonly unknown[],
  { own, before }: Versions,
  list: string | undefined,
): unknown[] | undefined {
  const byKey = (items: unknown): Map<string, unknown> =>
    new Map((Array.isArray(items) ? items : []).map((item) => [keyOf(item, list), item]));
  const [inherited, written, current, wanted] = [byKey(base), byKey(own), byKey(before), byKey(after)];
  const isNamed = (item: unknown): boolean => nameOf(item, list) !== undefined;
  const ownItems = [...written.values()];
  const merges =
    own === undefined ? base.some(isNamed) : ownItems.some((one) => directiveOf(one) ?? isNamed(one));
  if (!merges || ownItems.some(replacesList) || inherited.size < base.length || wanted.size < after.length)
    return undefined;
  // A merge keeps the order of the base. The place of a new object among the others has no effect.
  const order = [...new Set([...inherited.keys(), ...wanted.keys()])].filter((key) => wanted.has(key));
  if (list !== "objects" && !isDeepEqual(order, [...wanted.keys()])) return undefined;
  for (const key of new Set([...current.keys(), ...wanted.keys()])) {
    const versions = {
      base: inherited.get(key),
      own: written.get(key),
      before: current.get(key),
      after: wanted.get(key),
    };
    if (isDeepEqual(versions.before, versions.after)) continue;
    const item = overrideFor(versions);
    const name = keyFields(versions.after ?? versions.before, list);
    if (item === undefined) written.delete(key);
    else if (item === null) written.set(key, { ...name, [DIRECTIVE]: "delete" });
    else written.set(key, withName(item, name));
  }
  const items = [...written.values()];
  return items.some((one) => directiveOf(one) ?? isNamed(one)) ? items : [{ [DIRECTIVE]: "merge" }, ...items];
}

function withName(item: unknown, name: Readonly<Record<string, unknown>>): unknown {
  const metadata = { ...mappingAt(name, "metadata"), ...mappingAt(item, "metadata") };
  return { ...name, ...mappingAt(item), ...("metadata" in name && { metadata }) };
}

function replacingItems(
  after: readonly unknown[],
  own: unknown,
  list: string | undefined,
): readonly unknown[] {
  // A list of unnamed items replaces the inherited one anyway, but the directive avoids a warning.
  const isConfirmed = Array.isArray(own) ? own.some(directiveOf) : after.some(isMapping);
  const isNamed = after.some((item) => nameOf(item, list) !== undefined);
  return isConfirmed || isNamed ? [{ [DIRECTIVE]: "replace" }, ...after] : after;
}

function replacesList(item: unknown): boolean {
  return isDeepEqual(item, { [DIRECTIVE]: "replace" });
}

function directiveOf(data: unknown): unknown {
  return valueAt(data, [DIRECTIVE]);
}
