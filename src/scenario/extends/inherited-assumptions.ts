/** An entry of `spec.assumptions` names a field by its path, which an extending file can move, change or remove. */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { stepsOf } from "../assumptions.ts";
import { dataOf, subtree, type Tree, treeOf, withMember } from "./tree.ts";

/** Updates the assumptions that `spec` has inherited from `base`, and drops those whose value it no longer uses. */
export function withCurrentAssumptions(base: Tree | undefined, spec: Tree): Tree {
  const assumptions = subtree(spec, "assumptions");
  if (assumptions?.type !== "list") return spec;
  const items = assumptions.items.flatMap((item) => {
    // A placeholder is compared with the merged value.
    if (subtree(item, "placeholder") !== undefined) return [item];
    const field = subtree(item, "field");
    const path = dataOf(field);
    if (field === undefined || typeof path !== "string" || isWrittenBeside(field, spec)) return [item];
    const current = currentField(path, base, spec);
    return current === undefined || current.isChanged
      ? []
      : [withMember(item, "field", treeOf(current.path, field.place))];
  });
  return withMember(spec, "assumptions", { type: "list", place: assumptions.place, items });
}

/** Returns undefined if the field was in an item that has been deleted. */
function currentField(
  field: string,
  base: Tree | undefined,
  spec: Tree,
): { readonly path: string; readonly isChanged: boolean } | undefined {
  let before = base;
  let after: Tree | undefined = spec;
  const moved: number[] = [];
  for (const step of stepsOf(field)) {
    const indices: readonly number[] | undefined =
      after?.type === "list" && after !== before ? after.baseIndices : undefined;
    const next: string | number = typeof step === "number" ? (indices?.indexOf(step) ?? step) : step;
    if (next === -1) return undefined;
    if (typeof next === "number") moved.push(next);
    before = subtree(before, step);
    after = subtree(after, next);
  }
  // A mapping that the base lacks may set only some of the defaults that the assumption is about.
  const isPartial = before === undefined && after?.type === "mapping";
  const isReplaced = after === undefined || (isWrittenBeside(after, spec) && !isPartial);
  return {
    path: field.replaceAll(/\[\d+\]/g, () => `[${moved.shift()}]`),
    isChanged: isReplaced && !isDeepEqual(dataOf(before), dataOf(after)),
  };
}

/** Whether all of `tree` is in the same file as `spec`. */
function isWrittenBeside(tree: Tree, spec: Tree): boolean {
  if (tree.place.document !== spec.place.document) return false;
  if (tree.type === "scalar") return true;
  const children = tree.type === "list" ? tree.items : [...tree.members.values()];
  return children.every((child) => isWrittenBeside(child, spec));
}
