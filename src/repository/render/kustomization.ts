/** Reads the kustomization of a folder, for both the renderer that runs kustomize and the one that does not. */

import { posix } from "node:path";
import type { Omission } from "../../base/problem.ts";
import { isMapping, textAt } from "../../base/units/plain-data.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { omittedPath } from "../../kube/read/omissions.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { isKustomization, isRemoteReference } from "../../kube/read/unrendered-sources.ts";
import type { KustomizationSource } from "../types.ts";
import { listOf, parseMapping, readPlainFile } from "./documents.ts";
import { missingPath, RenderFailure } from "./failure.ts";

export interface Kustomization {
  readonly folder: string;
  /** The folder, if the kustomization is generated. */
  readonly file: string;
  readonly fields: Mapping;
}

/** Flux and Argo CD write their changes into the kustomization instead of building another one on top of it. */
export function topKustomization(
  { folder, overrides, ignored = [] }: KustomizationSource,
  from: FileSource,
  gaps: Omission[],
): Kustomization {
  if (from.list(folder) === undefined) throw missingPath(folder);
  const own = kustomizationIn(folder, from) ?? {
    folder,
    file: folder,
    fields: {
      resources: manifestsBelow(folder, withoutFiles(from, ignored, gaps), gaps).map((path) => `./${path}`),
    },
  };
  const merged = Object.entries(overrides?.fields ?? {}).map(([key, value]) => {
    const written = own.fields[key];
    if (Array.isArray(value)) return [key, [...listOf(written), ...value]];
    return [key, isMapping(value) && isMapping(written) ? { ...written, ...value } : (value ?? written)];
  });
  return { ...own, fields: { ...own.fields, ...Object.fromEntries(merged) } };
}

/** Returns the kustomization in `folder`, which the last of `parents` includes. */
export function includedKustomization(
  folder: string,
  parents: readonly Kustomization[],
  from: FileSource,
): Kustomization {
  const subject = `${folder}, which ${parents.at(-1)?.file} names,`;
  if (parents.some((parent) => parent.folder === folder))
    throw new RenderFailure(`${subject} includes itself; remove the cycle`);
  const found = kustomizationIn(folder, from);
  if (found === undefined) throw new RenderFailure(`${subject} has no kustomization.yaml; add one`);
  return found;
}

/** Returns the entries of `resources` that are not URLs, and adds the others to `gaps`. */
export function localResources(own: Kustomization, gaps: Omission[]): string[] {
  const { file, fields } = own;
  const entries = [...entriesOf(fields, "resources", file), ...entriesOf(fields, "bases", file)];
  gaps.push(...entries.filter(isRemoteReference).map((entry) => remoteResource(entry, own)));
  return entries.filter((entry) => !isRemoteReference(entry));
}

export function remoteResource(entry: string, { file }: Kustomization): Omission {
  const reason = "it is a remote resource, which is never downloaded; copy it into the repository";
  return { ...omittedPath(withoutCredentials(entry), reason), file };
}

export function entriesOf(fields: Mapping, key: string, file: string): readonly string[] {
  const value = fields[key] ?? [];
  if (Array.isArray(value) && value.every((entry) => typeof entry === "string")) return value;
  throw new RenderFailure(`${file}: ${key}: expected a list of paths`);
}

export function pathIn({ folder, file }: Kustomization, entry: string): string {
  if (isRemoteReference(entry)) {
    const subject = `${withoutCredentials(entry)}, which ${file} names,`;
    throw new RenderFailure(`${subject} is never downloaded; copy it into the repository`);
  }
  if (posix.isAbsolute(entry)) throw new RenderFailure(`${file} names ${entry}; use a relative path`);
  return posix.join(folder, entry, ".");
}

export function withoutCredentials(url: string): string {
  return url.replace(/(?<=\/\/)[^/]*@/, "").replace(/\?(?!ref=[^&]*$).*/s, "");
}

function kustomizationIn(folder: string, from: FileSource): Kustomization | undefined {
  const [name, other] = (from.list(folder) ?? []).filter(isKustomization);
  if (name === undefined) return undefined;
  if (other !== undefined) throw new RenderFailure(`${folder} has several kustomization files; keep one`);
  const file = posix.join(folder, name);
  return { folder, file, fields: parseMapping(from.readFile(file) ?? "", file) };
}

/** Hides the files from listings. They are read all the same, so that they do not become sources of their own. */
function withoutFiles(from: FileSource, ignored: readonly string[], gaps: Omission[]): FileSource {
  const hidden = new Set(ignored);
  for (const file of hidden) {
    from.readFile(file);
    const reason = "Flux ignores it, because of .sourceignore or the field ignore of its source";
    gaps.push({ ...omittedPath(file, reason), affectsVerdict: false });
  }
  return {
    readFile: (file) => from.readFile(file),
    list: (folder) => from.list(folder)?.filter((name) => !hidden.has(posix.join(folder, name))),
  };
}

/** Ends a cycle of links. */
const DEPTH_MAX = 20;

/** Follows `scanManifests` of fluxcd/pkg/kustomize, but skips the files that are not manifests instead of failing. */
function manifestsBelow(folder: string, from: FileSource, gaps: Omission[], depth = 0): string[] {
  const names = (from.list(folder) ?? []).filter((name) => !name.startsWith("."));
  if (depth === DEPTH_MAX) throw new RenderFailure(`${folder} is nested too deeply; remove the link cycle`);
  if (depth > 0 && names.some(isKustomization)) return ["."];
  if (names.includes("Chart.yaml")) return [];
  return names.sort().flatMap((name) => {
    const path = posix.join(folder, name, ".");
    if (name.endsWith("/"))
      return manifestsBelow(path, from, gaps, depth + 1).map((inner) => posix.join(name, inner));
    if (!/\.ya?ml$/.test(name)) return [];
    const isObject = (data: unknown): boolean => textAt(data, "kind") !== "" && !isOwnFile(data);
    return readPlainFile(path, from, gaps).some(({ data }) => isObject(data)) ? [name] : [];
  });
}

function isOwnFile(data: unknown): boolean {
  return textAt(data, "apiVersion").startsWith("seatrial.dev/");
}
