import type { KubernetesObject } from "../../kube/api/objects.js";
import type { FileSource } from "../../kube/read/file-source.js";
import { expandPaths } from "../../kube/read/files.js";
import { readDocuments } from "../../kube/read/json-documents.js";
import { readManifests } from "../../kube/read/manifests.js";
import { Problems } from "../../kube/read/problems.js";
import type { ReadOptions } from "../../kube/read/read-options.js";
import { generatedDocument } from "../../kube/read/yaml-document.js";
import { pathBeside } from "../../scenario/paths.js";
import type { ScenarioFile } from "../../scenario/scenario.js";

/** Maps each object of a valid scenario to its manifest as the author wrote it, in the order of the files. */
export function writtenManifests(
  parsed: ScenarioFile,
  from: FileSource,
  problems = new Problems(),
  options: ReadOptions = {},
): Map<KubernetesObject, Record<string, unknown>> {
  const { manifests = [], objects = [] } = parsed.scenario.spec.workload ?? {};
  const raw = new Map<KubernetesObject, Record<string, unknown>>();
  const paths = manifests.flatMap((path) => expandPaths([pathBeside(parsed.file, path)], from, problems));
  const documents = [...new Set(paths)].flatMap((path) => [...readDocuments(path, from, problems)]);
  const inline = objects.map((data) => generatedDocument(parsed.file, data));
  readManifests([...documents, ...inline], problems, {
    ...options,
    onObject: (object, field) => raw.set(object, field.value as Record<string, unknown>),
  });
  return raw;
}
