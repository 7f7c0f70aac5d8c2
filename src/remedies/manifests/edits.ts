/**
 * Changes to manifests, as data. `applyEdits` defines their meaning: its result is what gets simulated, and both the
 * kustomize patches and the edited files are derived from that result.
 */

import { assert } from "../../base/assert.ts";
import type { Location } from "../../base/check/result.ts";
import { isMapping, valueAt, withValue } from "../../base/units/plain-data.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";

/** An object is named by its `manifestKey`. Edits apply in order, so an index refers to the list as edited so far. */
export type Edit = {
  /** For a rendered object: the line of the values or the overlay that makes the edit. */
  readonly place?: Location | undefined;
} /** Missing parents are created. An index that equals the length of a list adds an item. */ & (
  | { readonly op: "set"; readonly object: string; readonly path: YamlPath; readonly value: unknown }
  /** Mappings and lists that become empty are removed too. */
  | { readonly op: "remove"; readonly object: string; readonly path: YamlPath }
  /** Adds an object in a document of its own, after the document that holds the object `beside`. */
  | { readonly op: "create"; readonly object: string; readonly manifest: Mapping; readonly beside: string }
);

/** A field of the object with this `manifestKey`. It need not be present. */
export interface ObjectField {
  readonly object: string;
  readonly path: YamlPath;
}

/** An object as it is written in a document. */
export interface WrittenObject {
  readonly key: string;
  /** It has a kind and an apiVersion, even if the object takes them from a typed list. */
  readonly manifest: Mapping;
  readonly document: YamlDocument;
  /** The object's path in the document, which is empty unless it is an item of a list. */
  readonly path: YamlPath;
}

export interface EditedDocument {
  readonly original: YamlDocument;
  /** It is the original's data itself if no edit applies. */
  readonly data: unknown;
  /** The new objects that follow the document. */
  readonly created: readonly Mapping[];
}

/** An object before and after the edits. A new object has no `before`. */
export interface ObjectChange {
  readonly before: Mapping | undefined;
  readonly after: Mapping;
}

export function manifestKey(group: string, kind: string, namespace: string, name: string): string {
  return `${kind}.${group}/${namespace || "default"}/${name}`;
}

export function keyOfManifest(manifest: Mapping): string {
  const [namespace, name] = ["namespace", "name"].map((key) => valueAt(manifest, ["metadata", key]) ?? "");
  return manifestKey(groupOf(manifest.apiVersion), String(manifest.kind), String(namespace), String(name));
}

/** Returns the key of the existing object whose document an edit changes. */
export function editedObject(edit: Edit): string {
  return edit.op === "create" ? edit.beside : edit.object;
}

/** Only a change to the pod template replaces the running pods. */
export function changesPods(edit: Edit): boolean {
  return edit.op !== "create" && edit.path[1] === "template";
}

/** Returns the changed documents. A changed document keeps the positions of its original. */
export function applyEdits(documents: readonly YamlDocument[], edits: readonly Edit[]): YamlDocument[] {
  return editDocuments(documents, edits).flatMap(({ original, data, created }) => [
    data === original.data ? original : { ...original, data },
    ...created.map((manifest) => ({
      file: original.file,
      data: manifest,
      positionOf: () => original.positionOf([]),
    })),
  ]);
}

export function editDocuments(documents: readonly YamlDocument[], edits: readonly Edit[]): EditedDocument[] {
  const byObject = Map.groupBy(edits, ({ object }) => object);
  const creations = Map.groupBy(edits, (edit) => (edit.op === "create" ? edit.beside : undefined));
  const edited = (key: string, start: unknown): unknown => (byObject.get(key) ?? []).reduce(applyEdit, start);
  return documents.map((original) => {
    let { data } = original;
    const created: Mapping[] = [];
    for (const { key, path } of objectsIn(original)) {
      if (byObject.has(key)) data = withValue(data, path, edited(key, valueAt(data, path)));
      for (const { object } of creations.get(key) ?? []) created.push(edited(object, undefined) as Mapping);
      // Every copy of an object is edited, but a new object is added only once.
      creations.delete(key);
    }
    return { original, data, created };
  });
}

/** The objects of the user's documents, by their key. */
export class WrittenObjects {
  readonly #objects = new Map<string, WrittenObject>();

  constructor(documents: readonly YamlDocument[]) {
    for (const object of documents.flatMap(objectsIn)) this.#objects.set(object.key, object);
  }

  get(key: string): WrittenObject | undefined {
    return this.#objects.get(key);
  }

  all(): WrittenObject[] {
    return [...this.#objects.values()];
  }

  /** Returns what `edits` change, given that the `earlier` edits have been applied. */
  changes(edits: readonly Edit[], earlier: readonly Edit[] = []): ObjectChange[] {
    return [...Map.groupBy(edits, ({ object }) => object)].map(([key, own]) => {
      const done = earlier.filter(({ object }) => object === key);
      const before = done.reduce<unknown>(applyEdit, this.get(key)?.manifest) as Mapping | undefined;
      return { before, after: own.reduce<unknown>(applyEdit, before) as Mapping };
    });
  }

  /** Returns the position of the edited field or of its nearest parent. It is undefined for a field of a new object. */
  locate(edit: Edit): Location | undefined {
    const object = this.get(editedObject(edit));
    if (object === undefined) return undefined;
    const { document, path } = object;
    const { file = document.file, line } = document.positionOf(
      edit.op === "create" ? path : [...path, ...edit.path],
    );
    return { file, line };
  }
}

/** Every round of the search edits the same documents, so their objects are listed only once. */
const OBJECTS = new WeakMap<YamlDocument, WrittenObject[]>();

function objectsIn(document: YamlDocument): WrittenObject[] {
  const below = (data: unknown, path: YamlPath, list: Mapping): WrittenObject[] => {
    if (!isMapping(data)) return [];
    const kind = data.kind ?? String(list.kind).replace(/List$/, "");
    if (String(kind).endsWith("List") && Array.isArray(data.items))
      return data.items.flatMap((item, index) => below(item, [...path, "items", index], data));
    const manifest = data.kind === undefined ? { apiVersion: list.apiVersion, kind, ...data } : data;
    return [{ key: keyOfManifest(manifest), manifest, document, path }];
  };
  return OBJECTS.getOrInsertComputed(document, () => below(document.data, [], { ...document.itemOf }));
}

function applyEdit(manifest: unknown, edit: Edit): unknown {
  switch (edit.op) {
    case "set":
      return withValue(manifest, edit.path, edit.value);
    case "remove":
      return withoutValue(manifest, edit.path);
    case "create":
      assert(manifest === undefined, `${edit.object} already exists`);
      return edit.manifest;
  }
}

/** Returns undefined if nothing is left of `data`. */
export function withoutValue(data: unknown, [step, ...rest]: YamlPath): unknown {
  if (step === undefined) return undefined;
  if (valueAt(data, [step]) === undefined) return data;
  const member = withoutValue(valueAt(data, [step]), rest);
  if (member !== undefined) return withValue(data, [step], member);
  const others = Object.entries(data as object).filter(([key]) => key !== String(step));
  if (others.length === 0) return undefined;
  return Array.isArray(data) ? others.map(([, item]) => item) : Object.fromEntries(others);
}
