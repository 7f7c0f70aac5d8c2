/** Edits build on each other. Changes have the same result but do not, so that a patch can leave out any of them. */
import { present } from "../../base/assert.ts";
import { isDeepEqual, isMapping, isReordered, valueAt } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { isFilledCollection } from "../../kube/read/yaml-layout.ts";
import { ORDERED_KEY } from "../../scenario/extends/overrides.ts";
import type { EditedFiles } from "../fixes/files.ts";
import { type Edit, WrittenObjects } from "../manifests/edits.ts";

export interface Change {
  readonly edit: Edit;
  /** It is empty for a new object. */
  readonly path: YamlPath;
  /** The whole object, without any change and with all of them. */
  readonly before: Mapping | undefined;
  readonly after: Mapping;
}

export function changesOf(files: EditedFiles): Change[] {
  return netChanges(new WrittenObjects([...files.documents, files.opened.parsed.document]), files.edits);
}

export function netChanges(written: WrittenObjects, all: readonly Edit[]): Change[] {
  return [...new Set(all.map(({ object }) => object))].flatMap((object) => {
    const edits = all.filter((edit) => edit.object === object);
    const { before, after } = present(written.changes(edits)[0], "the edits have an object");
    const creation = edits.find((edit) => edit.op === "create");
    if (creation) return [{ edit: { ...creation, manifest: after }, path: [], before, after }];
    return changedPaths(before, after, []).map((path): Change => {
      const value = valueAt(after, path);
      const edit: Edit =
        value === undefined ? { op: "remove", object, path } : { op: "set", object, path, value };
      return { edit, path, before, after };
    });
  });
}

/** A list changes as a whole, unless it has the same named items as before. */
function changedPaths(before: unknown, after: unknown, path: YamlPath): YamlPath[] {
  if (isDeepEqual(before, after)) return [];
  if (path.at(-1) === ORDERED_KEY && isReordered(before, after)) return [path];
  const below = (step: string | number): YamlPath[] =>
    changedPaths(valueAt(before, [step]), valueAt(after, [step]), [...path, step]);
  // New keys come first, because the removal of the last key would remove the mapping.
  if (isMapping(before) && isMapping(after) && isFilledCollection(after))
    return Object.keys({ ...after, ...before }).flatMap(below);
  if (!Array.isArray(before) || !Array.isArray(after)) return [path];
  const namesOf = (items: readonly unknown[]): unknown[] => items.map((item) => valueAt(item, ["name"]));
  const hasSameItems = !namesOf(before).includes(undefined) && isDeepEqual(namesOf(before), namesOf(after));
  return hasSameItems ? [...after.keys()].flatMap(below) : [path];
}
