/** Applies edits to the user's own YAML and JSON files. The caller reads and writes the files. */

import { isDeepEqual, textAt, valueAt, withValue } from "../../base/units/plain-data.ts";
import { decodeText, encodeLike } from "../../base/units/text.ts";
import { spliceJson } from "../../kube/read/json-splice.ts";
import { formatProblem, Problems } from "../../kube/read/problems.ts";
import { isEncryptedDocument } from "../../kube/read/sops.ts";
import { undecodedError } from "../../kube/read/undecoded.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { blockLines } from "../../kube/read/yaml-layout.ts";
import { lineAndColumn, splitDocuments } from "../../kube/read/yaml-parts.ts";
import { readManifestYaml, readYaml } from "../../kube/read/yaml-reader.ts";
import { type SpliceOptions, spliceYaml } from "../../kube/read/yaml-splice.ts";
import { type Edit, type EditedDocument, editDocuments, editedObject, WrittenObjects } from "./edits.ts";

export interface EditedFile {
  readonly path: string;
  /** The content that was checked, and the new one. */
  readonly original: Uint8Array;
  readonly bytes: Uint8Array;
  /** The absolute path without links, if it has been confined to a repository. */
  readonly realPath?: string | undefined;
  /** Set if the file does not exist yet. */
  readonly isNew?: true;
  /** Data whose words a diff may show, besides those of the simulated fields. */
  readonly shown?: unknown;
}

export interface InPlaceResult {
  /** The new content of the files that change. It is empty if there are problems. */
  readonly files: readonly EditedFile[];
  /** Why files cannot be edited, one line each. */
  readonly problems: readonly string[];
}

export interface EditOptions extends SpliceOptions {
  /** A patch is reviewed before it is applied, so it may also edit JSON, which a program has often written. */
  readonly editsJson?: boolean;
}

export function editInPlace(
  documents: readonly YamlDocument[],
  edits: readonly Edit[],
  readBytes: (file: string) => Uint8Array | undefined,
  options: EditOptions = {},
): InPlaceResult {
  const written = new WrittenObjects(documents);
  const exported = new Set(
    edits
      .map((edit) => written.get(editedObject(edit)))
      .filter((object) => valueAt(object?.manifest, ["metadata", "uid"]) !== undefined)
      .map((object) => object?.document.file),
  );
  const changed = editDocuments(documents, edits).filter(
    ({ original, data, created }) => data !== original.data || created.length > 0,
  );
  const results = [...Map.groupBy(changed, ({ original }) => original.file)].map(([file, own]) => {
    if (file === "-")
      return ["standard input cannot be edited: change the chart or the files that produce it"];
    if (exported.has(file))
      return [`${file}: editing a snapshot would not change the cluster or its manifests`];
    return editFile(file, readBytes(file), own, options);
  });
  const problems = results.filter((result) => Array.isArray(result)).flat();
  const files = results.flatMap((result) => (Array.isArray(result) ? [] : [result]));
  return { files: problems.length > 0 ? [] : files, problems };
}

