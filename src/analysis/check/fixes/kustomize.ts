/** Renders changed objects as kustomize patches, and as the folder `fixes` that holds them. */
import { quoted } from "../../../base/shell-word.js";
import { isDeepEqual, isMapping, valueAt } from "../../../base/units/plain-data.js";
import type { Mapping } from "../../../kube/read/operators/manifest.js";
import type { TextFile } from "../../../kube/read/texts.js";
import { groupOf } from "../../../kube/read/unmodelled.js";
import { writeYaml } from "../../../kube/read/yaml.js";
import type { ObjectChange } from "./edits.js";

/** The API groups of the edited kinds for which kustomize has a schema. In other kinds, it replaces every list. */
const BUILT_IN_GROUPS: ReadonlySet<string> = new Set(["", "apps", "batch"]);

/** Returns the patches and the new objects as YAML documents. */
export function patchText(changes: readonly ObjectChange[]): string {
  return changes.map((change) => writeYaml(patchOf(change))).join("---\n");
}

/** `out` is the results folder, and `summaries` has one line for each fix. */
export function kustomizeFiles(
  changes: readonly ObjectChange[],
  summaries: readonly string[],
  out: string,
): TextFile[] {
  if (changes.length === 0) return [];
  const taken = new Set<string>();
  const named = changes.map((change) => ({ ...change, path: unusedFileName(change.after, taken) }));
  const resources = named.flatMap(({ before, path }) => (before === undefined ? [path] : []));
  const patches = named.flatMap(({ before, path }) => (before === undefined ? [] : [{ path }]));
  const component = {
    apiVersion: "kustomize.config.k8s.io/v1alpha1",
    kind: "Component",
    ...(resources.length > 0 && { resources }),
    ...(patches.length > 0 && { patches }),
  };
  const kustomization = {
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    resources: ["original.yaml"],
    components: ["patches"],
  };
  const originals = changes.flatMap(({ before }) => (before === undefined ? [] : [applicable(before)]));
  return [
    { path: "README.md", text: readme(summaries, `${out}/fixes`) },
    { path: "kustomization.yaml", text: writeYaml(kustomization) },
    { path: "original.yaml", text: originals.map(writeYaml).join("---\n") },
    { path: "patches/kustomization.yaml", text: writeYaml(component) },
    ...named.map((change) => ({ path: `patches/${change.path}`, text: patchText([change]) })),
  ].map(({ path, text }) => ({ path: `fixes/${path}`, text }));
}

/** Returns a strategic merge patch, or the whole object if it is new. */
function patchOf({ before, after }: ObjectChange): unknown {
  if (before === undefined) return after;
  const { apiVersion, kind } = after;
  const { name, namespace } = after.metadata as Mapping;
  const spec = difference(before.spec, after.spec, "spec", BUILT_IN_GROUPS.has(groupOf(apiVersion)));
  return { apiVersion, kind, metadata: namespace ? { name, namespace } : { name }, spec };
}

function difference(before: unknown, after: unknown, key: string, hasSchema: boolean): unknown {
  if (hasSchema && Array.isArray(before) && Array.isArray(after)) {
    // kustomize moves the containers that a patch names to the front, so the patch names all of them.
    if (key === "containers") {
      return after.map((container: Mapping, index) => ({
        name: container.name,
        ...(difference(before[index], container, "", hasSchema) as Mapping),
      }));
    }
    // Merging by topologyKey could neither remove a constraint nor tell two with the same key apart.
    if (key === "topologySpreadConstraints") return [...after, { $patch: "replace" }];
  }
  if (!isMapping(before) || !isMapping(after)) return after;
  const changed = Object.keys({ ...before, ...after }).filter((one) => !isDeepEqual(before[one], after[one]));
  return Object.fromEntries(
    changed.map((one) => [one, difference(before[one], after[one], one, hasSchema) ?? null]),
  );
}

/** Removes what an API server has added to an object in a snapshot. */
function applicable({ status: _, ...manifest }: Mapping): Mapping {
  const kept = ["name", "namespace", "labels", "annotations"];
  const metadata = Object.entries(manifest.metadata as Mapping).filter(([key]) => kept.includes(key));
  return { ...manifest, metadata: Object.fromEntries(metadata) };
}

function unusedFileName(manifest: Mapping, taken: Set<string>): string {
  const parts = [valueAt(manifest, ["metadata", "namespace"]), valueAt(manifest, ["metadata", "name"])];
  const stem = [...parts.filter(Boolean), manifest.kind]
    .join("-")
    .toLowerCase()
    .replaceAll(/[^a-z0-9.-]/g, "-")
    .slice(0, 200);
  let name = `${stem}.yaml`;
  for (let number = 2; taken.has(name); number++) name = `${stem}-${number}.yaml`;
  taken.add(name);
  return name;
}

function readme(summaries: readonly string[], folder: string): string {
  const [root, original] = [quoted(folder), quoted(`${folder}/original.yaml`)];
  return `# Fixes from seatrial check

These changes were simulated together. The next check overwrites this folder, so copy what you keep.

${summaries.map((summary) => `- ${summary}`).join("\n")}

\`patches\` has one file for each changed or new object. \`original.yaml\` has the changed objects as they were.

## See the changed objects

    kustomize build ${root}

## Plain YAML files

Run the same check with \`--fix\`. It edits your files and keeps their comments and layout.

## kustomize

Copy \`patches\` next to your kustomization.yaml, and add it there:

    components:
      - patches

A patch finds its object by name and namespace. If that kustomization adds a prefix, a suffix, a namespace or labels
itself, list it under \`resources\` in a new overlay, and add the component to the overlay.

## Helm

Set the chart's values where it has them, such as the number of replicas. Otherwise patch the rendered chart, with the
same release name, namespace and values as in the check:

    helm template RELEASE CHART > ${original}
    kustomize build ${root}
`;
}
