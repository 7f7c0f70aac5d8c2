/** Reads the input of a starter scenario: a project's manifests or rendered charts, a cluster snapshot or a table of services. */

import { posix, relative } from "node:path";
import type { InputMessage, Omission, Problem } from "../../base/problem.ts";
import { passWarning, type Warn } from "../../base/warn.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { Field } from "../../kube/read/field.ts";
import type { FileSource } from "../../kube/read/files.ts";
import { isOfCluster } from "../../kube/read/manifests.ts";
import { NodeGroupReader } from "../../kube/read/node-groups.ts";
import { formatProblem, Problems } from "../../kube/read/problems.ts";
import { SIMULATION_LIMITS } from "../../kube/read/size-limits.ts";
import { type TextFile, withTexts } from "../../kube/read/texts.ts";
import { isUndecodedError } from "../../kube/read/undecoded.ts";
import type { AdviseOnSource } from "../../kube/read/unrendered-sources.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { isAddressObject } from "../evidence/service-addresses.ts";
import { isBackupResource } from "../evidence/shown-copies.ts";
import type { ManifestsEntry } from "../rendered-sources.ts";
import type { WrittenSource } from "../schema/check-sources.ts";
import { gapText, type OmittedSource, omittedSourcesOf } from "../sources/omitted-sources.ts";
import { isClusterFile } from "./cluster-files.ts";
import { evidenceToCopy } from "./copied-evidence.ts";
import type { ReducedInput } from "./copied-gaps.ts";
import { EXAMPLE } from "./example.ts";
import { type ClusterInput, isSnapshot } from "./facts.ts";
import { type FoundManifests, findManifests, shortestPaths } from "./manifests.ts";
import type { Guess } from "./part.ts";
import { reducedCopy } from "./piped.ts";
import { MANIFESTS_FOLDER, snapshotFiles } from "./snapshot.ts";
import type { Site } from "./study/sites.ts";
import { warnOfUnusedLocations } from "./table/locations.ts";
import { TABLE_FILES, tableManifests } from "./table/manifests.ts";
import { readTables } from "./table/table.ts";
import { isTable, openTables } from "./table/table-files.ts";
import { unreadAssumptions } from "./unread.ts";
import { isOfFile, unreadFiles } from "./unread-files.ts";

export interface Source extends ClusterInput {
  readonly name: string;
  /** The charts, overlays, manifest files and folders, as they are written in the scenario. */
  readonly manifests: readonly ManifestsEntry[];
  /** The files to write next to the scenario. */
  readonly files: readonly TextFile[];
  /** What the copy in `files` or the charts and overlays lack. */
  readonly assumptions?: readonly Guess[];
  /** Set if `files` has a reduced copy of the input. */
  readonly reduced?: ReducedInput;
  readonly omittedSources?: readonly OmittedSource[];
}

/** Formatted error messages that explain why the input cannot be used. */
export interface InputErrors {
  readonly errors: readonly InputMessage[];
}

/** The charts and overlays to which the scenario refers. Rendering is asynchronous, so the caller has done it. */
export interface ReferencedSources {
  /** All paths that the user has given, for messages. */
  readonly inputs: readonly string[];
  readonly entries: readonly WrittenSource[];
  readonly documents: readonly YamlDocument[];
  readonly assumptions: readonly Guess[];
  /** The files and folders of their repositories that the scenario lacks. */
  readonly unread: readonly Omission[];
}

export interface InitRequest {
  /**
   * Files, folders, globs or `-` for standard input. An empty list means the current folder. If that folder
   * has no manifests, a built-in example application is used.
   */
  readonly paths: readonly string[];
  /** With these, an empty list of paths means no further manifests. */
  readonly referenced?: ReferencedSources;
  /** The root of the repository, at which the names of its files start. Default: the current folder. */
  readonly root?: string;
  /** What to do about a chart or a kustomization among the paths. Default: render it by hand. */
  readonly advise?: AdviseOnSource;
  /** The name of the scenario. */
  readonly name: string;
  readonly displayName?: string | undefined;
  /** The folder that the scenario will be written to. */
  readonly out: string;
  /** Fails instead of warning if a file is left out, or has something that is not simulated. */
  readonly strict?: boolean;
  /** Asks for an outage study of these sites. `parseSites` reads them. */
  readonly sites?: readonly Site[] | undefined;
  /** Chooses among the rows of a table that has several environments. */
  readonly environment?: string | undefined;
  /** The encoding of the tables that have no byte order mark. */
  readonly encoding?: string | undefined;
}

