/** Identifies the items of a list by what they are about, so that they can be found again after others were added or removed. */

import { isMapping, textAt, valueAt } from "../../../base/units/plain-data.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";

/** The fields that say what an item without a name is about. */
const SUBJECTS = [
  "metric",
  "of",
  "between",
  "service",
  "from",
  "to",
  "kind",
  "topologyKey",
  "text",
  "$patch",
];
/** The fields of a runbook's step that are not its action. */
const STEP_OPTIONS = ["duration", "cluster"];

/** `field` is the list's own key. Items that are about the same are told apart by their order. */
export function keyedItems(list: readonly unknown[], field: string): Map<string, unknown> {
  const items = new Map<string, unknown>();
  for (const item of list) {
    const subject = subjectOf(item, field);
    let key = subject;
    for (let count = 2; items.has(key); count++) key = `${subject} (${count})`;
    items.set(key, item);
  }
  return items;
}

/** Returns the path with keys in place of indexes, such as `spec.data[statefulset/default/db].size`. */
export function keyedPath(data: unknown, path: YamlPath): string {
  return path.reduce<string>((text, step, depth) => {
    if (typeof step === "string") return fieldPath(text, step);
    const list = valueAt(data, path.slice(0, depth));
    const keys = Array.isArray(list) ? [...keyedItems(list, String(path[depth - 1])).keys()] : [];
    return `${text}[${keys[step]}]`;
  }, "");
}

export function fieldPath(parent: string, field: string): string {
  return parent === "" ? field : `${parent}.${field}`;
}

function subjectOf(item: unknown, field: string): string {
  if (!isMapping(item)) return JSON.stringify(item);
  if (typeof item.name === "string") return item.name;
  if (field === "do") return stepSubject(item);
  const words = SUBJECTS.flatMap((key) =>
    [item[key]]
      .flat()
      .filter((one) => typeof one === "string")
      .sort(),
  );
  return [...words, textAt(item, "metadata", "name"), failuresOf(item)].filter(Boolean).join(" ");
}

function stepSubject(step: Readonly<Record<string, unknown>>): string {
  const [action = ""] = Object.keys(step).filter((key) => !STEP_OPTIONS.includes(key));
  return `${action} ${textAt(step, action, "of")}`.trim();
}

/** The failures under which an objective holds depend on the sites, but a study has only these two kinds. */
function failuresOf({ under }: Readonly<Record<string, unknown>>): string {
  if (under === undefined) return "";
  return [under].flat().includes("anyNode") ? "locally" : "in a disaster";
}
