/**
 * Finds the kustomizations whose files are not what gets deployed. Other commands only warn about some of them, but a
 * check would then pass or fail manifests that no cluster runs.
 */
import { posix } from "node:path";
import { listText } from "../../base/words.js";
import type { FileSource } from "../../kube/read/file-source.js";
import { expandPaths, kustomizationsAt } from "../../kube/read/files.js";
import { Problems } from "../../kube/read/problems.js";
import { howToRender, readKustomization } from "../../kube/read/unrendered-sources.js";
import { type FoundManifests, ignoredFolderOf } from "../../scenario/init/manifests.js";

/** These changes apply to all objects alike, so the findings differ only in their names. */
const RENAMING_KEYS: ReadonlySet<string> = new Set(["namePrefix", "nameSuffix", "namespace", "commonLabels"]);

/** Returns an error for each kustomization among the inputs that `found` has not refused already. */
export function unrenderedKustomizations(
  inputs: readonly string[],
  { pathErrors }: FoundManifests,
  from: FileSource,
): string[] {
  const files = kustomizationsAt(inputs, from).filter((file) => ignoredFolderOf(file, inputs) === undefined);
  const checked = files.length === 0 ? [] : expandPaths(inputs, from, new Problems()).map(posix.normalize);
  const folders = new Set(files.map(posix.normalize).map(posix.dirname));
  const isRefused = (path: string): boolean => pathErrors.some((line) => line.startsWith(`${path}: `));
  // The files in a refused folder are not read, but they are inside the checked paths.
  const isInRefused = (path: string): boolean =>
    isRefused(path) ||
    (posix.dirname(path) !== path && posix.basename(path) !== ".." && isInRefused(posix.dirname(path)));
  const checkedPaths = new Set([...folders, ...checked.flatMap(withParentFolders)]);
  const isChecked = (path: string): boolean => checkedPaths.has(path) || isInRefused(path);
  return files.flatMap((file) => {
    const folder = posix.dirname(file);
    if (isRefused(folder)) return [];
    const { changes, resources } = readKustomization(file, from);
    const unread = resources.filter((one) => !isChecked(posix.join(folder, one, ".")));
    const gaps = [
      ...changes.filter((key) => !RENAMING_KEYS.has(key)),
      ...(unread.length === 0 ? [] : [`resources outside the checked paths (${listText(unread)})`]),
    ];
    if (gaps.length === 0) return [];
    return `${folder}: expected manifests, found a kustomization with ${gaps.join(", ")}: ${howToRender(folder)}`;
  });
}

function withParentFolders(file: string): string[] {
  return file.split("/").map((_, index, names) => names.slice(0, index + 1).join("/"));
}
