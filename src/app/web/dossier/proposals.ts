/** Records in the files which values a fix has chosen, so that a downloaded study still marks them as proposed, and can take them back. */

import { present } from "../../../base/assert.ts";
import {
  isDeepEqual,
  isMapping,
  listAt,
  textAt,
  valueAt,
  withValue,
} from "../../../base/units/plain-data.ts";
import { Problems } from "../../../kube/read/problems.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../kube/read/texts.ts";
import { readYaml } from "../../../kube/read/yaml-reader.ts";
import { spliceYaml } from "../../../kube/read/yaml-splice.ts";
import { manifestsIn } from "../../../scenario/proposals.ts";
import { parseScenario } from "../../../scenario/scenario.ts";
import type { ProposedValue } from "../../../scenario/schema/scenario.ts";

export interface AppliedFixes {
  /** The scenario that the fixes were found for. */
  readonly path: string;
  readonly before: readonly TextFile[];
  readonly after: readonly TextFile[];
  /** Describes each fix. */
  readonly items: readonly string[];
}

/** Whatever YAML can hold. */
type Value = ProposedValue["value"];

/** Returns `after` with the record. */
export function withProposals({ path, before, after, items }: AppliedFixes): readonly TextFile[] {
  const [oldSpec, newSpec] = [before, after].map((files) => specOf(path, files));
  // Opening an invalid scenario reports its errors.
  if (oldSpec === undefined || newSpec === undefined) return after;
  const oldObjects = manifestsIn(differing(before, after));
  const proposed = [
    ...changedValues(oldSpec, newSpec, ""),
    ...[...manifestsIn(differing(after, before))].flatMap(([object, manifest]) =>
      changedValues(oldObjects.get(object) ?? identityOf(manifest), manifest, "").map((changed) => ({
        object,
        ...changed,
      })),
    ),
  ];
  if (proposed.length === 0) return after;
  const entry = { text: items.join("\n") || "the changes of a fix", proposed };
  return after.map((file) => (file.path === path ? { path, text: withEntry(file, entry) } : file));
}

/** A fix can add an assumption of its own, which is no value of the system. */
function specOf(path: string, files: readonly TextFile[]): object | undefined {
  const spec = parseScenario(path, withTexts(NO_FILES, "", files)).scenario?.scenario.spec;
  return spec && { ...spec, assumptions: [] };
}

function differing(files: readonly TextFile[], others: readonly TextFile[]): TextFile[] {
  const texts = new Map(others.map(({ path, text }) => [path, text]));
  return files.filter(({ path, text }) => texts.get(path) !== text);
}

/** What a new object needs anyway. */
function identityOf(manifest: object): object {
  return { ...manifest, spec: undefined };
}

/** Returns the smallest parts of `after` that differ. A part without a value has been removed. */
function changedValues(before: unknown, after: unknown, field: string): ProposedValue[] {
  if (isDeepEqual(before, after)) return [];
  if (isMapping(after) && (isMapping(before) || before === undefined)) {
    const keys = [...new Set([...Object.keys(after), ...Object.keys(before ?? {})])];
    // A path cannot name a key such as topology.kubernetes.io/zone.
    if (keys.length > 0 && !keys.some((key) => /[.[\]]/.test(key)))
      return keys.flatMap((key) => changedValues(before?.[key], after[key], field ? `${field}.${key}` : key));
  }
  if (Array.isArray(after) && (Array.isArray(before) || before === undefined)) {
    const items = changedItems(before ?? [], after, field);
    if (items.length > 0) return items;
  }
  const former = before === undefined ? { added: true } : { was: before as Value };
  return [{ field, ...(after !== undefined && { value: after as Value }), ...former }];
}

/** An item is named as far as possible, so that its record survives the addition of another. */
function changedItems(before: readonly unknown[], after: readonly unknown[], field: string): ProposedValue[] {
  const nameOf = (item: unknown): string => textAt(item, "name") || textAt(item, "of");
  const remains = (old: unknown): boolean =>
    after.some((item) => isDeepEqual(old, item) || (nameOf(old) !== "" && nameOf(old) === nameOf(item)));
  // Only the record of the whole list could bring back an item that is gone.
  if (before.length !== after.length && !before.every(remains)) return [];
  return after.flatMap((item, index) => {
    if (before.some((old) => isDeepEqual(old, item))) return [];
    const name = nameOf(item);
    const [namesake, other] = before.filter((old) => nameOf(old) === name);
    if (name !== "" && namesake !== undefined && other === undefined)
      return changedValues(namesake, item, `${field}[${name}]`);
    if (before.length === after.length) return changedValues(before[index], item, `${field}[${index}]`);
    return { field: `${field}[]`, value: item as Value, added: true };
  });
}

/** Comments, anchors and all other lines stay as they are. */
function withEntry({ path, text }: TextFile, entry: { readonly text: string }): string {
  const { data } = present(readYaml(text, path, new Problems())[0], "the scenario is valid");
  // An extending file tells entries apart by their text.
  const others = listAt(data, "spec", "assumptions").filter(
    (other) => valueAt(other, ["text"]) !== entry.text,
  );
  const after = withValue(data, ["spec", "assumptions"], [...others, entry]);
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  return spliceYaml(text.endsWith("\n") ? text : text + newline, data, after, newline).text;
}
