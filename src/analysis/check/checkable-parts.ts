/**
 * A repository often holds several versions of one application, such as plain manifests, a chart and overlays, which
 * cannot be checked together. This finds the parts that can be checked, so that the error says what to run instead.
 */
import type { FileSource } from "../../kube/read/file-source.js";
import { detectManifestSource, isKustomization } from "../../kube/read/unrendered-sources.js";
import { isWorkload } from "../../kube/rules/workload-kinds.js";
import { type FoundManifests, findManifests, IGNORED_FOLDERS } from "../../scenario/init/manifests.js";

const PARTS_MAX = 10;
/** Each level of folders reads the files below it once more. */
const DEPTH_MAX = 4;

/** Returns the lines that follow the errors, or none if no part can be checked. */
export function checkablePartsAdvice(inputs: readonly string[], from: FileSource): string[] {
  const parts: string[] = [];
  for (const input of inputs) {
    for (const part of partsOf(input === "." ? "" : input.replace(/\/+$/, ""), from, 1)) {
      if (parts.push(part) > PARTS_MAX) return adviceLines([...parts.slice(0, PARTS_MAX), "and more"]);
    }
  }
  return parts.length === 0 ? [] : adviceLines(parts);
}

export function hasWorkload({ objects }: FoundManifests): boolean {
  return objects.some((object) => object.kind === "Pod" || isWorkload(object));
}

function adviceLines(parts: readonly string[]): string[] {
  return [
    "These files cannot be checked together. Each of these paths can be checked by itself:",
    ...parts.map((part) => `  ${part}`),
  ];
}

function* partsOf(folder: string, from: FileSource, depth: number): Generator<string> {
  const prefix = folder === "" ? "" : `${folder}/`;
  const names = (from.list(folder) ?? []).filter((name) => !name.startsWith(".")).sort();
  if (detectManifestSource(folder, names, from) !== undefined) return;
  const files = names.filter((name) => /\.yaml$|\.yml$/.test(name) && !isKustomization(name));
  yield* fileParts(prefix, files, from);
  for (const name of names.filter((one) => one.endsWith("/") && !IGNORED_FOLDERS.test(one))) {
    const path = prefix + name.slice(0, -1);
    if (detectManifestSource(path, from.list(path) ?? [], from) !== undefined) continue;
    const found = findManifests([path], from);
    if (found.errors.length === 0 && hasWorkload(found)) yield path;
    else if (found.hasAlternatives && depth < DEPTH_MAX) yield* partsOf(path, from, depth + 1);
  }
}

/** Returns the files of one folder: as one part if they can be read together, and otherwise one by one. */
function fileParts(prefix: string, names: readonly string[], from: FileSource): string[] {
  const paths = names.map((name) => prefix + name);
  const together = findManifests(paths, from);
  if (!hasWorkload(together)) return [];
  if (together.errors.length > 0) return paths.filter((path) => hasWorkload(findManifests([path], from)));
  if (together.files.length === 1) return [...together.files];
  const extensions = new Set(together.files.map((file) => file.slice(file.lastIndexOf("."))));
  return [[...extensions].map((extension) => `${prefix}*${extension}`).join(" ")];
}
