/**
 * Merges a scenario into the one that it extends, with the conventions of Kubernetes' strategic merge patch: mappings
 * merge, `null` removes a key, named items merge by name, and `$patch` deletes or replaces.
 *
 * There are two differences. Items keep the order of the base, because it decides node names and the baseline policy.
 * And it is an error to remove what does not exist, because a typo would otherwise simulate the unchanged design.
 */

import { z } from "zod";
import { mappingAt } from "../../base/units/plain-data.ts";
import { countText } from "../../base/words.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { fieldsOf, type Schemas, schemasBelow } from "../schema-walk.ts";
import { addProblem, addUnknown } from "../shape.ts";
import { storedKey } from "../spellings.ts";
import { hasOtherKeys, keyOf, nameOf } from "./item-keys.ts";
import { dataOf, type ListTree, type MappingTree, subtree, type Tree } from "./tree.ts";

export const DIRECTIVE = "$patch";
export const DIRECTIVES: readonly string[] = ["merge", "replace", "delete"];

/** The result has no directives. A merged mapping or list has the position that it has in `patch`. */
export function merged(base: Tree | undefined, patch: Tree, schemas: Schemas, problems: Problems): Tree {
  switch (patch.type) {
    case "scalar":
      return patch;
    case "list":
      return mergedList(base?.type === "list" ? base.items : [], patch, schemas, problems);
    case "mapping": {
      const inherits =
        base?.type === "mapping" && directiveOf(patch) !== "replace" && !choosesAnother(base, patch, schemas);
      return mergedMapping(inherits ? base.members : new Map(), patch, schemas, problems);
    }
  }
}

/** A mapping that has exactly one key, such as a failure's `scope`, cannot keep the inherited one beside a new one. */
function choosesAnother(base: MappingTree, patch: MappingTree, schemas: Schemas): boolean {
  return (
    schemas.some((schema) => z.globalRegistry.get(schema)?.maxProperties === 1) &&
    [...patch.members].some(([key, member]) => key !== DIRECTIVE && !isRemoval(member) && !subtree(base, key))
  );
}

function mergedMapping(
  base: MappingTree["members"],
  patch: MappingTree,
  schemas: Schemas,
  problems: Problems,
): MappingTree {
  const members = new Map(base);
  const fields = fieldsOf(schemas);
  const known = [...base.keys()];
  // The files may spell a field differently. Two spellings in one file both stay, so that validation reports them.
  const unmatched = new Map(known.map((key) => [storedKey(key, fields) ?? key, key]));
  for (const [written, member] of patch.members) {
    const field = storedKey(written, fields);
    const key = unmatched.get(field ?? written) ?? written;
    unmatched.delete(field ?? written);
    warnOfEmptyKey(base.get(key), member, problems);
    if (PATCH_KEYS.test(written)) checkDirective(written, member, problems);
    else if (!isRemoval(member))
      members.set(key, merged(base.get(key), member, schemasBelow(schemas, written), problems));
    else if (!members.delete(key) && field === undefined && base.size > 0 && key !== "creationTimestamp")
      addUnknown(member.place, [], { what: "an inherited key to remove", value: written, known }, problems);
  }
  // The order of keys can matter, as in `etcd.members`. A mapping that is written in full has its own.
  const order = [...patch.members.keys()];
  const entries = [...members];
  if (entries.every(([key]) => patch.members.has(key)))
    entries.sort(([a], [b]) => order.indexOf(a) - order.indexOf(b));
  return { ...patch, members: new Map(entries) };
}

/** YAML reads a key whose content is all commented out as null, and the result could pass without what that removes. */
function warnOfEmptyKey(inherited: Tree | undefined, member: Tree, problems: Problems): void {
  const { document, at } = member.place;
  if ((dataOf(inherited) ?? null) === null || !isRemoval(member) || !document.isEmptyAt?.(at)) return;
  const message =
    inherited?.type === "list"
      ? 'this drops every inherited item; write "[]" to confirm'
      : `this drops ${inherited?.type === "mapping" ? "every inherited field" : "the inherited value"}; write "null" to confirm`;
  addProblem(member.place, [], { message, warning: "overridden" }, problems);
}

