import { present } from "../../base/assert.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { FileSource, Rendering } from "../../kube/read/file-source.js";
import { expandPaths } from "../../kube/read/files.js";
import { readDocuments } from "../../kube/read/json-documents.js";
import { Problems } from "../../kube/read/problems.js";
import { readWithRaw, type Snapshot } from "../../kube/read/snapshot.js";
import { generatedDocument } from "../../kube/read/yaml-document.js";
import { hasOwnObjects } from "../../scenario/compile/cluster-specs.js";
import { pathBeside } from "../../scenario/paths.js";
import { renderingOf } from "../../scenario/rendered-sources.js";
import type { ScenarioFile } from "../../scenario/scenario.js";

/** Maps each object of a valid scenario to its manifest as the author wrote it, in the order of the files. */
export function writtenManifests(
  parsed: ScenarioFile,
  from: FileSource,
  cluster?: string,
): Map<KubernetesObject, Record<string, unknown>> {
  const { objects, raw } = writtenSnapshot(parsed, from, new Problems(), cluster);
  return new Map(objects.map((object, index) => [object, raw[index] ?? {}]));
}

/** Reads the manifests of a valid scenario, or of one of its clusters, again. The warnings in `problems` list what is left out. */
export function writtenSnapshot(
  parsed: ScenarioFile,
  from: FileSource,
  problems: Problems,
  cluster?: string,
): Snapshot {
  const { spec } = parsed.scenario;
  const owner = spec.clusters?.find((one) => one.name === cluster && hasOwnObjects(one)) ?? spec;
  const { manifests = [], objects = [] } = owner.workload ?? {};
  const inputs = manifests.flatMap<string | Rendering>((entry) =>
    typeof entry === "string"
      ? expandPaths([pathBeside(parsed.file, entry)], from, problems)
      : present(renderingOf(entry, parsed.file, from), "the sources of a valid scenario are rendered"),
  );
  const documents = [...new Set(inputs)].flatMap((input) =>
    typeof input === "string" ? [...readDocuments(input, from, problems)] : input.documents,
  );
  const inline = objects.map((data) => generatedDocument(parsed.file, data));
  return readWithRaw([...documents, ...inline], problems, { listsOmissions: true });
}
