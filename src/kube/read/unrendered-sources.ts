/**
 * Detects Helm charts and kustomizations, which must be rendered before they can be read, and explains how to
 * render them.
 */
import type { Severity } from "../../base/problem.ts";
import { quoted } from "../../base/shell-word.ts";
import { isMapping } from "../../base/units/plain-data.ts";
import type { FileSource } from "./file-source.ts";
import { Problems } from "./problems.ts";
import { readYaml } from "./yaml-reader.ts";

export interface ManifestSource {
  readonly message: string;
  /**
   * "error" means that the folder's files are not plain manifests and are skipped. "warning" means that they
   * are read without the kustomization's changes.
   */
  readonly severity: Severity;
}

const KUSTOMIZATION = /^(?:kustomization\.ya?ml|Kustomization)$/;

/**
 * Whether the file name is that of a kustomization file, which describes changes to manifests and is not a
 * manifest itself.
 */
export function isKustomization(name: string): boolean {
  return KUSTOMIZATION.test(name);
}

/** Whether kustomize would download this entry of a kustomization (`NewRepoSpecFromURL`, `IsRemoteFile`). */
export function isRemoteReference(entry: string): boolean {
  return /^(?:git::|[a-z][a-z0-9+.-]*:\/\/|[a-z][a-z0-9-]*@[^/]*[:/]|github\.com[/:])/i.test(entry);
}

/**
 * Returns a message if the folder, whose entries are `names`, is a Helm chart or a kustomization that changes
 * its manifests.
 */
export function detectManifestSource(
  folder: string,
  names: readonly string[],
  from: FileSource,
  advise: AdviseOnSource = howToRender,
): ManifestSource | undefined {
  const path = folder === "" ? "." : folder;
  if (names.includes("Chart.yaml")) {
    const message = `expected manifests, found a Helm chart: ${advise("chart", path)}`;
    return { message, severity: "error" };
  }
  const name = names.find(isKustomization);
  if (name === undefined) return undefined;
  const { changes } = readKustomization(folder === "" ? name : `${folder}/${name}`, from);
  if (changes.length === 0) return undefined;
  const render = advise("kustomization", path);
  const what = `a kustomization with ${changes.join(", ")}`;
  return changes.some((key) => KEYS_WITH_PARTIAL_FILES.has(key))
    ? { message: `expected manifests, found ${what}: ${render}`, severity: "error" }
    : { message: `${what} is read without those changes: ${render}`, severity: "warning" };
}

/** Returns what to do about a folder that needs rendering, as a clause. */
export type AdviseOnSource = (kind: "chart" | "kustomization", folder: string) => string;

export const howToRender: AdviseOnSource = (kind, folder) => {
  const command =
    kind === "chart"
      ? `helm template NAME ${quoted(folder)} > NAME.yaml`
      : `kubectl kustomize ${quoted(folder)} > all.yaml`;
  return `render it (${command}) and use the output`;
};

/**
 * If a kustomization has any of these keys, its folder contains patches or generator inputs, which cannot be
 * read as manifests. "patch files" stands for `patches` entries that have a `path`.
 */
const KEYS_WITH_PARTIAL_FILES: ReadonlySet<string> = new Set([
  "patchesStrategicMerge",
  "patch files",
  "components",
  "helmCharts",
  "generators",
  "transformers",
]);
/**
 * Kustomization keys that affect the simulation. `configMapGenerator` and `secretGenerator` are not among them, because
 * `init` lists the configuration that it lacks.
 */
const RELEVANT_KEYS = [
  "patches",
  "patchesJson6902",
  "replicas",
  "namePrefix",
  "nameSuffix",
  "namespace",
  "replacements",
  "commonLabels",
  "patchesStrategicMerge",
  "components",
  "helmCharts",
  "generators",
  "transformers",
];

export interface Kustomization {
  /** The keys that affect the simulation. */
  readonly changes: readonly string[];
  /** The files, folders and URLs that it includes. */
  readonly resources: readonly string[];
}

export function readKustomization(file: string, from: FileSource): Kustomization {
  const data = readYaml(from.readFile(file) ?? "", file, new Problems())[0]?.data;
  const kustomization = isMapping(data) ? data : {};
  const changes = RELEVANT_KEYS.filter((key) => [kustomization[key] ?? []].flat().length > 0);
  const patches: readonly unknown[] = Array.isArray(kustomization.patches) ? kustomization.patches : [];
  const hasFiles = patches.some((patch) => typeof patch === "object" && patch !== null && "path" in patch);
  return {
    changes: changes.map((key) => (key === "patches" && hasFiles ? "patch files" : key)),
    resources: [kustomization.resources, kustomization.bases].flat().filter((one) => typeof one === "string"),
  };
}
