/** Folders that manifests are made from, and are not yet: Helm charts and kustomizations. How to make them is told. */
import type { FileSource } from "./file-source.js";
import { Problems, type Severity } from "./problems.js";
import { readYaml } from "./yaml-reader.js";

export interface ManifestSource {
  readonly message: string;
  /** Of an error the folder's files are no manifests; else they are read, and what would become of them is not. */
  readonly severity: Severity;
}

const KUSTOMIZATION = /^(?:kustomization\.ya?ml|Kustomization)$/;

/** It says what becomes of the manifests beside it, and is none. */
export function isKustomization(name: string): boolean {
  return KUSTOMIZATION.test(name);
}

/** What the folder with these names is, where it is more than manifests. */
export function sourceIn(
  folder: string,
  names: readonly string[],
  from: FileSource,
): ManifestSource | undefined {
  const path = folder === "" ? "." : folder;
  if (names.includes("Chart.yaml")) {
    const message = `expected manifests, found a Helm chart: render it (helm template NAME ${word(path)} > NAME.yaml) and give the result`;
    return { message, severity: "error" };
  }
  const name = names.find(isKustomization);
  if (name === undefined) return undefined;
  const changes = changesOf(from.readFile(folder === "" ? name : `${folder}/${name}`) ?? "", name);
  if (changes.length === 0) return undefined;
  const render = howToRender(path);
  const what = `a kustomization with ${changes.join(", ")}`;
  return changes.some((key) => WITH_FILES.has(key))
    ? { message: `expected manifests, found ${what}: ${render}`, severity: "error" }
    : { message: `${what}, which are not applied here: ${render}`, severity: "warning" };
}

/** The command that makes manifests of a kustomization. */
export function howToRender(folder: string): string {
  return `render it (kubectl kustomize ${word(folder)} > all.yaml) and give the result`;
}

/** Keys under which files beside the manifests are parts of objects, or make them. */
const WITH_FILES: ReadonlySet<string> = new Set([
  "patchesStrategicMerge",
  "patch files",
  "components",
  "helmCharts",
  "generators",
  "transformers",
]);
/** Keys that change what is simulated; images and ConfigMaps do not. */
const CHANGING = [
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

function changesOf(text: string, name: string): string[] {
  const data = readYaml(text, name, new Problems())[0]?.data;
  if (typeof data !== "object" || data === null) return [];
  const said = data as Readonly<Record<string, unknown>>;
  const changes = CHANGING.filter((key) => said[key] !== undefined && said[key] !== null);
  const patches: readonly unknown[] = Array.isArray(said.patches) ? said.patches : [];
  const hasFiles = patches.some((patch) => typeof patch === "object" && patch !== null && "path" in patch);
  return changes.map((key) => (key === "patches" && hasFiles ? "patch files" : key));
}

/** As a POSIX shell reads it. */
function word(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