/**
 * Reads the manifests from which `seatrial init` generates a scenario. `warn` is called for files and objects
 * that are left out.
 */
export function readSource(request: InitRequest, from: FileSource, warn: Warn): Source | InputErrors {
  const tables = [...new Set(request.paths)].filter((path) => isTable(path, from, request));
  if (tables.length === 0 && request.encoding !== undefined)
    warn("warning: --encoding is not used, because it applies only to a table of services");
  if (tables.length === 0) return readManifests(request, from, warn);
  const paths = request.paths.filter((path) => !tables.includes(path));
  const found = findManifests(paths, from, undefined, request.referenced?.documents);
  const problems = new Problems();
  const table = readTables(
    openTables(tables, from, request, problems),
    found.objects,
    problems,
    request.sites,
  );
  if (request.sites === undefined) warnOfUnusedLocations(table, problems);
  if (request.strict === true) problems.rejectTolerated();
  // A manifest that is left out or missing may be the reason why a call is unknown.
  if (problems.hasErrors || (table.length > 0 && found.pathErrors.length > 0))
    return { errors: [...found.pathErrors, ...found.errors, ...problems.list()] };
  for (const warning of problems.list()) warn(formatProblem(warning));
  if (table.length === 0) return readManifests({ ...request, paths }, from, warn);
  const isTaken = found.files.some((path) => posix.basename(path) === TABLE_FILES.usual);
  const file = { path: isTaken ? TABLE_FILES.other : TABLE_FILES.usual, text: tableManifests(table) };
  const all = [posix.join(request.out, file.path), ...paths];
  const source = readManifests({ ...request, paths: all }, withTexts(from, request.out, [file]), warn);
  if ("errors" in source) return source;
  // The copy of a snapshot has the table's manifests too.
  const files = source.manifests.includes(file.path) ? [file, ...source.files] : source.files;
  return { ...source, table, files };
}

const PIPED_COPY = `${MANIFESTS_FOLDER}/rendered.yaml`;

/** The pods of other teams and of add-ons take capacity that the survivors of a failure may need. */
const NO_OTHER_PODS: Guess = {
  text: "the nodes run only the pods of these manifests",
  field: "workload.manifests",
  decidesResult: true,
};

