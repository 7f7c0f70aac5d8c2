/** Renders a changed object as a kustomize patch. A patch has only what changes, because the rest can hold credentials. */

import { isDeepEqual, isMapping, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { ObjectChange } from "../../remedies/manifests/edits.ts";

/** The API groups of the edited kinds for which kustomize has a schema. In other kinds, a merge replaces every list. */
const BUILT_IN_GROUPS: ReadonlySet<string> = new Set(["", "apps", "batch"]);

/** The lists that a patch may repeat as a whole. They hold only placement rules. */
const PLACEMENT_LISTS: ReadonlySet<unknown> = new Set([
  "tolerations",
  "topologySpreadConstraints",
  "nodeSelectorTerms",
  "requiredDuringSchedulingIgnoredDuringExecution",
  "preferredDuringSchedulingIgnoredDuringExecution",
]);

export interface Patch {
  readonly text: string;
  /** The object that a JSON patch applies to. A strategic merge patch and a new object name it themselves. */
  readonly target?: Mapping;
}

/** Returns the patches and the new objects as YAML documents. */
export function patchText(changes: readonly ObjectChange[]): string {
  return changes.map((change) => patchOf(change).text).join("---\n");
}

/** `identity` names the object, if the patch must do that otherwise than by its final name and namespace. */
export function patchOf({ before, after }: ObjectChange, identity?: Mapping): Patch {
  if (before === undefined) return { text: writeYaml(after) };
  const { apiVersion, kind } = after;
  const { name, namespace } = identity ?? (after.metadata as Mapping);
  const metadata = namespace ? { name, namespace } : { name };
  const group = groupOf(apiVersion);
  const hasSchema = BUILT_IN_GROUPS.has(group);
  const paths = changedPaths(before, after, []);
  // A merge would repeat the other items of a list, such as the variables of a container.
  const isMerged = (path: YamlPath): boolean =>
    path.every((step, depth) => typeof step === "string" || (hasSchema && path[depth - 1] === "containers"));
  if (paths.every(isMerged)) {
    const { metadata: changed, ...fields } = difference(before, after, "", hasSchema) as Mapping;
    const head = { apiVersion, kind, metadata: { ...metadata, ...mappingAt(changed) } };
    return { text: writeYaml({ ...head, ...fields }) };
  }
  const operations = paths.flatMap((path) => jsonOperations(before, after, path));
  return {
    text: `# A JSON patch for the ${kind} ${name}\n${writeYaml(operations)}`,
    target: { group, kind, ...metadata },
  };
}

function difference(before: unknown, after: unknown, key: string, hasSchema: boolean): unknown {
  if (hasSchema && Array.isArray(before) && Array.isArray(after)) {
    // kustomize moves the containers that a patch names to the front, so the patch names all of them.
    if (key === "containers") {
      return after.map((container: Mapping, index) => ({
        name: container.name,
        ...(difference(before[index], container, "", hasSchema) as Mapping),
      }));
    }
    // Merging by topologyKey could neither remove a constraint nor tell two with the same key apart.
    if (key === "topologySpreadConstraints") return [...after, { $patch: "replace" }];
  }
  if (!isMapping(before) || !isMapping(after)) return after;
  const changed = Object.keys({ ...before, ...after }).filter((one) => !isDeepEqual(before[one], after[one]));
  return Object.fromEntries(
    changed.map((one) => [one, difference(before[one], after[one], one, hasSchema) ?? null]),
  );
}

/** The items of a list keep their indices unless it gets shorter, or holds placement rules. */
function changedPaths(before: unknown, after: unknown, path: YamlPath): YamlPath[] {
  if (isDeepEqual(before, after)) return [];
  const below = (step: string | number): YamlPath[] =>
    changedPaths(valueAt(before, [step]), valueAt(after, [step]), [...path, step]);
  if (isMapping(before) && isMapping(after)) return Object.keys({ ...before, ...after }).flatMap(below);
  if (!Array.isArray(before) || !Array.isArray(after) || PLACEMENT_LISTS.has(path.at(-1))) return [path];
  return after.length < before.length ? [path] : [...after.keys()].flatMap(below);
}

/** The tests make kustomize fail, instead of changing the wrong item, if a list has been reordered since the check. */
function jsonOperations(before: Mapping, after: Mapping, path: YamlPath): Mapping[] {
  const tests = path.flatMap((step, depth) => {
    const name = [...path.slice(0, depth + 1), "name"];
    const value = typeof step === "number" ? valueAt(before, name) : undefined;
    return value === undefined ? [] : [{ op: "test", path: jsonPointer(name), value }];
  });
  const value = valueAt(after, path);
  const pointer = jsonPointer(path);
  // In a mapping, `add` also replaces a member. In a list, it inserts an item.
  const op = typeof path.at(-1) === "number" && valueAt(before, path) !== undefined ? "replace" : "add";
  return [...tests, value === undefined ? { op: "remove", path: pointer } : { op, path: pointer, value }];
}

/** RFC 6901. */
function jsonPointer(path: YamlPath): string {
  return path.map((step) => `/${String(step).replaceAll("~", "~0").replaceAll("/", "~1")}`).join("");
}
