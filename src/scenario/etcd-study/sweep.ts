/**
 * Translates the deprecated `sweep` field of an EtcdStudy (version 0.1) into the same list of varied
 * parameters (axes) that the `vary` field produces.
 */
import { closestOf } from "../../base/spelling.js";
import type { Problems } from "../../kube/read/problems.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import { parsePath } from "../settings.js";
import { addProblem, findField, type Place } from "../shape.js";
import { type Axis, checkDistinct, listAxis } from "../variants.js";
import { type EtcdAxisInput, etcdVariantSchema } from "./schema.js";

/** `place` points to the root of the document. Validation errors are added to `problems`. */
export function translateSweep(input: readonly EtcdAxisInput[], place: Place, problems: Problems): Axis[] {
  return input.map((axis, index) => {
    const at = ["spec", "sweep", index];
    if (axis.path !== undefined) {
      const path = fieldPath(axis.path, [...at, "path"], place, problems);
      const name = axis.name ?? String(path?.at(-1) ?? axis.path);
      return listAxis(name, path, axis.values ?? [], [...at, "values"], place, problems);
    }
    const values = (axis.variants ?? []).map(({ name, set = {} }, variant) => ({
      label: name,
      text: name,
      settings: Object.entries(set).flatMap(([key, value]) => {
        const writtenAt = [...at, "variants", variant, "set", key];
        const path = fieldPath(key, writtenAt, place, problems);
        return path === undefined ? [] : [{ path, value, writtenAt }];
      }),
    }));
    checkDistinct(values, [...at, "variants"], place, problems);
    return { name: axis.name ?? "variant", values };
  });
}

/**
 * Parses a field path in `sweep`, which is relative to `spec`. Returns the path from the root of the
 * document. If the schema has no such field, it reports an error and returns undefined.
 */
function fieldPath(text: string, at: YamlPath, place: Place, problems: Problems): YamlPath | undefined {
  const path = parsePath(text);
  if (path === undefined || path[0] === "sweep") {
    const message = 'expected the path of a field below spec, such as "etcd.electionTimeout"';
    addProblem(place, at, { message, value: text }, problems);
    return undefined;
  }
  const { exists, depth, known } = findField(etcdVariantSchema, path);
  if (exists) return ["spec", ...path];
  const nearest = closestOf(String(path[depth]), known);
  const suggestion =
    nearest === undefined || !path.slice(0, depth).every((step) => typeof step === "string")
      ? undefined
      : path.with(depth, nearest).join(".");
  addProblem(
    place,
    at,
    { message: "expected the path of a field below spec", value: text, suggestion },
    problems,
  );
  return undefined;
}
