/** Records assumptions: those that a scenario declares, and those that the compiler makes. */
import type { Problems } from "../kube/read/problems.js";
import type { YamlPath } from "../kube/read/yaml-document.js";
import type { ScenarioSpec } from "./schema/scenario.js";
import type { Place } from "./shape.js";
import { pathAsWritten } from "./spellings.js";

/**
 * Records an assumption at a path below `place`, which is where the user can change it. If the field is
 * absent, the line is that of its nearest parent.
 */
export function addAssumption(
  place: Place,
  below: YamlPath,
  text: string,
  problems: Problems,
  field?: string,
): void {
  problems.assume({ text, ...locationOf(place, below), ...(field !== undefined && { field }) });
}

/** Records an assumption that decides whether an application serves, which the summary never hides. */
export function addKeyAssumption(place: Place, below: YamlPath, text: string, problems: Problems): void {
  problems.assume({ text, ...locationOf(place, below), isKey: true });
}

/** Records an assumption without which a failure could have another result. */
export function addDecidingAssumption(place: Place, below: YamlPath, text: string, problems: Problems): void {
  problems.assume({ text, ...locationOf(place, below), isKey: true, decidesResult: true });
}

/** Records a key assumption about a field below `spec`, whose position is `place`. */
export function addFieldAssumption(place: Place, field: string, text: string, problems: Problems): void {
  problems.assume({ text, ...locationOf(place, stepsOf(field)), field, isKey: true });
}

/** Records the entries of `spec.assumptions`. `place` is the position of `spec`. */
export function addDeclaredAssumptions(
  { assumptions = [] }: ScenarioSpec,
  place: Place,
  problems: Problems,
): void {
  for (const [index, { text, field, decidesResult, accepts }] of assumptions.entries()) {
    const isKey =
      decidesResult ||
      accepts !== undefined ||
      field === "workload.calls" ||
      field?.startsWith("autoscaling.");
    problems.assume({
      text,
      ...locationOf(place, field === undefined ? ["assumptions", index] : stepsOf(field)),
      ...(field !== undefined && { field }),
      ...(isKey && { isKey }),
      ...(decidesResult && { decidesResult }),
    });
  }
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
