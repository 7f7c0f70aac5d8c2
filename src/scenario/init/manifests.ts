/** Finds the usable Kubernetes manifests among a project's files. */

import { relative } from "node:path";
import type { Omission, Problem } from "../../base/problem.ts";
import { isMapping } from "../../base/units/plain-data.ts";
import type { ProviderName } from "../../kube/providers/table.ts";
import { encryptionOf } from "../../kube/read/encrypted-files.ts";
import type { FileSource } from "../../kube/read/files.ts";
import { readDocuments } from "../../kube/read/json-documents.ts";
import { type NodeGroup, NodeGroupReader } from "../../kube/read/node-groups.ts";
import { omittedPath, skippedFileWarning } from "../../kube/read/omissions.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { failsStrict, Problems, strictErrors } from "../../kube/read/problems.ts";
import type { ReadOptions } from "../../kube/read/read-options.ts";
import { SIMULATION_LIMITS } from "../../kube/read/size-limits.ts";
import { readWithRaw, type Snapshot } from "../../kube/read/snapshot.ts";
import { isUndecodedError } from "../../kube/read/undecoded.ts";
import { deployedFiles } from "../../kube/read/unlisted-files.ts";
import type { AdviseOnSource } from "../../kube/read/unrendered-sources.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import type { RawManifest } from "../evidence/manifests.ts";
import { IGNORED_FOLDERS, TOOL_GROUPS } from "../sources/unread-sources.ts";

export interface FoundManifests extends Snapshot {
  /**
   * The manifest files that the generated scenario should list. The files found under one input path are
   * sorted by name, in byte order.
   */
  readonly files: readonly string[];
  /** The documents of `files`, as parsed. */
  readonly documents: readonly YamlDocument[];
  /** Every manifest, including the rendered ones and those that are not simulated. */
  readonly writtenManifests: RawManifest[];
  readonly nodeGroups: readonly NodeGroup[];
  readonly describedProvider: ProviderName | undefined;
  /** The first error of each file that is invalid or conflicts with another file. */
  readonly rejected: readonly Problem[];
  /** All errors of those files. */
  readonly errors: readonly Problem[];
  /** The errors of the rendered objects. They cannot be left out, because a scenario names only their source. */
  readonly renderedErrors: readonly Problem[];
  /** The notes about paths that match no file, or that must be rendered first. */
  readonly pathErrors: readonly Problem[];
  /** The rejected files that are valid by themselves, but define an object differently from another file. */
  readonly conflicting: readonly string[];
  /** Messages about Helm charts, kustomizations and objects that are not simulated. */
  readonly notes: readonly Problem[];
  /** The notes that `--strict` rejects, as errors. */
  readonly strictErrors: readonly Problem[];
  /** The objects, fields and files that the notes say are left out. */
  readonly omissions: readonly Omission[];
  /** The files that the paths match, but that have no manifests. */
  readonly otherFiles: readonly string[];
}

export const NO_MANIFEST = "it cannot be parsed, and it has no apiVersion or kind";

/**
 * Reads all files that the paths match. An invalid file is reported and left out, so that the others can
 * still be used. A file without Kubernetes objects is skipped silently. `rendered` are the objects of charts and overlays,
 * which are read together with the files.
 */
export function findManifests(
  inputs: readonly string[],
  from: FileSource,
  { advise, ...options }: Omit<ReadOptions, "products"> & { readonly advise?: AdviseOnSource | undefined } = {
    sizeLimits: SIMULATION_LIMITS,
  },
  rendered: readonly YamlDocument[] = [],
): FoundManifests {
  const notes = new Problems();
  const documents = new Map<string, readonly YamlDocument[]>();
  const rejected = new Map<string, readonly Problem[]>();
  const syntaxWarnings: Problem[] = [];
  const conflicting: string[] = [];
  const expanded = deployedFiles(inputs, from, notes, advise);
  const paths = expanded.filter((file) => ignoredFolderOf(file, inputs) === undefined);
  const isOneFile = paths.length === 1 && rendered.length === 0;
  const found = (snapshot: ReturnType<typeof readWithGroups>, problems: Problems): FoundManifests => ({
    ...snapshot,
    files: [...documents.keys()],
    documents: [...documents.values()].flat(),
    rejected: [...rejected.values()].flatMap((errors) => errors.slice(0, 1)),
    errors: [...rejected.values()].flat(),
    renderedErrors: problems.errors(),
    pathErrors: notes.errors(),
    conflicting,
    notes: [...notes.list(), ...problems.list()],
    omissions: [...notes.omissions(), ...problems.gaps()],
    otherFiles: paths.filter((file) => !documents.has(file) && !rejected.has(file)),
    strictErrors: strictErrors(problems.list()),
  });
  for (const file of paths) {
    const problems = new Problems();
    const read = [...readDocuments(file, from, problems)].filter(isManifest);
    if (read.length > 0) syntaxWarnings.push(...problems.list().filter(failsStrict));
    const snapshot = readWithGroups(read, problems, { ...options, listsOmissions: isOneFile });
    const isFound = !inputs.includes(file);
    // The encoding of another tool's file does not matter.
    if (isFound && read.length === 0 && problems.hasErrors && problems.errors().every(isUndecodedError))
      continue;
    const reason = problems.hasErrors && isFound && whyNoManifest(from.readFile(file), problems);
    if (reason) notes.add(skippedFileWarning(omittedPath(file, reason)));
    else if (problems.hasErrors) rejected.set(file, problems.errors());
    else if (read.length > 0) documents.set(file, read);
    // A single file cannot conflict with another, so a large snapshot is read only once.
    if (isOneFile && !problems.hasErrors) return found(snapshot, problems);
  }
  for (;;) {
    const problems = new Problems();
    for (const warning of syntaxWarnings) if (documents.has(warning.file)) problems.add(warning);
    const snapshot = readWithGroups([rendered, ...documents.values()].flat(), problems, {
      ...options,
      listsOmissions: true,
    });
    const conflicts = problems.errors();
    if (!conflicts.some(({ file }) => documents.has(file))) return found(snapshot, problems);
    for (const problem of conflicts) {
      if (!documents.delete(problem.file)) continue;
      rejected.set(problem.file, [problem]);
      conflicting.push(problem.file);
    }
  }
}

