/** Recognises files that `kubectl` has written. That of `kubectl get nodes,storageclasses` describes the cluster in which a repository runs. */
import { listAt, textAt } from "../../base/units/plain-data.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { readDocuments } from "../../kube/read/json-documents.ts";
import { Problems } from "../../kube/read/problems.ts";

const KINDS = ["Node", "StorageClass"];

/** Whether the file has the Nodes of a running cluster, and otherwise only StorageClasses. */
export function isClusterFile(file: string, from: FileSource): boolean {
  if (!isManifestFile(file, from)) return false;
  // This is asked about every manifest of a repository, so most are ruled out without parsing them.
  if (!file.endsWith(".json") && !/\bkind"?: "?Node\b/.test(from.readFile(file) ?? "")) return false;
  let hasNode = false;
  // A snapshot in JSON may be huge. Its items are streamed, and the first of another kind ends the search.
  for (const { data } of readDocuments(file, from, new Problems())) {
    const objects = textAt(data, "kind") === "List" ? listAt(data, "items") : [data];
    if (objects.some((object) => !KINDS.includes(textAt(object, "kind")))) return false;
    hasNode ||= objects.some(
      (object) => textAt(object, "kind") === "Node" && textAt(object, "metadata", "uid") !== "",
    );
  }
  return hasNode;
}

/** `kubectl cluster-info dump` writes such a file for each kind without objects. */
export function isEmptyList(file: string, from: FileSource): boolean {
  if (!isManifestFile(file, from)) return false;
  const [first, second] = readDocuments(file, from, new Problems());
  if (first === undefined || second !== undefined) return false;
  return textAt(first.data, "kind").endsWith("List") && listAt(first.data, "items").length === 0;
}

export function isEmptyFile(file: string, from: FileSource): boolean {
  if (!isManifestFile(file, from)) return false;
  // A snapshot may be huge, so only its first piece is read.
  const chunks = from.readChunks?.(file);
  if (chunks === undefined) return false;
  const [first] = chunks;
  return first === undefined || first.length === 0;
}

function isManifestFile(file: string, from: FileSource): boolean {
  return /\.(?:ya?ml|json)$/.test(file) && from.list(file) === undefined;
}
