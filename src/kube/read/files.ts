/** Where files come from: an interface, so that readers stay pure, and its node:fs implementation; globs. */
import {
  accessSync,
  closeSync,
  constants,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
} from "node:fs";
import nodePath from "node:path";
import { asUtf8, decodeText, encodingOf } from "../../base/units/text.js";
import type { FileSource, Stretch } from "./file-source.js";
import { loadPicomatch } from "./lazy-dependencies.js";
import type { Problems } from "./problems.js";
import { howToRender, isKustomization, type ManifestSource, sourceIn } from "./sources.js";

export type { FileSource, Stretch } from "./file-source.js";

/** The file system; relative paths are taken from `base`. */
export function fileSource(base = "."): FileSource {
  const open = <Value>(path: string, read: (name: string) => Value): Value | undefined => {
    for (const name of namesOf(base, path)) {
      const value = attempt(() => read(name));
      if (value !== undefined) return value;
    }
    return undefined;
  };
  return {
    readFile: (path) => open(path, (name) => decodeText(readFileSync(name))),
    list: (folder) =>
      open(folder === "" ? "." : folder, (name) =>
        readdirSync(name, { withFileTypes: true }).map((entry) => {
          const isFolder = entry.isSymbolicLink()
            ? attempt(() => statSync(nodePath.join(name, entry.name)).isDirectory()) === true
            : entry.isDirectory();
          return isFolder ? `${entry.name}/` : entry.name;
        }),
      ),
    readChunks: (path, stretch) =>
      open(path, (name) => {
        if (!isReadable(name, stretch !== undefined)) return undefined;
        if (stretch === undefined) return asUtf8(chunksOf(name));
        const [start = new Uint8Array(0)] = chunksOf(name, { length: 4 });
        return encodingOf(start) === "utf-8" ? chunksOf(name, stretch) : undefined;
      }),
  };
}

/**
 * What the file system may know a path as. With backslashes it was written on Windows (C:\Users\me\cluster.yaml, or
 * manifests\web in a scenario that moved): on other systems the same with slashes is tried after the path itself.
 */
export function namesOf(
  base: string,
  path: string,
  { isAbsolute, join, sep }: Pick<typeof nodePath, "isAbsolute" | "join" | "sep"> = nodePath,
): string[] {
  const paths = sep === "/" && path.includes("\\") ? [path, withSlashes(path)] : [path];
  return paths.map((each) => (isAbsolute(each) ? each : join(base, each)));
}

function withSlashes(path: string): string {
  return path.replaceAll("\\", "/");
}

const CHUNK_LENGTH = 1 << 20;

/** The pieces of a file by its name or descriptor, as they come; one that is told by its descriptor stays open. */
export function* chunksOf(
  file: string | number,
  { offset, length }: Partial<Stretch> = {},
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

/** A pipe can be read too, but once and from its start. */
function isReadable(name: string, isAgain: boolean): boolean {
  const readable = attempt(() => {
    accessSync(name, constants.R_OK);
    const stat = statSync(name);
    return isAgain ? stat.isFile() : !stat.isDirectory();
  });
  return readable === true;
}

function attempt<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const MANIFEST_NAME = /\.(yaml|yml|json)$/;

/**
 * The manifest files that `paths` name: files as they are, folders recursively (*.yaml, *.yml, *.json; hidden ones left
 * out), globs (`*` and `?` within a name, `**` for any folders). Each path's files in bytewise order, a file named twice
 * once. Paths that name nothing are problems.
 */
export function expandPaths(paths: readonly string[], from: FileSource, problems: Problems): string[] {
  const files = new Set<string>();
  const skipped = new Set<string>();
  const tell: OnSource = (folder, { message, severity }) => {
    if (!skipped.has(folder)) problems.add({ file: folder || ".", path: "", message, severity });
    skipped.add(folder);
  };
  for (const written of paths) {
    // A file may have a backslash in its name; a pattern or a folder's path has it from Windows.
    const path = isGlob(written) || from.list(written) !== undefined ? withSlashes(written) : written;
    const before = skipped.size;
    const found = isGlob(path) ? glob(path, from) : fileOrFolder(path, from, tell);
    if (found.length === 0 && skipped.size === before) problems.addFileError(path, nothingFound(path, from));
    for (const file of found) files.add(file);
  }
  return [...files];
}

function isGlob(path: string): boolean {
  return /[*?]/.test(path);
}

function nothingFound(path: string, from: FileSource): string {
  if (isGlob(path)) return "expected a pattern that matches a file, but nothing matches";
  const names = from.list(path);
  if (names?.some(isKustomization) === true) {
    return `expected manifests, found a kustomization of other folders: ${howToRender(path || ".")}`;
  }
  return names !== undefined
    ? "expected a folder with *.yaml, *.yml or *.json files"
    : "expected a file or folder, but there is none";
}

type OnSource = (folder: string, source: ManifestSource) => void;

function fileOrFolder(path: string, from: FileSource, onSource: OnSource): string[] {
  const folder = path.replace(/\/+$/, "") || path;
  if (from.list(folder) !== undefined) {
    return filesBelow(folder, from, onSource).filter((file) => MANIFEST_NAME.test(file));
  }
  const isThere = from.readChunks === undefined ? from.readFile(path) : from.readChunks(path);
  return isThere === undefined ? [] : [path];
}

/**
 * All files below a folder, sorted bytewise by whole path; "" and "." are the base itself. With `onSource` without those
 * that manifests are yet to be made from.
 */
function filesBelow(folder: string, from: FileSource, onSource?: OnSource): string[] {
  const files: string[] = [];
  const prefix = folder === "" ? "" : folder.endsWith("/") ? folder : `${folder}/`;
  const names = from.list(folder) ?? [];
  const source = onSource === undefined ? undefined : sourceIn(folder, names, from);
  if (source !== undefined) onSource?.(folder, source);
  for (const name of names) {
    if (name.startsWith(".")) continue;
    if (name.endsWith("/")) {
      if (source?.severity !== "error") files.push(...filesBelow(prefix + name.slice(0, -1), from, onSource));
    } else if (onSource === undefined || (source?.severity !== "error" && !isKustomization(name))) {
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
  const literal = steps.slice(firstWild).map((step) => (step === "**" ? step : escapeGlobStep(step)));
  const matches = loadPicomatch()(literal.join("/"), {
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

/** By bytes of UTF-8, which for all but surrogate pairs is the order of `<`. */
function bytewise(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