/** Returns the edited file, or the reasons why it cannot be edited. */
export function editFile(
  file: string,
  bytes: Uint8Array | undefined,
  changed: readonly EditedDocument[],
  options: EditOptions = {},
): EditedFile | string[] {
  if (bytes === undefined) return [`${file}: expected a file that can be read again`];
  if (file.endsWith(".gz")) return [`${file}: a compressed file cannot be edited`];
  const text = decodeText(bytes);
  // Writing the text would replace the bytes that were not decoded.
  const undecoded = undecodedError(text, file);
  if (undecoded !== undefined) return [formatProblem(undecoded)];
  const isJson = /\.json$/i.test(file) || /^\s*\{\s*"/.test(text);
  if (isJson && !options.editsJson) return [`${file}: only YAML can be edited, not JSON`];
  // The checksum of SOPS covers the whole file, including the values that are not encrypted.
  if (readManifestYaml(text, file, new Problems()).some(({ data }) => isEncryptedDocument(data)))
    return [`${file}: a file that is encrypted with SOPS cannot be edited`];
  const edited = isJson ? editJson(file, text, changed) : editText(file, text, changed, options);
  if (Array.isArray(edited)) return edited;
  return { path: file, original: bytes, bytes: encodeLike(bytes, edited) };
}

/** A file holds one JSON value, so an object that gets a neighbour becomes the first item of a List. */
function editJson(file: string, text: string, changed: readonly EditedDocument[]): string | string[] {
  const before = jsonIn(text);
  const [change] = changed;
  if (change === undefined || changed.length > 1 || !isDeepEqual(before, change.original.data))
    return [`${file}: JSON can be edited only if the file holds one object or one List`];
  const { data, created } = change;
  const items = valueAt(data, ["items"]);
  const isList = textAt(data, "kind").endsWith("List") && Array.isArray(items);
  if (created.length === 0) return spliceJson(text, before, data);
  // A typed list, such as a DeploymentList, cannot hold another kind.
  if (isList && textAt(data, "kind") !== "List") return [`${file}: only a List can get a new object`];
  if (isList) return spliceJson(text, before, withValue(data, ["items"], [...items, ...created]));
  // The object keeps its indentation, because a patch cannot show a line that may hold a credential.
  const newline = /\r?\n/.exec(text)?.[0] ?? "\n";
  const list = ['{"apiVersion": "v1", "kind": "List", "items": [', text.trimEnd(), "]}", ""].join(newline);
  return spliceJson(list, jsonIn(list), withValue(jsonIn(list), ["items"], [data, ...created]));
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function editText(
  file: string,
  original: string,
  changed: readonly EditedDocument[],
  options: SpliceOptions,
): string | string[] {
  const newline = /\r?\n/.exec(original)?.[0] ?? "\n";
  const ending = original.endsWith("\n") ? "" : newline;
  const text = original + ending;
  const lineStarts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  const waiting = [...changed];
  const expected: unknown[] = [];
  const problems: string[] = [];
  let [result, copied] = ["", 0];
  for (const part of splitDocuments(text)) {
    const start = lineStarts[part.firstLine] ?? 0;
    const [before] = dataOf(original.slice(start, start + part.text.length));
    const isNext = before !== undefined && isDeepEqual(before, waiting[0]?.original.data);
    const change = isNext ? waiting.shift() : undefined;
    if (change === undefined) {
      if (before !== undefined) expected.push(before);
      continue;
    }
    expected.push(change.data, ...change.created);
    const spliced = spliceYaml(part.text, before, change.data, newline, options);
    const added = change.created.flatMap((manifest) => ["---", ...blockLines(manifest, spliced.layout)]);
    result += text.slice(copied, start) + spliced.text + added.map((line) => line + newline).join("");
    copied = start + part.text.length;
    if (isDeepEqual(dataOf(spliced.text), [change.data])) continue;
    for (const { name, offset } of spliced.sharedAnchors) {
      const { line } = lineAndColumn(text, start + offset);
      problems.push(
        `${file}:${line}: the value of the anchor &${name} must change, but its aliases must not`,
      );
    }
  }
  result += text.slice(copied);
  if (waiting.length > 0) return whyNotFound(file, original);
  if (problems.length > 0) return problems;
  if (ending !== "") result = result.replace(/\r?\n$/, "");
  return isDeepEqual(dataOf(result), expected)
    ? result
    : [`${file}: the file uses YAML syntax that cannot be edited safely`];
}

/** A manifest with a duplicate key is checked, but it is unclear which of the two an edit should change. */
function whyNotFound(file: string, text: string): string[] {
  const problems = new Problems();
  readYaml(text, file, problems);
  return problems.hasErrors
    ? problems.list().map(formatProblem)
    : [`${file}: the file has changed since it was checked`];
}

function dataOf(text: string): unknown[] {
  return readYaml(text, "", new Problems()).map(({ data }) => data);
}
