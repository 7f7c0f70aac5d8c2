/** Finds the usable Kubernetes manifests among a project's files. */
import { relative } from "node:path";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { expandPaths, type FileSource } from "../../kube/read/files.js";
import { readDocuments } from "../../kube/read/json-documents.js";
import { readManifests } from "../../kube/read/manifests.js";
import { formatProblem, Problems } from "../../kube/read/problems.js";
import type { YamlDocument } from "../../kube/read/yaml-document.js";

export interface FoundManifests {
  /**
   * The manifest files that the generated scenario should list. The files found under one input path are
   * sorted by name, in byte order.
   */
  readonly files: readonly string[];
  /** The objects of all usable files. */
  readonly objects: readonly KubernetesObject[];
  /** The first error of each file that is invalid or conflicts with another file. */
  readonly rejected: readonly string[];
  /** Messages about Helm charts, kustomizations and objects that are not simulated. */
  readonly notes: readonly string[];
}

/** Folders that hold dependencies, test data or output instead of the project's own manifests. */
const IGNORED_FOLDERS = /(?:^|\/)(?:node_modules|vendor|results|testdata)\//;

/**
 * Reads all files that the paths match. An invalid file is reported and left out, so that the others can
 * still be used. A file without Kubernetes objects is skipped silently.
 */
export function findManifests(paths: readonly string[], from: FileSource): FoundManifests {
  const notes = new Problems();
  const documents = new Map<string, readonly YamlDocument[]>();
  const rejected = new Map<string, string>();
  const relevantFiles = new Set<string>();
  for (const file of expandPaths(paths, from, notes)) {
    if (IGNORED_FOLDERS.test(file)) continue;
    const localProblems = new Problems();
    const read = [...readDocuments(file, from, localProblems)].filter(isManifest);
    const objects = readManifests(read, localProblems);
    if (localProblems.hasErrors) rejected.set(file, firstError(localProblems));
    // A file whose objects have no effect on the simulation is not listed in the scenario. It is still read,
    // so that its warnings appear in `notes`.
    else if (read.length > 0) {
      documents.set(file, read);
      if (objects.length > 0 || localProblems.list().some(({ path }) => path !== "")) relevantFiles.add(file);
    }
  }
  for (;;) {
    const localProblems = new Problems();
    const objects = readManifests([...documents.values()].flat(), localProblems);
    const conflicts = localProblems.list().filter(({ severity }) => severity === "error");
    for (const problem of conflicts) {
      if (documents.delete(problem.file)) rejected.set(problem.file, formatProblem(problem));
    }
    if (conflicts.length > 0) continue;
    return {
      files: [...documents.keys()].filter((file) => relevantFiles.has(file)),
      objects,
      rejected: [...rejected.values()],
      notes: [...notes.list(), ...localProblems.list()].map(formatProblem),
    };
  }
}

function firstError(problems: Problems): string {
  const first = problems.list().find(({ severity }) => severity === "error");
  return first === undefined ? "" : formatProblem(first);
}

type Mapping = Readonly<Record<string, unknown>>;

function isManifest({ data, itemOf }: YamlDocument): boolean {
  if (itemOf !== undefined) return true;
  if (typeof data !== "object" || data === null) return false;
  const { apiVersion, kind } = data as Mapping;
  return (
    typeof apiVersion === "string" && typeof kind === "string" && !apiVersion.startsWith("seatrial.dev/")
  );
}

/**
 * Returns a short list of paths that match exactly these files. A folder is listed instead of its files if it
 * holds several manifests and all of them are in `files`. A folder that contains `out`, where the scenario
 * will be written, is never listed.
 */
export function shortestPaths(files: readonly string[], out: string, from: FileSource): string[] {
  const wanted = new Set(files);
  const paths = new Set<string>();
  for (const file of files) {
    const steps = file.split("/");
    const folders = steps.slice(0, -1).map((_, depth) => steps.slice(0, depth + 1).join("/"));
    const enclosingFolder = folders.find(
      (folder) => relative(folder, out).startsWith("..") && containsOnly(folder, wanted, from),
    );
    paths.add(enclosingFolder ?? file);
  }
  return [...paths];
}

function containsOnly(folder: string, wanted: ReadonlySet<string>, from: FileSource): boolean {
  const problems = new Problems();
  const found = expandPaths([folder], from, problems);
  return problems.count === 0 && found.length > 1 && found.every((file) => wanted.has(file));
}
