/** Words a change that the merge has not kept. A value that the form has is named as there, and any other by its path. */

import { mappingAt } from "../../../base/units/plain-data.ts";
import { flowText } from "../../../kube/read/yaml-layout.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { type Folder, GENERATED_FILE } from "../messages.ts";
import { choiceText, fieldName } from "../values/entries.ts";
import { formOf } from "../values/form.ts";
import { ownerOf } from "../values/subjects.ts";
import { displayNamesOf, documentKey, isScenario, isWorkload, rowName } from "./documents.ts";
import { keyedPath } from "./item-keys.ts";
import type { Loss } from "./three-way.ts";

/** A document that is being merged. */
export interface MergedPlace {
  /** The study as the user had it. */
  readonly study: Folder;
  readonly file: string;
  readonly data: unknown;
}

const VALUE_LENGTH_MAX = 80;

export function lossText(place: MergedPlace, { path, value, replacement }: Loss): string {
  const field = fieldAt(place, path);
  const shown = (data: unknown): string => {
    const text = typeof data === "string" ? data : flowText(data);
    if (field !== undefined) return choiceText(text);
    return text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX)}…` : text;
  };
  const subject = field ?? [documentName(place), ...stepsOf(path)].join(" › ");
  if (value === undefined) return `${subject}: you had deleted it, but it has changed and is back`;
  if (replacement === undefined)
    return `${subject}: ${path === "" ? "it" : shown(value)} has no place any more`;
  return `${subject}: ${shown(value)} is now ${shown(replacement)}`;
}

export function documentName({ study, file, data }: MergedPlace): string {
  if (isWorkload(data)) return rowName(data, displayNamesOf(study));
  if (!isScenario(data)) return documentKey(data);
  // The form has the values of the main scenario, whose file the user need not know.
  return file.split("/").at(-1) === GENERATED_FILE ? "Values" : file;
}

function fieldAt({ study, file, data }: MergedPlace, path: string): string | undefined {
  for (const field of formOf(study).fields) {
    const place = field.places.find(
      (other) => other.file === file && keyedPath(data, ["spec", ...other.path]) === path,
    );
    if (place === undefined) continue;
    // A field that several stores share stays in the form, so the line says whose value it was.
    const isShared = field.subject === "" && field.places.length > 1;
    if (!isShared) return fieldName(field);
    const spec = mappingAt(data, "spec") as ScenarioSpec;
    return fieldName({ ...field, owner: ownerOf(spec, place.path, displayNamesOf(study)) });
  }
  return undefined;
}

/** `spec.data[statefulset/default/db].size` has the steps `data`, `db` and `size`. */
function stepsOf(path: string): string[] {
  return [...path.replace(/^spec\./, "").matchAll(/\[([^\]]*)\]|[^.[\]]+/g)]
    .map(([field, item]) => item?.replace(/\b[a-z]+\/[^/ ]+\//g, "") ?? field)
    .filter(Boolean);
}
