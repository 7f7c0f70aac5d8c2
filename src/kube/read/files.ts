/** The file system as a FileSource, and the expansion of folders and globs to files. */
import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import nodePath from "node:path";
import { FILE_BYTES_MAX } from "../../base/file-limit.ts";
import { asUtf8, decodeText, isUtf16, UTF16_MARK_BYTES } from "../../base/units/text.ts";
import type { ByteRange, FileSource } from "./file-source.ts";
import { loadPicomatch } from "./lazy-dependencies.ts";
import type { Problems } from "./problems.ts";
import {
  type AdviseOnSource,
  detectManifestSource,
  howToRender,
  isKustomization,
  type ManifestSource,
} from "./unrendered-sources.ts";

export type { ByteRange, FileSource } from "./file-source.ts";

/**
 * Returns a FileSource for the file system. Relative paths are resolved against `base`. A file above the size limit cannot be
 * read as one text, and `onTooLarge` gets its path.
 */
export function fileSource(base = ".", onTooLarge?: (path: string) => void): FileSource {
  const open = <Value>(path: string, read: (name: string) => Value): Value | undefined => {
    for (const name of candidatePaths(base, path)) {
      const value = attempt(() => read(name));
      if (value !== undefined) return value;
    }
    return undefined;
  };
  const readBytes = (path: string): Uint8Array | undefined => {
    const bytes = open(path, bytesWithinLimit);
    if (bytes !== "too large") return bytes;
    onTooLarge?.(path);
    return undefined;
  };
  return {
    folder: base,
    readBytes,
    readFile: (path) => {
      const bytes = readBytes(path);
      return bytes && decodeText(bytes);
    },
    list: (folder) =>
      open(folder === "" ? "." : folder, (name) =>
        readdirSync(name, { withFileTypes: true }).map((entry) => {
          const isFolder = entry.isSymbolicLink()
            ? attempt(() => statSync(nodePath.join(name, entry.name)).isDirectory()) === true
            : entry.isDirectory();
          return isFolder ? `${entry.name}/` : entry.name;
        }),
      ),
    readChunks: (path, range) =>
      open(path, (name) => {
        if (!isReadable(name, range !== undefined)) return undefined;
        if (range === undefined) return asUtf8(chunksOf(name));
        const [start = new Uint8Array(0)] = chunksOf(name, { length: UTF16_MARK_BYTES });
        return isUtf16(start) ? undefined : chunksOf(name, range);
      }),
  };
}

/**
 * Returns the file system paths to try for `path`. A path with backslashes may have been written on Windows,
 * such as manifests\web in a scenario. On other systems it is tried as written first, and then with slashes.
 */
export function candidatePaths(
  base: string,
  path: string,
  { isAbsolute, join, sep }: Pick<typeof nodePath, "isAbsolute" | "join" | "sep"> = nodePath,
): string[] {
  const paths = sep === "/" && path.includes("\\") ? [path, withSlashes(path)] : [path];
  return paths.map((each) => (isAbsolute(each) ? each : join(base, each)));
}

export function withSlashes(path: string): string {
  return path.replaceAll("\\", "/");
}

/** Takes a name or a descriptor. Only a pipe has to be read to find that it is too large. */
export function bytesWithinLimit(file: string | number): Uint8Array | "too large" {
  const stats = typeof file === "number" ? fstatSync(file) : statSync(file);
  if (stats.isFile()) return stats.size > FILE_BYTES_MAX ? "too large" : readFileSync(file);
  const chunks: Uint8Array[] = [];
  let length = 0;
  for (const chunk of chunksOf(file)) {
    length += chunk.length;
    if (length > FILE_BYTES_MAX) return "too large";
    chunks.push(chunk.slice());
  }
  return Buffer.concat(chunks);
}

const CHUNK_LENGTH = 1 << 20;

/** Reads a file in chunks, given its name or descriptor. A descriptor is left open. */
export function* chunksOf(
  file: string | number,
  { offset, length }: Partial<ByteRange> = {},
): Generator<Uint8Array, void, undefined> {
  const opened = typeof file === "number" ? file : openSync(file, "r");
  try {
    const chunk = new Uint8Array(Math.min(CHUNK_LENGTH, length ?? CHUNK_LENGTH));
    let left = length ?? Number.POSITIVE_INFINITY;
    let position = offset ?? null;
    while (left > 0) {
      const count = readSync(opened, chunk, 0, Math.min(chunk.length, left), position);
      if (count === 0) return;
      left -= count;
      if (position !== null) position += count;
      yield chunk.subarray(0, count);
    }
  } finally {
    if (opened !== file) closeSync(opened);
  }
}

/**
 * Whether the path can be read as a file. A pipe also qualifies, unless the caller needs to read from an
 * offset (`needsSeek`).
 */
function isReadable(name: string, needsSeek: boolean): boolean {
  const readable = attempt(() => {
    accessSync(name, constants.R_OK);
    const stat = statSync(name);
    return needsSeek ? stat.isFile() : !stat.isDirectory();
  });
  return readable === true;
}

export function attempt<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Resolves the links in a path, as far as it exists. */
export function realPathOf(path: string): string {
  const real = attempt(() => realpathSync.native(path));
  const parent = nodePath.dirname(path);
  return real ?? (parent === path ? path : nodePath.join(realPathOf(parent), nodePath.basename(path)));
}