/** Returns the folder for which a file is skipped. A folder that the user named is never skipped. */
export function ignoredFolderOf(file: string, inputs: readonly string[]): string | undefined {
  const named = inputs.reduce((longest, input) => {
    const prefix = input.replaceAll("\\", "/").replace(/\/?[^/]*[*?].*$|\/+$/, "");
    return `${file}/`.startsWith(`${prefix}/`) ? Math.max(longest, prefix.length) : longest;
  }, 0);
  const match = inputs.includes(file) ? null : IGNORED_FOLDERS.exec(file.slice(named));
  return match === null ? undefined : file.slice(0, named + match.index + match[0].length - 1);
}

export function readWithGroups(
  documents: readonly YamlDocument[],
  problems: Problems,
  options: Omit<ReadOptions, "products"> = {},
): Snapshot & Pick<FoundManifests, "writtenManifests" | "nodeGroups" | "describedProvider"> {
  const nodeGroups = new NodeGroupReader(options.sizeLimits);
  const writtenManifests: RawManifest[] = [];
  const snapshot = readWithRaw(documents, problems, {
    products: KNOWN_PRODUCTS,
    ...options,
    nodeGroups,
    claims: (field, kind) => {
      writtenManifests.push({ kind, field });
      return options.claims?.(field, kind) === true;
    },
    onObject: (object, field) => {
      writtenManifests.push({ kind: object.kind, field, subject: subjectOf(object) });
      options.onObject?.(object, field);
    },
  });
  return {
    ...snapshot,
    writtenManifests,
    nodeGroups: nodeGroups.finish(),
    describedProvider: nodeGroups.provider(),
  };
}

/** Repositories also hold templates and the configuration of other tools, which need not be valid YAML. */
function whyNoManifest(text: string | undefined, problems: Problems): string | undefined {
  const encryption = encryptionOf(text);
  if (encryption !== undefined) return `it is ${encryption}`;
  if (text === undefined || text.includes("\0")) return undefined;
  if (!/\b(apiVersion|kind)"?\s*:/i.test(text)) return NO_MANIFEST;
  const lines = text.split("\n");
  const isTemplate = problems
    .list()
    .some(({ severity, line = 0 }) => severity === "error" && PLACEHOLDER.test(lines[line - 1] ?? ""));
  return isTemplate ? "it is a template of another tool; check the output of that tool" : undefined;
}

/** Go templates, Jinja, envsubst, ERB and ytt. */
const PLACEHOLDER = /\{\{.*\}\}|\{%|\$\{\w|<%|#@ /;

const TOOL_API_VERSION = new RegExp(`^(?:${TOOL_GROUPS})/`);
const CHECKED_KINDS = /^(Deployment|StatefulSet|DaemonSet|Service|PodDisruptionBudget)$/;
const CHECKED_API_VERSIONS = /^((apps|policy)\/)?v1$/;

export function isManifest({ data, itemOf }: YamlDocument): boolean {
  if (itemOf !== undefined) return true;
  if (typeof data !== "object" || data === null) return false;
  const { apiVersion, kind, metadata, spec } = data as Mapping;
  if (typeof apiVersion === "string" && typeof kind === "string") return !TOOL_API_VERSION.test(apiVersion);
  // A manifest whose apiVersion or kind is missing or misspelt must get an error, not be skipped as another file.
  const hasOneOfThem =
    (typeof kind === "string" && CHECKED_KINDS.test(kind)) ||
    (typeof apiVersion === "string" && CHECKED_API_VERSIONS.test(apiVersion));
  return hasOneOfThem && isMapping(metadata) && isMapping(spec);
}

/**
 * Returns a short list of paths that match exactly these files. A folder is listed instead of its files if all
 * its manifests are in `files`, so that the scenario also covers the files that are added later. Only the
 * `inputs` and folders below them are considered. A folder that contains `out`, where the scenario
 * will be written, is never listed.
 */
export function shortestPaths(
  files: readonly string[],
  inputs: readonly string[],
  out: string,
  from: FileSource,
): string[] {
  const wanted = new Set(files);
  const paths = new Set<string>();
  const isBelowInput = (folder: string): boolean =>
    inputs.some((input) => !relative(input, folder).startsWith(".."));
  const checked = new Map<string, boolean>();
  const isComplete = (folder: string): boolean => {
    if (!checked.has(folder)) checked.set(folder, containsOnly(folder, wanted, from));
    return checked.get(folder) === true;
  };
  for (const file of files) {
    const steps = file.split("/");
    const folders = steps.slice(0, -1).map((_, depth) => steps.slice(0, depth + 1).join("/"));
    const enclosingFolder = folders.find(
      (folder) => isBelowInput(folder) && relative(folder, out).startsWith("..") && isComplete(folder),
    );
    paths.add(enclosingFolder ?? file);
  }
  return [...paths];
}

function containsOnly(folder: string, wanted: ReadonlySet<string>, from: FileSource): boolean {
  const problems = new Problems();
  const found = deployedFiles([folder], from, problems);
  return problems.count === 0 && found.length > 0 && found.every((file) => wanted.has(file));
}
