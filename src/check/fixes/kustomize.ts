/** Writes the fixes as the folder `fixes`, with a kustomize component and instructions. */
import { quoted } from "../../base/shell-word.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { componentYaml } from "../../kube/read/kustomize-component.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import type { ObjectChange } from "../../remedies/manifests/edits.ts";
import { patchOf } from "../../repository/fixes/kustomize-patches.ts";

/** The user supplies this file. The check does not write it, because whole objects can hold credentials. */
export const ORIGINAL_FILE = "fixes/original.yaml";

export interface FixSet {
  readonly changes: readonly ObjectChange[];
  /** One line for each fix. */
  readonly summaries: readonly string[];
}

/** `chosen` has what `--fix` would apply, and `withheld` the unsafe fixes on top of it. `out` is the results folder. */
export function kustomizeFiles(chosen: FixSet, withheld: FixSet, out: string): TextFile[] {
  if (chosen.changes.length + withheld.changes.length === 0) return [];
  const kustomization = {
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    resources: ["original.yaml"],
    components: ["patches"],
  };
  return [
    { path: "README.md", text: readme(chosen, withheld, `${out}/fixes`) },
    { path: "kustomization.yaml", text: writeYaml(kustomization) },
    ...componentFiles("patches", chosen),
    ...(withheld.changes.length === 0 ? [] : componentFiles("unsafe-patches", withheld)),
  ].map(({ path, text }) => ({ path: `fixes/${path}`, text }));
}

function componentFiles(folder: string, { changes }: FixSet): TextFile[] {
  const taken = new Set<string>();
  const files = changes.map((change) => ({
    ...patchOf(change),
    path: unusedFileName(change.after, taken),
    isNew: change.before === undefined,
  }));
  const resources = files.flatMap(({ isNew, path }) => (isNew ? [path] : []));
  const patches = files.flatMap(({ isNew, path, target }) => (isNew ? [] : [{ path, target }]));
  return [{ path: "kustomization.yaml", text: componentYaml(resources, patches) }, ...files].map(
    ({ path, text }) => ({
      path: `${folder}/${path}`,
      text,
    }),
  );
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

function readme(chosen: FixSet, withheld: FixSet, folder: string): string {
  const bullets = ({ summaries }: FixSet): string => summaries.map((summary) => `- ${summary}`).join("\n");
  const patches =
    chosen.changes.length === 0
      ? "`patches` is empty, because no fix is known to be safe."
      : `\`patches\` has these changes, which were simulated together:\n\n${bullets(chosen)}`;
  const unsafe = `

\`unsafe-patches\` has the changes that only the owner of a workload can confirm. They were simulated on top of \`patches\`.
Answer their questions first, and then list \`unsafe-patches\` after \`patches\` under \`components\`.

${bullets(withheld)}`;
  return `# Fixes from seatrial check

The next check replaces this folder's files, so copy them before you edit them.

${patches}${withheld.changes.length === 0 ? "" : unsafe}

## Your own files

Run the same check with \`--fix\`. It edits your manifests, values files and overlays, and keeps their comments and layout. \`--diff\` shows the changes first.

## kustomize

Copy \`patches\` next to your kustomization.yaml, and add it there:

    components:
      - patches

A patch finds its object by name and namespace. If that kustomization adds a prefix, a suffix, a namespace or labels
itself, list it under \`resources\` in a new overlay, and add the component to the overlay.

## Helm

Set the chart's values where it has them, such as the number of replicas. Otherwise patch the rendered chart, with the
same release name, namespace and values as in the check. Work in a copy, so that the chart's credentials stay out of the
results:

    cp -r ${quoted(folder)} patched
    helm template RELEASE CHART > patched/original.yaml
    kustomize build patched
`;
}
