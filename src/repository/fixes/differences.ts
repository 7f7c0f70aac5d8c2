/** Compares a release that was rendered from edited files with what was simulated. */
import { isDeepEqual, isMapping, textAt, valueAt } from "../../base/units/plain-data.ts";
import type { LabelSelector, Labels } from "../../kube/api/metadata.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { applyEdits, type Edit, WrittenObjects } from "../../remedies/manifests/edits.ts";
import { listOf } from "../render/documents.ts";
import type { DuplicateKey, Render, Rendered, Source } from "../types.ts";
import { differingPaths, startsWith } from "./data.ts";

/** The path is empty if only one side has the object. */
export interface Difference {
  readonly kind: string;
  readonly name: string;
  readonly path: YamlPath;
  /** The object, if it was not expected. */
  readonly added?: Mapping;
  /** The field that the object now has twice. `path` then leads to it as far as it has no list. */
  readonly duplicateKey?: string;
}

/** An overlay adds its common ones to a new object too. */
const DECORATIONS: readonly unknown[] = ["labels", "annotations"];

/** `neighbours` has all documents of the environment, for the pods that a new PodDisruptionBudget selects. */
export function differences(
  original: readonly YamlDocument[],
  edits: readonly Edit[],
  actual: readonly YamlDocument[],
  neighbours: readonly YamlDocument[],
): Difference[] {
  const known = new WrittenObjects(original);
  const byMeaning = (documents: readonly YamlDocument[]): Map<string, Mapping> => {
    const objects = new Map<string, Mapping>();
    for (const { key, manifest } of new WrittenObjects(documents).all()) {
      // A chart gives its own budget another name, other labels and maybe another selector.
      const isNewBudget = manifest.kind === "PodDisruptionBudget" && known.get(key) === undefined;
      const selected = isNewBudget
        ? neighbours.flatMap(({ data }, index) => (selects(manifest, data) ? [index] : []))
        : [];
      const meaning = `budget for ${selected.join()}`;
      // A second budget for the same pods blocks every eviction, so it must not hide behind the first.
      objects.set(isNewBudget && !objects.has(meaning) ? meaning : key, manifest);
    }
    return objects;
  };
  const [expected, found] = [byMeaning(applyEdits(original, edits)), byMeaning(actual)];
  return [...new Map([...found, ...expected])].flatMap(([key, manifest]) => {
    const isNewBudget = manifest.kind === "PodDisruptionBudget" && known.get(key) === undefined;
    return differingPaths(expected.get(key), found.get(key))
      .filter((path) => !isNewBudget || !(path[0] === "metadata" || path[1] === "selector"))
      .filter(
        (path) => known.get(key) !== undefined || !(path[0] === "metadata" && DECORATIONS.includes(path[1])),
      )
      .filter((path) => !isInEquivalentSelector(path, manifest, found.get(key), neighbours))
      .map((path) => ({ ...nameOf(manifest), path, ...(!expected.has(key) && { added: manifest }) }));
  });
}

/** A template that adds the selector of a spread constraint may use other labels for the same pods. */
function isInEquivalentSelector(
  path: YamlPath,
  expected: Mapping,
  found: unknown,
  neighbours: readonly YamlDocument[],
): boolean {
  const depth = path.indexOf("labelSelector");
  if (depth < 0) return false;
  const [wanted, term] = [expected, found].map((data) => valueAt(data, path.slice(0, depth)));
  const [first, second] = [wanted, term].map((one) => valueAt(one, ["labelSelector"]));
  // The API rejects a key that is also in matchLabelKeys.
  const hasConflict = listOf(valueAt(term, ["matchLabelKeys"])).some(
    (key) => valueAt(second, ["matchLabels", String(key)]) !== undefined,
  );
  const workloads = neighbours.filter(({ data }) => namespaceOf(data) === namespaceOf(expected));
  return (
    !hasConflict &&
    isSelectedBy(second, expected) &&
    workloads.every(({ data }) => isSelectedBy(first, data) === isSelectedBy(second, data))
  );
}

/** Returns the keys that the output has twice only after an edit. */
export function newDuplicateKeys(
  { duplicateKeys: old = [] }: Rendered,
  { duplicateKeys = [] }: Rendered,
): Difference[] {
  const count = (keys: readonly DuplicateKey[], key: DuplicateKey): number =>
    keys.filter((one) => isDeepEqual(one, key)).length;
  return duplicateKeys
    .filter((key) => count(duplicateKeys, key) > count(old, key))
    .map(({ kind, name, field }) => ({
      kind,
      name,
      path: field.replace(/\[.*/, "").split("."),
      duplicateKey: field,
    }));
}

export function nameOf(manifest: unknown): Pick<Difference, "kind" | "name"> {
  return { kind: textAt(manifest, "kind"), name: textAt(manifest, "metadata", "name") };
}

/** Whether a PodDisruptionBudget selects the pods of a workload. */
export function selects(budget: unknown, workload: unknown): boolean {
  return (
    namespaceOf(budget) === namespaceOf(workload) &&
    isSelectedBy(valueAt(budget, ["spec", "selector"]), workload)
  );
}

/** Returns the name by which a change refers to its workload. */
export function subjectOfManifest(manifest: unknown): string {
  const { kind, name } = nameOf(manifest);
  return `${kind.toLowerCase()}/${namespaceOf(manifest)}/${name}`;
}

function namespaceOf(manifest: unknown): string {
  return textAt(manifest, "metadata", "namespace") || "default";
}

export function podLabelsOf(workload: unknown): Mapping | undefined {
  const labels = valueAt(workload, ["spec", "template", "metadata", "labels"]);
  return isMapping(labels) ? labels : undefined;
}

export function isSelectedBy(selector: unknown, workload: unknown): boolean {
  const labels = podLabelsOf(workload);
  if (!isMapping(selector) || labels === undefined) return false;
  const matchExpressions = listOf(selector.matchExpressions).map((one) => ({
    values: [],
    ...(one as Mapping),
  }));
  const complete = { matchLabels: selector.matchLabels ?? {}, matchExpressions } as unknown as LabelSelector;
  return compileLabelSelector(complete)(labels as Labels);
}

/** Finds an object in another render of its source, in which a deployer has not yet set the namespace. */
export function counterpartOf({ data }: YamlDocument, documents: readonly YamlDocument[]) {
  const has = (other: YamlDocument, ...path: string[]): boolean =>
    textAt(other.data, ...path) === textAt(data, ...path);
  const namesakes = documents.filter((other) => has(other, "kind") && has(other, "metadata", "name"));
  return namesakes.find((other) => has(other, "metadata", "namespace")) ?? namesakes[0];
}

/** Returns a test for what differs between any two renders of a source, such as a random password and its checksum. */
export async function noiseOf(source: Source, render: Render): Promise<(difference: Difference) => boolean> {
  if (source.kind === "manifests") return () => false;
  // The renderer would answer the same source from its cache, so this adds something without an effect.
  const again: Source =
    source.kind === "chart"
      ? { ...source, values: [...source.values, { type: "inline", data: {} }] }
      : { ...source, overrides: { fields: { resources: [], ...source.overrides?.fields } } };
  const [first, second] = await Promise.all([render(source), render(again)]);
  const noise = second.failure === undefined ? differences(first.documents, [], second.documents, []) : [];
  return ({ kind, name, path }) =>
    noise.some(
      (one) =>
        one.kind === kind &&
        (one.path.length === 0 ? path.length === 0 : one.name === name && startsWith(path, one.path)),
    );
}
