/**
 * kustomize fails if a patch, a replica count or a merging generator names an object that it does not have. If a
 * resource was left out, such as a remote base, the object is most likely in that resource. Only kustomize knows all
 * the names that an object has had, so its error decides which change is removed before the next attempt.
 */

import { isDeepEqual, mappingAt, textAt } from "../../base/units/plain-data.ts";
import { decodeText } from "../../base/units/text.ts";
import { omittedPath } from "../../kube/read/omissions.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import { listOf, objectsOf, parseMapping, parseRequired } from "./documents.ts";
import { type KustomizeStage, scopeOf } from "./kustomize-stage.ts";

/** The errors of PatchTransformer, ReplicaCountTransformer and `appendReplaceOrMerge` in kustomize v5.8. */
const NO_PATCH_TARGET = /no matches for Id (\w+)\.[^/\s]+\/(\S+)\.([^.\s]+);/;
const NO_WORKLOAD = /resource with name (\S+) does not match a config/;
const NO_DATA =
  /Kind:\\*"(ConfigMap|Secret)\\*".*?Name:\\*"([^"\\]*).*does not exist; cannot merge or replace/;

/**
 * Removes the cause of `error` from the stage, if a missing resource explains it. If the cause is not known, the
 * included kustomization that failed is left out for `reason`. Returns whether to try again.
 */
export function removeCause(error: string, staged: KustomizeStage, reason: string): boolean {
  const folder = [...error.matchAll(/accumulation of path '[^']*(staged-\d+)'/g)].at(-1)?.[1] ?? "staged-0";
  const { file = "", chain = [] } = staged.origins.get(folder) ?? {};
  const scope = scopeOf(chain);
  if (scope === undefined || !staged.incomplete.has(scope)) return false;
  const path = `${folder}/kustomization.yaml`;
  const fields = parseMapping(textIn(staged, path), file);
  const changed = withoutChange(error, fields, folder, staged);
  if (!isDeepEqual(changed, fields)) staged.stage.set(path, writeYaml(changed));
  else if (chain.length === 1 || scope !== chain.at(-1) || isDeepEqual(fields, EMPTY)) return false;
  else {
    staged.gaps.push(omittedPath(file, reason));
    staged.stage.set(path, writeYaml(EMPTY));
  }
  return true;
}

const EMPTY = { resources: [] };

function withoutChange(error: string, fields: Mapping, folder: string, staged: KustomizeStage): Mapping {
  const mapped = (key: string, change: (entry: unknown) => unknown[]): Mapping =>
    fields[key] === undefined ? {} : { [key]: listOf(fields[key]).flatMap(change) };
  const without = (key: string, name: string): Mapping =>
    mapped(key, (entry) => (textAt(entry, "name") === name ? [] : [entry]));
  const [, workload] = NO_WORKLOAD.exec(error) ?? [];
  if (workload !== undefined) return { ...fields, ...without("replicas", workload) };
  const [, dataKind, dataName] = NO_DATA.exec(error) ?? [];
  if (dataName !== undefined)
    return {
      ...fields,
      ...without(dataKind === "Secret" ? "secretGenerator" : "configMapGenerator", dataName),
    };
  const target = NO_PATCH_TARGET.exec(error)?.slice(1);
  const isOther = (data: unknown): boolean =>
    !isDeepEqual(target, [
      textAt(data, "kind"),
      textAt(data, "metadata", "name"),
      textAt(data, "metadata", "namespace") || "[noNs]",
    ]);
  // A file may also have patches for local objects. An entry with a `target` may match nothing.
  const remaining = (entry: unknown): unknown[] => {
    if (mappingAt(entry).target) return [entry];
    const name = typeof entry === "string" ? entry : textAt(entry, "path");
    const text = textIn(staged, `${folder}/${name}`) || textAt(entry, "patch") || name;
    const patches = parseRequired(text, "a patch")
      .flatMap(objectsOf)
      .map(({ data }) => data);
    if (patches.every(isOther)) return [entry];
    return patches
      .filter(isOther)
      .map((patch) =>
        typeof entry === "string"
          ? writeYaml(patch)
          : { ...mappingAt(entry), path: "", patch: writeYaml(patch) },
      );
  };
  return target === undefined
    ? fields
    : { ...fields, ...mapped("patches", remaining), ...mapped("patchesStrategicMerge", remaining) };
}

function textIn({ stage }: KustomizeStage, path: string): string {
  const content = stage.get(path) ?? "";
  return typeof content === "string" ? content : decodeText(content);
}
