/** Lists the places in a kustomization's files that may set a field. It only preselects: kustomize itself decides. */
import { posix } from "node:path";
import { isMapping, textAt, valueAt } from "../../base/units/plain-data.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { listOf, originalPath } from "../render/documents.ts";
import type { Release } from "../types.ts";
import { dataIn, startsWith } from "./data.ts";
import type { Need, Spot } from "./origins.ts";
import type { SourceFiles } from "./source-files.ts";

export interface Setter extends Spot {
  /** The kustomization or the deployer that has the patch. A base has none. */
  readonly holder?: Spot;
  /** True for a strategic merge patch that names this one object. */
  readonly takesNewFields?: boolean;
}

interface Patch extends Spot {
  readonly holder: Spot;
  readonly type: "replicas" | "patch";
  readonly data: unknown;
  readonly target?: unknown;
}

/** Returns the `replicas` and the patches of a kustomization, the one that applies last first. */
export function patchesIn(holder: Spot, files: SourceFiles): Patch[] {
  const entries = (key: string) =>
    listOf(valueAt(files.valueAt(holder), [key])).map((entry, index) => ({
      entry,
      spot: { ...holder, holder, path: [...holder.path, key, index] },
    }));
  const patches = ["patchesStrategicMerge", "patches", "patchesJson6902"]
    .flatMap(entries)
    .flatMap(({ entry, spot }) => {
      const common = { ...spot, type: "patch", target: valueAt(entry, ["target"]) } as const;
      const text = typeof entry === "string" ? entry : textAt(entry, "patch") || textAt(entry, "path");
      if (text.includes(":"))
        return [
          { ...common, path: isMapping(entry) ? [...spot.path, "patch"] : spot.path, data: dataIn(text) },
        ];
      const file = files.canonical(posix.join(posix.dirname(holder.file), text));
      return files
        .documents(file)
        .map(({ data }, document) => ({ ...common, file, document, path: [], data }));
    });
  const counts = entries("replicas").map(
    ({ entry, spot }): Patch => ({ ...spot, type: "replicas", data: entry }),
  );
  return [...patches, ...counts].reverse();
}

/** Returns the patches that may apply to the need's object, and then its base. */
export function settersOf(
  need: Need,
  patches: readonly Patch[],
  release: Release,
  files: SourceFiles,
): Setter[] {
  const { document, path } = need;
  const base = files.spotOf(document);
  const names = [document.data, base && files.valueAt(base)].map((one) => textAt(one, "metadata", "name"));
  const inObject = (spot: Spot, data: unknown): Spot[] => {
    const own = originalPath(path, document.data, data);
    return own.length === path.length ? [{ ...spot, path: [...spot.path, ...own] }] : [];
  };
  const patched = patches.flatMap(({ type, data, target, ...spot }): Setter[] => {
    const name =
      type === "replicas"
        ? textAt(data, "name")
        : target
          ? textAt(target, "name")
          : textAt(data, "metadata", "name");
    const kind = textAt(target ?? data, "kind");
    // A target's name is a regular expression, and an overlay in between may have added a prefix.
    const mayMatch = /[^\w.-]|\.\*/.test(name) || names.some((own) => own.includes(name));
    if (!mayMatch || (kind !== "" && kind !== textAt(document.data, "kind"))) return [];
    if (type === "replicas")
      return path.join(".") === "spec.replicas" ? [{ ...spot, path: [...spot.path, "count"] }] : [];
    if (Array.isArray(data))
      return inOperations(data, path).map((own) => ({ ...spot, path: [...spot.path, ...own] }));
    const takesNewFields = name !== "" && names.includes(name);
    return inObject(spot, data).map((one) => ({ ...one, takesNewFields }));
  });
  const bases =
    base === undefined ? generatorInputs(need, release, files) : inObject(base, files.valueAt(base));
  return [...patched, ...bases];
}

/** RFC 6902. */
function inOperations(operations: readonly unknown[], path: YamlPath): YamlPath[] {
  return operations.flatMap((operation, index) => {
    const steps = textAt(operation, "path").split("/").slice(1);
    const sets = /^(?:add|replace)$/.test(textAt(operation, "op")) && startsWith(path.map(String), steps);
    return sets ? [[index, "value", ...path.slice(steps.length)]] : [];
  });
}

/** A configMapGenerator copies a file, such as the values of a HelmRelease, into a key of a ConfigMap. */
function generatorInputs({ document, path }: Need, release: Release, files: SourceFiles): Spot[] {
  const text = path[0] === "data" ? valueAt(document.data, path.slice(0, 2)) : undefined;
  return [...release.files]
    .filter((file) => text !== undefined && files.text(file) === text)
    .map((file) => ({ file, document: 0, path: path.slice(2) }));
}