function mergedList(base: readonly Tree[], patch: ListTree, schemas: Schemas, problems: Problems): ListTree {
  const list = patch.place.at.at(-1);
  const own = patch.items.filter((item) => !isListDirective(item));
  const inherited = mergesItems(patch) ? base : [];
  warnOfDroppedItems(base, patch, problems);
  const keyOfItem = (item: Tree): string => keyOf(dataOf(item), list);
  const known = inherited.map(keyOfItem);
  const indices = Map.groupBy([...known.keys()], (index) => known[index]);
  const targets = new Map<Tree, number | undefined>();
  for (const [value, items] of Map.groupBy(own, keyOfItem)) {
    const matches = indices.get(value) ?? [];
    for (const [nth, item] of items.entries()) {
      targets.set(item, matches[nth]);
      if (matches.length > items.length) {
        const message = `expected all ${matches.length} inherited items with this name, in their order`;
        addProblem(item.place, [], { message, value }, problems);
      } else if (matches[nth] === undefined && directiveOf(item) !== undefined) {
        const what = `an inherited item to ${directiveOf(item) === "delete" ? "delete" : "change"}`;
        addUnknown(item.place, [], { what, value, known }, problems);
      }
    }
  }
  const slots: (Tree | undefined)[] = [...inherited];
  for (const item of own) {
    const index = targets.get(item) ?? slots.length;
    const isDeleted = directiveOf(item) === "delete";
    slots[index] = isDeleted ? undefined : merged(slots[index], item, schemasBelow(schemas, 0), problems);
  }
  const baseIndices = slots.flatMap((item, index) => (item ? [index < inherited.length ? index : -1] : []));
  const items = slots.filter((item) => item !== undefined);
  return { ...patch, items, ...(inherited.length > 0 && { baseIndices }) };
}

/** A user who changes one link or objective rarely means to remove the others, and the result could pass without them. */
function warnOfDroppedItems(base: readonly Tree[], patch: ListTree, problems: Problems): void {
  const { items, place } = patch;
  const list = place.at.at(-1);
  const hasKeys =
    list === "do" || hasOtherKeys(list) || base.some((item) => nameOf(dataOf(item), list) !== undefined);
  if (!hasKeys || items.length === 0 || items.some(directiveOf) || mergesItems(patch)) return;
  const dropped = droppedText(base.map(dataOf), items.map(dataOf), list);
  if (dropped === undefined) return;
  // Steps have no names, so a merge cannot change one.
  const keep =
    list === "do"
      ? `repeat every step to change one, or add the item "- ${DIRECTIVE}: merge" to append these`
      : `add the item "- ${DIRECTIVE}: merge" to keep the others`;
  const message = `this list replaces the inherited one and drops ${dropped}; ${keep}, or "- ${DIRECTIVE}: replace" to confirm`;
  addProblem(place, [], { message, warning: "overridden" }, problems);
}

/** Names the items of `base` that `items` lacks, or else a field that a repeated item lacks, such as a timeout. */
function droppedText(base: readonly unknown[], items: readonly unknown[], list: unknown): string | undefined {
  if (list === "do")
    return items.length < base.length ? countText(base.length - items.length, "step") : undefined;
  const unmatched = Map.groupBy(items, (item) => keyOf(item, list));
  const pairs = base
    .filter((item) => hasOtherKeys(list) || nameOf(item, list) !== undefined)
    .map((item) => {
      const key = keyOf(item, list);
      return { key, before: item, after: unmatched.get(key)?.shift() };
    });
  const dropped = pairs.filter(({ after }) => after === undefined).map(({ key }) => key);
  if (dropped.length > 0) return `${countText(dropped.length, "item")}, such as "${dropped[0]}"`;
  for (const { key, before, after } of pairs) {
    const field = Object.keys(mappingAt(before)).find((one) => !(one in mappingAt(after)));
    if (field !== undefined) return `the field "${field}" of "${key}"`;
  }
  return undefined;
}

function mergesItems({ items, place }: ListTree): boolean {
  if (items.some((item) => isListDirective(item) && directiveOf(item) === "replace")) return false;
  return items.some((item) => (directiveOf(item) ?? nameOf(dataOf(item), place.at.at(-1))) !== undefined);
}

/** An item that is only `$patch: replace` or `$patch: merge` applies to its list. */
function isListDirective(item: Tree): boolean {
  const directive = directiveOf(item);
  return (
    item.type === "mapping" && item.members.size === 1 && (directive === "replace" || directive === "merge")
  );
}

function isRemoval(tree: Tree): boolean {
  return tree.type === "scalar" ? tree.value === null : directiveOf(tree) === "delete";
}

function directiveOf(tree: Tree): unknown {
  return tree.type === "mapping" ? dataOf(tree.members.get(DIRECTIVE)) : undefined;
}

/** All directives of a strategic merge patch. kubectl generates the last three, and people rarely write them. */
const PATCH_KEYS = /^\$(?:patch$|retainKeys$|setElementOrder\/|deleteFromPrimitiveList\/)/;

function checkDirective(key: string, member: Tree, problems: Problems): void {
  const value = String(dataOf(member));
  if (key !== DIRECTIVE)
    addProblem(
      member.place,
      [],
      { message: `expected ${DIRECTIVE}, the only supported directive` },
      problems,
    );
  else if (!DIRECTIVES.includes(value))
    addUnknown(member.place, [], { what: "a directive", value, known: DIRECTIVES }, problems);
}
