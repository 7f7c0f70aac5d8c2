/**
 * Records assumptions, each with the line at which the user can change it: those that a scenario declares in
 * `spec.assumptions`, and those that the compiler makes.
 *
 * A generated scenario marks its guesses as placeholders, and the user should not have to delete a mark after replacing the
 * value. An entry with `placeholder` therefore counts only while its field still has that value. For example,
 * `{ field: "workload.traffic[].rate", placeholder: 100 }` is recorded at the first rate that is 100, and not at all once
 * none is.
 */

import type { Assumption } from "../base/assumption.ts";
import { isDeepEqual, valueAt } from "../base/units/plain-data.ts";
import type { Problems } from "../kube/read/problems.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { inventedRates } from "./invented-rates.ts";
import { shownPath } from "./paths.ts";
import type { ScenarioSpec } from "./schema/scenario.ts";
import { addProblem, type Place } from "./shape.ts";
import { pathAsWritten } from "./spellings.ts";

type Marks = Pick<
  Assumption,
  "fact" | "field" | "isKey" | "decidesResult" | "isPlaceholder" | "isAboutPlacement"
>;

export type DeclaredAssumption = NonNullable<ScenarioSpec["assumptions"]>[number];

/** Marks an assumption that the summary never hides, such as one that decides whether an application serves. */
export const KEY: Marks = { isKey: true };
/** Marks an assumption without which a failure could have another result. */
export const DECIDING: Marks = { ...KEY, decidesResult: true };
const PLACEHOLDER: Marks = { ...KEY, isPlaceholder: true };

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

/**
 * Records the entries of `spec.assumptions`. `place` is the position of `spec`. A screen shows only the first few, so the inherited
 * ones come last: the answer of damaged-data.yaml rests on its backup, and hardly on the DNS name of the study that it extends.
 */
export function addDeclaredAssumptions(spec: ScenarioSpec, place: Place, problems: Problems): void {
  const isInherited = (index: number): boolean =>
    locationOf(place, ["assumptions", index]).file !== place.document.file;
  const entries = [...(spec.assumptions ?? []).entries()];
  entries.sort(([a], [b]) => Number(isInherited(a)) - Number(isInherited(b)));
  for (const [index, entry] of entries) {
    const { advice, field, placeholder, unexplained, missed } = entry;
    const text = advice === undefined ? entry.text : `${entry.text}; ${advice}`;
    const fact = advice === undefined ? {} : { fact: entry.text };
    const entryPath = ["assumptions", index];
    if (entry.proposed !== undefined) {
      // Only a printed report reads it (proposals.ts).
      for (const key of Object.keys(entry).filter((name) => name !== "text" && name !== "proposed"))
        addProblem(place, [...entryPath, key], { message: "expected only text beside proposed" }, problems);
    } else if (unexplained || missed) {
      // A drill or a table has something that the model does not reproduce. That is a problem, and no value that was chosen.
      const warning = { message: text, warning: "differentDrill" } as const;
      addProblem(place, entryPath, { ...warning, ...(missed && { isMiss: true }) }, problems);
    } else if (placeholder !== undefined && field === undefined) {
      addProblem(place, entryPath, { message: "expected the field that has the placeholder" }, problems);
    } else {
      const [unchangedPath] = inventedPaths(spec, entry);
      if (unchangedPath !== undefined)
        addAssumption(place, unchangedPath, text, problems, {
          ...(field && { field }),
          ...PLACEHOLDER,
          ...fact,
        });
      else if (placeholder === undefined)
        addAssumption(place, field ?? entryPath, text, problems, { ...marksOf(entry), ...fact });
    }
  }
}

function marksOf({ field, decidesResult, accepts, ignores }: DeclaredAssumption): Marks {
  if (decidesResult || ignores !== undefined) return DECIDING;
  const isKey = accepts !== undefined || field === "workload.calls" || field?.startsWith("autoscaling.");
  return isKey ? KEY : {};
}

/** Returns the first path that matches `field` and still has the placeholder. */
export function placeholderPath(spec: object, field: string, placeholder: unknown): YamlPath | undefined {
  return placeholderPaths(spec, field, placeholder)[0];
}

/** Returns the paths that still have the value which the assumption says is invented. */
export function inventedPaths(
  spec: ScenarioSpec,
  { text, field = "", placeholder }: DeclaredAssumption,
): YamlPath[] {
  return placeholder === undefined ? inventedRates(spec, text) : placeholderPaths(spec, field, placeholder);
}

/** A placeholder is an entry of `spec.assumptions`, however many values it has left. Every count of them is a count of these texts. */
export function placeholderTexts(spec: ScenarioSpec): Set<string> {
  const entries = (spec.assumptions ?? []).filter((entry) => inventedPaths(spec, entry).length > 0);
  return new Set(entries.map(({ text }) => text));
}

function placeholderPaths(spec: object, field: string, placeholder: unknown): YamlPath[] {
  return matchingPaths(spec, field).filter((path) => isDeepEqual(valueAt(spec, path), placeholder));
}

/**
 * Returns the paths that a pattern such as `actors[].do[promoteReplica].duration` matches. A pattern need not give an index,
 * so that adding or removing another item does not hide a placeholder.
 */
export function matchingPaths(spec: object, field: string): YamlPath[] {
  let paths: YamlPath[] = [[]];
  for (const [name, selector] of field.matchAll(/\[([^\]]*)\]|[^.[\]]+/g))
    paths = paths.flatMap((path) =>
      selector === undefined ? [pathAsWritten(spec, [...path, name])] : selectedItems(spec, path, selector),
    );
  return paths;
}

/** An empty selector matches every item. Any other is an item's index, its `name`, its `of`, or a key that it has, or several with `|`. */
function selectedItems(spec: object, listPath: YamlPath, selector: string): YamlPath[] {
  const list = valueAt(spec, listPath);
  if (!Array.isArray(list)) return [];
  const words = selector.split("|");
  return list.flatMap((item: unknown, index) => {
    const identifiers = ["", String(index), valueAt(item, ["name"]), valueAt(item, ["of"])];
    const isSelected = words.some(
      (word) => identifiers.includes(word) || valueAt(item, [word]) !== undefined,
    );
    return isSelected ? [[...listPath, index]] : [];
  });
}

/** Gives a `shownFile` to each assumption that is in a file which the scenario extends. */
export function withShownFiles(
  assumptions: readonly Assumption[],
  document: Place["document"],
): Assumption[] {
  return assumptions.map((assumption) =>
    document.baseFiles?.includes(assumption.file)
      ? { ...assumption, shownFile: shownPath(document, assumption.file) }
      : assumption,
  );
}

export function locationOf(
  { document, at, writtenAt }: Place,
  below: YamlPath,
): { file: string; line?: number } {
  const path = [...at, ...below];
  const { file = document.file, line } = document.positionOf(
    pathAsWritten(document.data, writtenAt?.(path) ?? path),
  );
  return { file, ...(line === undefined ? {} : { line }) };
}

/** Splits a path such as `workload.traffic[0].rate`. */
export function stepsOf(field: string): YamlPath {
  return [...field.matchAll(/\[([0-9]+)\]|[^.[\]]+/g)].map(([name, index]) =>
    index === undefined ? name : Number(index),
  );
}
