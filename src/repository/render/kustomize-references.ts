/**
 * The fields in which kustomize takes a path or a URL. They are the arguments of `Loader.Load` in
 * kubernetes-sigs/kustomize v5.8: api/internal/{target,builtins,accumulator}, api/kv and api/krusty.
 */
import { isMapping } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";

/** `source` is `[KEY=]PATH`, and `patch` is a path or the patch itself. Lists are looked through. */
export type Reference = "file" | "source" | "patch";

interface References {
  readonly [key: string]: Reference | References;
}

const WITH_PATH: References = { path: "file" };
const GENERATOR: References = { files: "source", envs: "file", env: "file" };

export const OF_KUSTOMIZATION: References = {
  openapi: WITH_PATH,
  crds: "file",
  configurations: "file",
  patches: WITH_PATH,
  patchesJson6902: WITH_PATH,
  patchesStrategicMerge: "patch",
  replacements: WITH_PATH,
  configMapGenerator: GENERATOR,
  secretGenerator: GENERATOR,
};

/** The built-in generators and transformers that may run, by their kind. */
export const OF_BUILTIN: ReadonlyMap<string, References> = new Map([
  ["ConfigMapGenerator", GENERATOR],
  ["SecretGenerator", GENERATOR],
  ["PatchTransformer", WITH_PATH],
  ["PatchJson6902Transformer", WITH_PATH],
  ["PatchStrategicMergeTransformer", { paths: "patch" }],
  ["ReplacementTransformer", { replacements: WITH_PATH }],
  ..."Annotations Hash ImageTag Label Namespace Prefix PrefixSuffix ReplicaCount Suffix"
    .split(" ")
    .map((name): [string, References] => [`${name}Transformer`, {}]),
]);

/** The fields that name other kustomizations, plugins or charts. */
export const INCLUDING = [
  "resources",
  "bases",
  "components",
  "generators",
  "transformers",
  "validators",
  "helmCharts",
  "helmGlobals",
  "helmChartInflationGenerator",
  "secretGenerator",
  "configMapGenerator",
  "buildMetadata",
];

/**
 * Go's JSON decoder matches keys by Unicode case folding, so `Path` is `path`. The key `<<` is dropped, because
 * kustomize writes a plugin's configuration and parses it again, which could make it a merge key.
 */
export function withKeysSpelt(data: Mapping, keys: readonly string[]): Mapping {
  const fold = (key: string): string => key.toUpperCase().toLowerCase();
  return Object.fromEntries(
    Object.entries(data)
      .filter(([key]) => key !== "<<")
      .map(([key, value]) => [keys.find((known) => fold(known) === fold(key)) ?? key, value]),
  );
}

export function withReferencesReplaced(
  data: unknown,
  references: Reference | References | undefined,
  replace: (entry: string, type: Reference) => string,
): unknown {
  if (references === undefined) return data;
  if (Array.isArray(data)) return data.map((item) => withReferencesReplaced(item, references, replace));
  if (typeof references === "string") {
    // The decoder of a plugin's configuration takes a number or a boolean as a string.
    return data === null || data === "" || isMapping(data) ? data : replace(String(data), references);
  }
  if (!isMapping(data)) return data;
  return Object.fromEntries(
    Object.entries(withKeysSpelt(data, Object.keys(references))).map(([key, value]) => [
      key,
      withReferencesReplaced(value, Object.hasOwn(references, key) ? references[key] : undefined, replace),
    ]),
  );
}
