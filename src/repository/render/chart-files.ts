/** Reads the files of one chart from a folder or an archive. */

import { posix } from "node:path";
import type { Omission } from "../../base/problem.ts";
import { omittedPath } from "../../kube/read/omissions.ts";
import { unpackChart } from "./archive.ts";
import { missingPath, RenderFailure } from "./failure.ts";
import type { RepositoryFiles } from "./repository-files.ts";

export interface ChartFile {
  readonly bytes: Uint8Array;
  /** Where the user finds it. The path of a file in an archive continues that of the archive. */
  readonly origin: string;
}

/** By their path in the chart, including those in charts/. */
export type ChartFiles = ReadonlyMap<string, ChartFile>;

const FILES_MAX = 20_000;

export function chartInFolder(folder: string, from: RepositoryFiles, gaps: Omission[]): ChartFiles {
  const archive = from.readBytes(folder);
  if (archive !== undefined) return chartInArchive(archive, folder);
  const definition = posix.join(folder, "Chart.yaml");
  if (from.readBytes(definition) === undefined) throw missingPath(definition);
  // Helm applies .helmignore itself. Its plain names only keep large folders from being copied.
  const ignored = (from.readFile(posix.join(folder, ".helmignore")) ?? "")
    .split("\n")
    .map((line) => line.trim());
  const isIgnored = (name: string): boolean =>
    /^(?:\.git|node_modules)\/?$/.test(name) ||
    ignored.includes(name) ||
    ignored.includes(posix.join(name, "."));
  const files = new Map<string, ChartFile>();
  let count = 0;
  const visit = (path: string, prefix: string, parents: readonly string[]): void => {
    for (const name of (from.list(path) ?? []).filter((one) => !isIgnored(one))) {
      // Seatrial's own output would make each run differ from the one before.
      if (prefix + name === "results/") continue;
      const written = posix.join(path, name, ".");
      const origin = from.canonical(written);
      if (++count > FILES_MAX || parents.includes(origin))
        throw new RenderFailure(
          `${folder} has too many files, or a cycle of links; list them in .helmignore`,
        );
      const bytes = from.readBytes(written);
      if (name.endsWith("/")) visit(origin, prefix + name, [...parents, origin]);
      else if (bytes !== undefined) files.set(prefix + name, { bytes, origin });
      else
        gaps.push(omittedPath(written, "it is not a file in the repository; replace the link with a copy"));
    }
  };
  visit(folder, "", [from.canonical(folder)]);
  return files;
}

const unpacked = new WeakMap<Uint8Array, Map<string, Uint8Array>>();

export function chartInArchive(archive: Uint8Array, name: string): ChartFiles {
  const files = unpacked.get(archive) ?? unpackChart(archive, name);
  unpacked.set(archive, files);
  return new Map([...files].map(([path, bytes]) => [path, { bytes, origin: `${name}/${path}` }]));
}

/** Returns the charts in charts/. As in Helm, names that start with `_` or `.` are skipped. */
export function* subchartsOf(files: ChartFiles): Generator<ChartFiles> {
  for (const [path, { bytes, origin }] of files) {
    if (/^charts\/[^_./][^/]*\.tgz$/.test(path)) yield chartInArchive(bytes, origin);
    const prefix = /^(charts\/[^_./][^/]*\/)Chart\.yaml$/.exec(path)?.[1];
    if (prefix === undefined) continue;
    const inside = [...files].filter(([other]) => other.startsWith(prefix));
    yield new Map(inside.map(([other, file]) => [other.slice(prefix.length), file]));
  }
}

const KNOWN_DRAFT = /^https?:\/\/json-schema\.org\/(?:draft-0[467]\/|draft\/(?:2019-09|2020-12)\/)?schema#?$/;

/**
 * Helm follows the references of values.schema.json to any URL or file. This returns the schema if it has only
 * references to itself, and without the IDs that would change what they are relative to.
 */
export function selfContainedSchema(text: string): string | undefined {
  try {
    const schema: unknown = JSON.parse(text, (key, value: unknown) => {
      if (typeof value !== "string") return value;
      const isReference = /^\$(?:ref|dynamicRef|recursiveRef)$/.test(key);
      if (isReference ? !value.startsWith("#") : key === "$schema" && !KNOWN_DRAFT.test(value))
        throw new RangeError(key);
      return key === "$id" || key === "id" ? undefined : value;
    });
    return JSON.stringify(schema);
  } catch {
    return undefined;
  }
}
