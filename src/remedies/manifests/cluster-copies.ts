/**
 * Clusters with their own values or overlays each have a copy of a workload, and the copies can differ. A fix is proposed for one
 * copy, and reaches another only where that has the same field. Otherwise it would overwrite what that cluster has chosen.
 *
 * For example, `web` has 1 replica in the west, 4 in the east, and none in a standby. The fix sees the western copy. Its second
 * replica reaches only that one, and its spread reaches all three.
 */
import { isDeepEqual, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { type Edit, editedObject, keyOfManifest, WrittenObjects } from "./edits.ts";

const REPLICA_FIELDS: readonly unknown[] = ["replicas", "minReplicas", "instances"];

/** Returns the copy of each object for which fixes are proposed: the first of those with the fewest replicas that run. */
export function weakestCopies(documents: readonly YamlDocument[]): YamlDocument[] {
  const replicasOf = ({ data }: YamlDocument): number => {
    const [count = 1] = REPLICA_FIELDS.flatMap((field) => mappingAt(data, "spec")[String(field)] ?? []);
    return count === 0 ? Number.MAX_SAFE_INTEGER : Number(count);
  };
  return [...Map.groupBy(documents, ({ data }) => keyOfManifest(mappingAt(data))).values()].flatMap(
    (copies) => copies.toSorted((a, b) => replicasOf(a) - replicasOf(b)).slice(0, 1),
  );
}

/** `edits` were proposed for the `weakest` copies. Returns those that are right for the objects in `documents` too. */
export function editsForCopies(
  edits: readonly Edit[],
  weakest: readonly YamlDocument[],
  documents: readonly YamlDocument[],
): Edit[] {
  const [proposedFor, copies] = [new WrittenObjects(weakest), new WrittenObjects(documents)];
  return edits.filter((edit) => {
    const [model, copy] = [proposedFor, copies].map((objects) => objects.get(editedObject(edit))?.manifest);
    return model === undefined || copy === undefined || fitsCopy(edit, model, copy);
  });
}

function fitsCopy(edit: Edit, model: Mapping, copy: Mapping): boolean {
  const isSame = (path: YamlPath): boolean => isDeepEqual(valueAt(model, path), valueAt(copy, path));
  if (edit.op === "set" && REPLICA_FIELDS.includes(edit.path.at(-1))) {
    const count = Number(valueAt(copy, edit.path) ?? 1);
    return isSame(edit.path) || (count > 0 && count < Number(edit.value));
  }
  // A budget or a spread repeats the selector of the pods.
  if (!isSame(["spec", "selector"])) return false;
  if (edit.op === "create") return true;
  const { path } = edit;
  return (
    isSame(path) &&
    path.every((step, depth) => typeof step === "string" || isSame([...path.slice(0, depth + 1), "name"]))
  );
}
