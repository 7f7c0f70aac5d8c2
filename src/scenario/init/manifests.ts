/** Which of a folder's files are manifests that a scenario can take: projects keep much else beside them. */
import { relative } from "node:path";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { expandPaths, type FileSource } from "../../kube/read/files.js";
import { readDocuments } from "../../kube/read/json-documents.js";
import { readManifests } from "../../kube/read/manifests.js";
import { formatProblem, Problems } from "../../kube/read/problems.js";
import type { YamlDocument } from "../../kube/read/yaml-document.js";

export interface FoundManifests {
  /** Files that a scenario names, in bytewise order of each path given. */
  readonly files: readonly string[];
  /** All that they say together. */
  readonly objects: readonly KubernetesObject[];
  /** Files with mistakes, or that contradict others, each with its first mistake. */
  readonly refused: readonly string[];
  /** Charts, kustomizations and what is not simulated, as lines. */
  readonly notes: readonly string[];
}

/** Folders of what a project uses or makes, not of what it is. */
const FOREIGN = /(?:^|\/)(?:node_modules|vendor|results|testdata)\//;

/**
 * Reads all files that the paths name. A file that cannot be used is named and left out, so that the others can be; one
 * that says nothing of Kubernetes is passed over.
 */
export function findManifests(paths: readonly string[], from: FileSource): FoundManifests {
  const notes = new Problems();
  const documents = new Map<string, readonly YamlDocument[]>();
  const refused = new Map<string, string>();
  const saying = new Set<string>();
  for (const file of expandPaths(paths, from, notes)) {
    if (FOREIGN.test(file)) continue;
    const own = new Problems();
    const read = [...readDocuments(file, from, own)].filter(isManifest);
    const objects = readManifests(read, own);
    if (own.hasErrors) refused.set(file, firstOf(own));
    // What is neither simulated nor changes what is has no place in a scenario, but is counted below.
    else if (read.length > 0) {
      documents.set(file, read);
      if (objects.length > 0 || own.list().some(({ path }) => path !== "")) saying.add(file);
    }
  }
  for (;;) {
    const own = new Problems();
    const objects = readManifests([...documents.values()].flat(), own);
    const contradicting = own.list().filter(({ severity }) => severity === "error");
    for (const problem of contradicting) {
      if (documents.delete(problem.file)) refused.set(problem.file, formatProblem(problem));
    }
    if (contradicting.length > 0) continue;
    return {
      files: [...documents.keys()].filter((file) => saying.has(file)),
      objects,
      refused: [...refused.values()],
      notes: [...notes.list(), ...own.list()].map(formatProblem),
    };
  }
}

function firstOf(problems: Problems): string {
  const first = problems.list().find(({ severity }) => severity === "error");
  return first === undefined ? "" : formatProblem(first);
}

type Plain = Readonly<Record<string, unknown>>;

function isManifest({ data, itemOf }: YamlDocument): boolean {
  if (itemOf !== undefined) return true;
  if (typeof data !== "object" || data === null) return false;
  const { apiVersion, kind } = data as Plain;
  return (
    typeof apiVersion === "string" && typeof kind === "string" && !apiVersion.startsWith("seatrial.dev/")
  );
}

/**
 * The fewest paths that name these files and no others: folders where all of their manifests are among them, but none that
 * `out` is in, for there will be a scenario.
 */
export function shortestPaths(files: readonly string[], out: string, from: FileSource): string[] {
  const wanted = new Set(files);
  const paths = new Set<string>();
  for (const file of files) {
    const steps = file.split("/");
    const folders = steps.slice(0, -1).map((_, depth) => steps.slice(0, depth + 1).join("/"));
    const whole = folders.find(
      (folder) => relative(folder, out).startsWith("..") && isWhole(folder, wanted, from),
    );
    paths.add(whole ?? file);
  }
  return [...paths];
}

function isWhole(folder: string, wanted: ReadonlySet<string>, from: FileSource): boolean {
  const problems = new Problems();
  const found = expandPaths([folder], from, problems);
  return problems.count === 0 && found.length > 1 && found.every((file) => wanted.has(file));
}