function readManifests(
  { paths, referenced, root = ".", advise, name, out, strict, sites }: InitRequest,
  from: FileSource,
  warn: Warn,
): Source | InputErrors {
  const searchPaths = paths.length === 0 && referenced === undefined ? [""] : paths;
  const { entries = [], documents: rendered = [], assumptions: ofSources = [] } = referenced ?? {};
  // Reading standard input as text lets it be read more than once.
  const isPiped = paths.includes("-") && from.readFile("-") !== undefined;
  // Only a study has damaged-data.yaml, which takes its backups from the manifests.
  const isReadLater = (object: Field, kind: string): boolean =>
    isAddressObject(object, kind) || (sites !== undefined && isBackupResource(object, kind));
  const reading = { sizeLimits: SIMULATION_LIMITS, isReadLater, advise };
  const found = findManifests(searchPaths, from, reading, rendered);
  if (found.renderedErrors.length > 0) return { errors: found.renderedErrors };
  const undecoded = found.errors.filter(isUndecodedError);
  if (undecoded.length > 0) return { errors: undecoded };
  if (isPiped && !found.files.includes("-")) return { errors: found.errors };
  // A snapshot has whatever the sources have deployed.
  const unread = isSnapshot(found.objects)
    ? []
    : [...(referenced?.unread ?? []), ...unreadFiles(searchPaths, found, from, root)];
  const omittedSources = omittedSourcesOf(unread, root);
  const missing = omittedSources.flatMap(({ path, reason, remedy, harmless }) =>
    harmless ? [] : gapText({ subject: path, message: reason, remedy }),
  );
  if (!found.objects.some(canBeStudied))
    return withoutManifests(referenced?.inputs ?? paths, name, found, missing, from);
  const gaps = [...found.errors, ...found.strictErrors, ...(found.errors.length > 0 ? [] : missing)];
  if (strict === true && gaps.length > 0) return { errors: gaps };
  for (const error of found.rejected) warn(`left out: ${formatProblem(error)}`);
  const entriesFor = ({ omissions = [] }: Problem): Omission[] =>
    unread.filter(({ file }) => omissions.some((omission) => isOfFile(omission) && omission.file === file));
  const isListed = (note: Problem): boolean => entriesFor(note).length > 0;
  // The scenario's own warning about such a file follows.
  const isStated = (note: Problem): boolean => entriesFor(note).some(({ affectsVerdict }) => affectsVerdict);
  const { objects, configuration, writtenManifests, nodeGroups, describedProvider } = found;
  const hasRealNodes = objects.some((object) => object.kind === "Node" && isOfCluster(object));
  // The scenario refers to a repository's manifests, so that runs follow their edits and fixes can patch them.
  const isBesideSources =
    objects.some((object) => isWorkload(object) && !isOfCluster(object)) &&
    found.files.some((file) => isClusterFile(file, from));
  // Other objects of a running cluster are copied like a snapshot, also without their pods.
  const isCopied = isSnapshot(objects) || (hasRealNodes && !isBesideSources);
  for (const note of found.notes.filter((problem) => !isStated(problem))) {
    // A copy is reduced. It carries the gaps of the original, but not the causes of other warnings.
    const isKept = !(isCopied || isPiped) || (note.omissions ?? []).length > 0;
    const isRepeated = isKept && (note.warning !== "otherCommand" || isListed(note));
    passWarning(warn, formatProblem(note), isRepeated ? note : undefined);
  }
  if (isCopied) {
    const copied = rendered.length === 0 ? found : findManifests(found.files, from, reading);
    // The copy has the objects that have a topic.
    const omissions = copied.omissions.filter(({ topic }) => topic === undefined);
    const files = snapshotFiles(copied);
    return {
      name,
      manifests: [...entries, ...(files.length > 0 ? [MANIFESTS_FOLDER] : [])],
      objects,
      configuration,
      writtenManifests,
      nodeGroups,
      isCopied,
      omittedSources,
      files,
      reduced: {
        replaced: copied.documents.filter((document) => !describesNodeGroups(document)),
        others: rendered,
        files,
        gapsPath: `${MANIFESTS_FOLDER}/gaps.yaml`,
      },
      assumptions: [...ofSources, ...unreadAssumptions(copied, omissions)],
    };
  }
  // The scenario's own fields replace the node groups, and a run would warn that it does not read them.
  const documents = found.documents.filter((document) => !describesNodeGroups(document));
  const piped = documents.filter(({ file }) => file === "-");
  const others = [...new Set([...rendered, ...documents.filter(({ file }) => file !== "-")])];
  const listed = new Set(documents.map(({ file }) => file));
  const files =
    piped.length > 0 ? [{ path: PIPED_COPY, text: reducedCopy(piped, evidenceToCopy(found)) }] : [];
  const existingPaths = shortestPaths(
    found.files.filter((file) => file !== "-" && listed.has(file)),
    [...searchPaths, ...(referenced?.inputs ?? [])],
    out,
    from,
  );
  const manifests = [
    ...entries,
    ...files.map(({ path }) => path),
    // A file that the user names may also lie in a folder of the input.
    ...new Set(existingPaths.map((path) => relative(out, path).replaceAll("\\", "/"))),
  ];
  const assumptions = [
    ...ofSources,
    ...(isBesideSources ? [NO_OTHER_PODS] : []),
    ...(isPiped ? unreadAssumptions(found, found.omissions) : []),
  ];
  return {
    name,
    manifests,
    objects,
    configuration,
    writtenManifests,
    isCopied: isPiped,
    files,
    ...(files.length > 0 && { reduced: { replaced: piped, others, files, gapsPath: PIPED_COPY } }),
    assumptions,
    omittedSources,
    nodeGroups,
    describedProvider,
  };
}

/** An input needs at least one such object. */
export function canBeStudied(object: KubernetesObject): boolean {
  return object.kind === "Pod" || object.kind === "Node" || isWorkload(object);
}

export function describesNodeGroups(document: YamlDocument): boolean {
  const object = Field.root(document, new Problems());
  return new NodeGroupReader().add(object, String(object.at("kind").value));
}

function withoutManifests(
  paths: readonly string[],
  name: string,
  { errors, notes }: FoundManifests,
  missing: readonly string[],
  from: FileSource,
): Source | InputErrors {
  // An invalid file may well hold workloads, so only its errors are reported.
  if (errors.length > 0) return { errors: [...errors, ...notes] };
  if (paths.length > 0 || missing.length > 0) {
    const message = `${paths.join(" ") || "."}: expected Kubernetes manifests with at least one workload, found none`;
    return { errors: [...notes, ...missing, message] };
  }
  const files = withTexts(from, ".", EXAMPLE);
  const { objects } = findManifests(
    EXAMPLE.map(({ path }) => path),
    files,
  );
  return { name, manifests: ["manifests"], objects, files: EXAMPLE };
}
