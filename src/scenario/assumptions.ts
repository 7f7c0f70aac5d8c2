/** Records assumptions: those that a scenario declares, and those that the compiler makes. */
import type { Assumption } from "../base/assumption.js";
import { isDeepEqual, valueAt } from "../base/units/plain-data.js";
import type { Problems } from "../kube/read/problems.js";
import type { YamlPath } from "../kube/read/yaml-document.js";
import { shownPath } from "./paths.js";
import type { ScenarioSpec } from "./schema/scenario.js";
import { addProblem, type Place } from "./shape.js";
import { pathAsWritten } from "./spellings.js";

type Marks = Pick<Assumption, "field" | "isKey" | "decidesResult" | "isPlaceholder">;

/** Marks an assumption that the summary never hides, such as one that decides whether an application serves. */
export const KEY: Marks = { isKey: true };
/** Marks an assumption without which a failure could have another result. */
export const DECIDING: Marks = { ...KEY, decidesResult: true };

/**
 * Records an assumption at a path below `place`, which is where the user can change it. If the field is absent, the line
 * is that of its nearest parent. A path such as `workload.calls` is also the assumption's `field`.
 */
export function addAssumption(
  place: Place,
  below: YamlPath | string,
  text: string,
  problems: Problems,
  marks: Marks = {},
): void {
  const [path, field] = typeof below === "string" ? [stepsOf(below), { field: below }] : [below, {}];
  problems.assume({ text, ...locationOf(place, path), ...field, ...marks });
}

/** Records the entries of `spec.assumptions`. `place` is the position of `spec`. */
export function addDeclaredAssumptions(spec: ScenarioSpec, place: Place, problems: Problems): void {
  for (const [index, { text, field, decidesResult, accepts, placeholder, unexplained, missed }] of (
    spec.assumptions ?? []
  ).entries()) {
    if (unexplained || missed) {
      addProblem(
        place,
        ["assumptions", index],
        { message: text, severity: "warning", isUnmodelled: true, ...(missed && { isMiss: true }) },
        problems,
      );
      continue;
    }
    if (placeholder !== undefined) {
      const path = placeholderPath(spec, field ?? "", placeholder);
      if (field === undefined)
        addProblem(
          place,
          ["assumptions", index],
          { message: "expected the field that has the placeholder" },
          problems,
        );
      else if (path !== undefined)
        addAssumption(place, path, text, problems, { field, ...KEY, isPlaceholder: true });
      continue;
    }
    const isKey = accepts !== undefined || field === "workload.calls" || field?.startsWith("autoscaling.");
    const marks = decidesResult ? DECIDING : isKey ? KEY : {};
    addAssumption(place, field ?? ["assumptions", index], text, problems, marks);
  }
}

/** Returns the first path that matches `field` and still has the placeholder. */
export function placeholderPath(spec: object, field: string, placeholder: unknown): YamlPath | undefined {
  return matchingPaths(spec, field).find((path) => isDeepEqual(valueAt(spec, path), placeholder));
}

/** Items are matched by a pattern, so that adding or removing another item does not hide a placeholder. */
export function matchingPaths(spec: object, field: string): YamlPath[] {
  let paths: YamlPath[] = [[]];
  for (const [name, key] of field.matchAll(/\[([^\]]*)\]|[^.[\]]+/g))
    paths = paths.flatMap((path) => {
      if (key === undefined) return [pathAsWritten(spec, [...path, name])];
      const list = valueAt(spec, path);
      return (Array.isArray(list) ? list : []).flatMap((item: unknown, index) =>
        ["", String(index), valueAt(item, ["name"]), valueAt(item, ["of"])].includes(key) ||
        valueAt(item, [key]) !== undefined
          ? [[...path, index]]
          : [],
      );
    });
  return paths;
}

export function withShownFiles(
  assumptions: readonly Assumption[],
  document: Place["document"],
): Assumption[] {
  return assumptions.map((one) =>
    document.baseFiles?.includes(one.file) ? { ...one, shownFile: shownPath(document, one.file) } : one,
  );
}

export function locationOf(
  { document, at, writtenAt }: Place,
  below: YamlPath,
): { file: string; line?: number } {
  const here = [...at, ...below];
  const { file = document.file, line } = document.positionOf(
    pathAsWritten(document.data, writtenAt?.(here) ?? here),
  );
  return { file, ...(line === undefined ? {} : { line }) };
}

/** Splits a path such as `workload.traffic[0].rate`. */
export function stepsOf(field: string): YamlPath {
  return [...field.matchAll(/\[([0-9]+)\]|[^.[\]]+/g)].map(([name, index]) =>
    index === undefined ? name : Number(index),
  );
}