const MANIFEST_NAME = /\.(yaml|yml|json)$/;

/**
 * Expands paths to manifest files. A folder is searched recursively for *.yaml, *.yml and *.json, skipping
 * hidden entries. In a glob, `*` and `?` match within a name and `**` matches any number of folders. The
 * files of each path are sorted bytewise, and duplicates are dropped. A path that matches nothing is an
 * error.
 */
export function expandPaths(
  paths: readonly string[],
  from: FileSource,
  problems: Problems,
  advise: AdviseOnSource = howToRender,
): string[] {
  const files = new Set<string>();
  const skipped = new Set<string>();
  const reportSource: DetectSource = (folder, names) => {
    const source = detectManifestSource(folder, names, from, advise);
    if (source === undefined) return undefined;
    if (!skipped.has(folder))
      problems.add({ file: folder || ".", path: "", ...source, warning: "otherCommand" });
    skipped.add(folder);
    return source;
  };
  for (const written of paths) {
    // In a glob or a folder path, treat backslashes as Windows separators. Leave a file path unchanged,
    // because a file name may contain a backslash.
    const path = isGlob(written) || from.list(written) !== undefined ? withSlashes(written) : written;
    const before = skipped.size;
    const found = isGlob(path) ? glob(path, from) : fileOrFolder(path, from, reportSource);
    if (found.length === 0 && skipped.size === before)
      problems.addFileError(path || ".", noMatchMessage(path, from, advise));
    for (const file of found) files.add(file);
  }
  return [...files];
}

/** Returns the kustomization files that the paths name or match, or that are below them. */
export function kustomizationsAt(paths: readonly string[], from: FileSource): string[] {
  const files = paths.map(withSlashes).flatMap((path) => {
    if (isGlob(path)) return glob(path, from);
    return from.list(path) === undefined ? [path] : filesBelow(path, from);
  });
  return [...new Set(files)].filter((file) => isKustomization(file.slice(file.lastIndexOf("/") + 1)));
}

function isGlob(path: string): boolean {
  return /[*?]/.test(path);
}

function noMatchMessage(path: string, from: FileSource, advise: AdviseOnSource): string {
  if (isGlob(path)) return "expected a pattern that matches a file, but nothing matches";
  const names = from.list(path);
  if (names?.some(isKustomization) === true) {
    return `expected manifests, found a kustomization that only refers to other folders: ${advise("kustomization", path || ".")}`;
  }
  return names !== undefined
    ? "expected a folder with *.yaml, *.yml or *.json files"
    : "expected a file or folder, but it does not exist";
}

type DetectSource = (folder: string, names: readonly string[]) => ManifestSource | undefined;

function fileOrFolder(path: string, from: FileSource, detectSource: DetectSource): string[] {
  const folder = path.replace(/\/+$/, "") || path;
  if (from.list(folder) !== undefined) {
    return filesBelow(folder, from, detectSource).filter((file) => MANIFEST_NAME.test(file));
  }
  const content = from.readChunks === undefined ? from.readFile(path) : from.readChunks(path);
  return content === undefined ? [] : [path];
}

/**
 * Returns the files below a folder, except hidden ones, sorted bytewise by path. "" and "." mean the base
 * folder. If `detectSource` is given, it finds each Helm chart or kustomization that needs rendering. The
 * files of such a folder are skipped unless they are plain manifests.
 */
function filesBelow(folder: string, from: FileSource, detectSource?: DetectSource): string[] {
  const files: string[] = [];
  const prefix = folder === "" ? "" : folder.endsWith("/") ? folder : `${folder}/`;
  const names = from.list(folder) ?? [];
  const source = detectSource?.(folder, names);
  for (const name of names) {
    if (name.startsWith(".")) continue;
    if (name.endsWith("/")) {
      if (source?.severity !== "error")
        files.push(...filesBelow(prefix + name.slice(0, -1), from, detectSource));
    } else if (detectSource === undefined || (source?.severity !== "error" && !isKustomization(name))) {
      files.push(prefix + name);
    }
  }
  return files.sort(bytewise);
}

function glob(pattern: string, from: FileSource): string[] {
  const steps = pattern.split("/");
  const firstWild = steps.findIndex(isGlob);
  const root = steps.slice(0, firstWild).join("/");
  const base = root === "" && pattern.startsWith("/") ? "/" : root;
  // Only `*`, `?` and `**` are wildcards. Brackets, braces and the like are ordinary characters in file names.
  const escaped = steps.slice(firstWild).map((step) => (step === "**" ? step : escapeGlobStep(step)));
  const matches = loadPicomatch()(escaped.join("/"), {
    strictSlashes: true,
    fastpaths: false,
    windows: false,
  });
  const prefixLength = base === "" || base.endsWith("/") ? base.length : base.length + 1;
  return filesBelow(base, from).filter((file) => matches(file.slice(prefixLength)));
}

function escapeGlobStep(step: string): string {
  return step.replaceAll(/\*+/g, "*").replaceAll(/[!"$()+@[\]^{|}]/g, "\\$&");
}

/**
 * Compares two paths independently of the locale. The result is the byte order of UTF-8, except for
 * characters that need surrogate pairs.
 */
function bytewise(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
