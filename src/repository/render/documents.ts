/** Reads the files of a source, and gives rendered objects their positions in those files. */

import type { Omission } from "../../base/problem.ts";
import { isMapping, textAt, valueAt } from "../../base/units/plain-data.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { readDocuments } from "../../kube/read/json-documents.ts";
import { CLUSTER_SCOPED, omittedPath } from "../../kube/read/omissions.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { Problems } from "../../kube/read/problems.ts";
import { firstSyntaxError, isUndecodedError } from "../../kube/read/undecoded.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { readManifestYaml } from "../../kube/read/yaml-reader.ts";
import { RenderFailure } from "./failure.ts";

/**
 * A file with an error has no documents, and is added to `gaps`. One that only has an invalid byte keeps them, and its gap
 * has `isUndecoded`, for which a command refuses it.
 */
export function readPlainFile(file: string, from: FileSource, gaps: Omission[]): YamlDocument[] {
  const problems = new Problems();
  const documents = [...readDocuments(file, from, problems)];
  const error = firstSyntaxError(problems);
  if (error === undefined) {
    const undecoded = problems.list().find(isUndecodedError);
    // The encoding of another tool's file does not matter.
    if (undecoded?.line !== undefined && documents.some(({ data }) => textAt(data, "apiVersion") !== ""))
      gaps.push({ ...omittedPath(file, undecoded.message), line: undecoded.line, isUndecoded: true });
    return documents;
  }
  const isUnreadable = error.line === undefined && /\.ya?ml$/.test(file) && from.readFile(file) === undefined;
  const reason = isUnreadable
    ? "it cannot be read; if it is a link that leaves the repository, replace it with a copy"
    : error.message;
  gaps.push({ ...omittedPath(file, reason), ...(error.line !== undefined && { line: error.line }) });
  return [];
}

/** Parses a file without which the source cannot be rendered. Helm and Kustomize refuse its invalid bytes themselves. */
export function parseRequired(text: string, file: string): YamlDocument[] {
  const problems = new Problems();
  const documents = readManifestYaml(text, file, problems);
  const error = firstSyntaxError(problems);
  if (error === undefined) return documents;
  throw new RenderFailure(`${file}:${error.line ?? 1}: ${error.message}`);
}

export function parseMapping(text: string, file: string): Mapping {
  const data = parseRequired(text, file)[0]?.data ?? {};
  if (!isMapping(data)) throw new RenderFailure(`${file}: expected a mapping`);
  return data;
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** Returns the items of a `List`, or else the document itself. */
export function objectsOf(document: YamlDocument): YamlDocument[] {
  const items = valueAt(document.data, ["items"]);
  if (!textAt(document.data, "kind").endsWith("List") || !Array.isArray(items)) return [document];
  return items.map((data: unknown, index) => ({
    file: document.file,
    data,
    positionOf: (path) => document.positionOf(["items", index, ...path]),
  }));
}

export function inNamespace(document: YamlDocument, namespace: string): YamlDocument {
  const { data } = document;
  if (!isMapping(data) || !isMapping(data.metadata) || CLUSTER_SCOPED.test(textAt(data, "kind")))
    return document;
  return derivedFrom(document, { ...data, metadata: { ...data.metadata, namespace } });
}

/** Returns a document of `data`, which is a changed form of `original`, with the positions of the original. */
export function derivedFrom(original: YamlDocument, data: unknown): YamlDocument {
  return {
    file: original.file,
    data,
    positionOf: (path) => original.positionOf(originalPath(path, data, original.data)),
    ...(original.doubt !== undefined && { doubt: original.doubt }),
  };
}

/** A patch can reorder a list, so an item with a name is looked up by it. */
export function originalPath(path: YamlPath, changed: unknown, original: unknown): YamlPath {
  const [step, ...rest] = path;
  if (step === undefined) return [];
  const value = valueAt(changed, [step]);
  const name = typeof step === "number" ? textAt(value, "name") : "";
  const own = name === "" ? step : listOf(original).findIndex((item) => textAt(item, "name") === name);
  return own === -1 ? [] : [own, ...originalPath(rest, value, valueAt(original, [own]))];
}
