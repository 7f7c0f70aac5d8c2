/** What the readers of Flux's and Argo CD's objects are given, and what they return. */
import { posix } from "node:path";
import type { Omission } from "../../base/problem.ts";
import { isMapping, listAt, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { Problems } from "../../kube/read/problems.ts";
import { firstSyntaxError } from "../../kube/read/undecoded.ts";
import { isRemoteReference } from "../../kube/read/unrendered-sources.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { readManifestYaml } from "../../kube/read/yaml-reader.ts";
import type { ChartSource, Source } from "../types.ts";

export interface RepositoryLayout {
  readonly from: FileSource;
  /** The folders at which the paths of deployers may start: the repository's root, and then the checked folders. */
  readonly roots: readonly string[];
  /** The names of the repository, as in the last part of its URLs. */
  readonly names: readonly string[];
  /** True if a deployer has a URL with the name of this repository, so that it is no fork under another name. */
  readonly isRecognised: boolean;
  /** Whether a scenario names the source. It has no `--fetch`, and it needs a release even if some of its values are unknown. */
  readonly isForScenario?: boolean | undefined;
}

/** Where the user can list a source that a deployer leaves open. */
export function listOfSources({ isForScenario }: Pick<RepositoryLayout, "isForScenario">): string {
  return isForScenario ? "workload.manifests" : "seatrial.yaml";
}

/** A copy that is listed beside the deployer would get neither its values nor its namespace. */
export function adviceOnRemoteChart(deployerKind: string): string {
  const edit =
    deployerKind === "HelmRelease"
      ? "set its spec.chart.spec to { chart: ./FOLDER, sourceRef: { kind: GitRepository, name: flux-system } }, without a chartRef"
      : "give its source this repository as repoURL, and path: FOLDER in place of chart";
  return `to simulate it with its values, put the chart into a FOLDER of the repository (helm pull --untar), and in your working copy ${edit}`;
}

export interface DeployerContext extends RepositoryLayout {
  /** The file that the deployer comes from. */
  readonly file: string;
  /** Finds another object of the same cluster. Unless it is optional, the deployer waits for others to bring it. */
  find(kind: string, namespace: string, name: string, isOptional?: boolean): YamlDocument | undefined;
  all(kind: string): readonly YamlDocument[];
}

/** A source that a deployer names. */
export interface Deployment {
  /** It tells apart the deployments of one deployer. */
  readonly name: string;
  readonly source: Source;
  /** It is undefined for the cluster that the deployer itself is in. */
  readonly cluster?: string | undefined;
  /** What the deployer does to each rendered manifest. It calls `doubt` if the result may be another in the cluster. */
  readonly finish?: (document: YamlDocument, doubt: (reason: string) => void) => YamlDocument;
  /** Returns a clause if the deployer does not apply this manifest. */
  readonly whySkipped?: (manifest: unknown) => string | undefined;
  /** Clauses about what it is rendered without, although that is unlikely to matter. */
  readonly remarks?: readonly string[];
  /** The Secrets and ConfigMaps whose values the chart is rendered without, although they may matter. */
  readonly unknownValues?: readonly Omission[];
}

/** A source that cannot be rendered. */
export interface Obstacle {
  /** A clause with the reason and the way out. */
  readonly reason: string;
  /** The folders and files that it would have read, so that they are not taken for sources of their own. */
  readonly paths?: readonly string[];
  /** Set if it is in another repository. */
  readonly isElsewhere?: true;
  /** Set if it is known where it would be deployed. `cluster` is as in {@link Deployment}. */
  readonly destination?: Pick<Deployment, "cluster">;
}

export type DeployerReader = (document: YamlDocument, context: DeployerContext) => (Deployment | Obstacle)[];

export const OTHER_REPOSITORY = "its source is not in this repository";

export function otherRepository({ isForScenario }: RepositoryLayout): Obstacle {
  const wayOut = isForScenario
    ? "if it matters, list a checkout of it in workload.manifests"
    : "run the check where its files are";
  return { reason: `${OTHER_REPOSITORY}; ${wayOut}`, isElsewhere: true };
}

/** Returns the folder or file that a path from the repository's root names, if it exists. */
export function localPath(path: string, { from, roots }: RepositoryLayout): string | undefined {
  const inside = posix.join(".", path, ".").replace(/\/$/, "");
  if (inside === ".." || inside.startsWith("../")) return undefined;
  return roots.map((root) => posix.join(root, inside)).find((one) => exists(one, from));
}

/**
 * Returns the folder for a path in the Git repository at `url`. A checkout may be a fork or a mirror, so the URL alone
 * does not decide whether it is this repository: the path must exist. Every repository has a root, so for that path the
 * names must match too.
 */
export function localFolder(url: string, path: string, context: DeployerContext): string | undefined {
  const isRoot = posix.join(".", path, ".").replace(/\/$/, "") === ".";
  const isOther = isRoot ? !context.names.includes(repositoryName(url)) : isOtherRepository(url, context);
  return isOther ? undefined : localPath(path, context);
}

export function isOtherRepository(url: string, { isRecognised, names }: DeployerContext): boolean {
  return isRecognised && url !== "" && !names.includes(repositoryName(url));
}

/** The Chart.yaml of a chart in the repository. A remote chart has none. */
export function definitionOf(chart: ChartSource["chart"]): string[] {
  return typeof chart === "string" ? [posix.join(chart, "Chart.yaml")] : [];
}

/** Adds the files that a chart would have read with these values. */
export function obstacleOfChart(
  { reason }: Obstacle,
  chart: ChartSource["chart"],
  valuesFiles: readonly string[],
): Obstacle {
  const defaults = typeof chart === "string" ? [posix.join(chart, "values.yaml")] : [];
  return { reason, paths: [...definitionOf(chart), ...defaults, ...valuesFiles] };
}

export function repositoryName(url: string): string {
  return posix.basename(url.replace(/(?:\.git)?\/*$/, "").replaceAll(":", "/")).toLowerCase();
}

export function exists(path: string, from: FileSource): boolean {
  if (from.list(path) !== undefined) return true;
  return from.list(posix.dirname(path))?.includes(posix.basename(path)) === true;
}

export function textAt(data: unknown, ...path: YamlPath): string {
  const value = valueAt(data, path);
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

export function namespaceOf(data: unknown): string {
  return textAt(data, "metadata", "namespace") || "default";
}

/** Returns the members of `data` that have one of the keys and are not empty. */
export function fieldsOf(data: Mapping, keys: readonly string[]): Mapping {
  const isSet = (value: unknown): boolean => [value ?? []].flat().length > 0 && value !== "";
  return Object.fromEntries(keys.flatMap((key) => (isSet(data[key]) ? [[key, data[key]]] : [])));
}

/** Returns the `components` of `settings`, without the missing ones if it has `ignoreMissingComponents`. */
export function componentsOf(settings: Mapping, folder: string, { from }: RepositoryLayout): unknown {
  if (settings.ignoreMissingComponents !== true) return settings.components;
  return listAt(settings, "components").filter(
    (path) => isRemoteReference(String(path)) || exists(posix.join(folder, String(path), "."), from),
  );
}

/** Returns undefined if the text is not YAML with a mapping. */
export function parseValues(text: string): Mapping | undefined {
  const problems = new Problems();
  const data = readManifestYaml(text, "", problems)[0]?.data ?? {};
  return isMapping(data) && firstSyntaxError(problems) === undefined ? data : undefined;
}

/** JSON Merge Patch (RFC 7386). */
export function mergePatch(base: Mapping, patch: Mapping): Mapping {
  const entries = Object.entries({ ...base, ...patch }).flatMap(([key, value]) => {
    if (patch[key] === null) return [];
    return [[key, isMapping(patch[key]) ? mergePatch(mappingAt(base, key), patch[key]) : value]];
  });
  return Object.fromEntries(entries);
}

/** Applies `change` to every string below `data`, and `changeKey` to every key. */
export function withStrings(
  data: unknown,
  change: (text: string) => unknown,
  changeKey = (key: string) => key,
): unknown {
  if (typeof data === "string") return change(data);
  if (Array.isArray(data)) return data.map((item) => withStrings(item, change, changeKey));
  if (!isMapping(data)) return data;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [changeKey(key), withStrings(value, change, changeKey)]),
  );
}

/** Helm's `--set` splits its argument at commas, except in a list such as `{a,b}`. */
export function assignmentOf(name: string, value: string): string {
  return `${name}=${/^\{.*\}$/.test(value) ? value : value.replace(/(?<!\\),/g, "\\,")}`;
}
