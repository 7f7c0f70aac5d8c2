/** Reads the files that the user names, including the standard input, and writes files other than results. */

import { lstatSync, readFileSync } from "node:fs";
import { isAbsolute, join, relative, resolve } from "node:path";
import { asUtf8, decodeText } from "../../base/units/text.ts";
import { DEFAULT_KUBERNETES_VERSION } from "../../kube/api/version.ts";
import type { Renderings } from "../../kube/read/file-source.ts";
import {
  attempt,
  bytesWithinLimit,
  chunksOf,
  type FileSource,
  fileSource,
  realPathOf,
  withSlashes,
} from "../../kube/read/files.ts";
import { isStreamed } from "../../kube/read/json-documents.ts";
import { chunksOfText, type TextFile } from "../../kube/read/texts.ts";
import { decompressedText } from "../import/streams.ts";
import { isSystemError, unlessSystemError } from "../results/system-errors.ts";
import { writeTogether } from "../results/write-together.ts";
import { BadInput, tooLarge } from "./bad-input.ts";
import { SHIPPED_FOLDER } from "./shipped.ts";

export { recorded, type TextFile, withTexts } from "../../kube/read/texts.ts";

const STDIN = "-";

/**
 * Reads from the file system, and from the standard input for the path `-`. Relative paths start at `base`. Reading a file
 * above the size limit as one text throws {@link BadInput}.
 */
export function userFiles(base = "."): FileSource {
  const from = withPipes(withCompressedManifests(base));
  let stdin: Uint8Array | undefined;
  let isConsumed = false;
  const bytesOfStdin = (): Uint8Array | undefined => {
    if (!isConsumed) stdin ??= readStdin();
    return stdin;
  };
  function* chunksOfStdin(): Generator<Uint8Array, void, undefined> {
    isConsumed = true;
    yield* asUtf8(chunksOf(0));
  }
  return {
    folder: base,
    renderings: { kubernetesVersion: DEFAULT_KUBERNETES_VERSION, byKey: new Map() },
    shippedFolder: withSlashes(SHIPPED_FOLDER),
    list: (folder) => (folder === STDIN ? undefined : from.list(folder)),
    readFile: (path) => (path === STDIN ? decoded(bytesOfStdin()) : from.readFile(path)),
    readBytes: (path) => (path === STDIN ? bytesOfStdin() : from.readBytes?.(path)),
    readChunks: (path, range) => {
      if (path !== STDIN) return from.readChunks?.(path, range);
      if (stdin !== undefined) return chunksOfText(decodeText(stdin), range);
      return isConsumed || range !== undefined ? undefined : chunksOfStdin();
    },
  };
}

/** Like `userFiles`, with results that a command reads before it writes them. `texts` has absolute paths, and may grow. */
export function withUnwritten(texts: ReadonlyMap<string, string>, renderings?: Renderings): FileSource {
  const from = { ...userFiles(), ...(renderings && { renderings }) };
  return {
    ...from,
    ...withTextOf(from, (path) => texts.get(resolve(path))),
    isUnwritten: (path) => texts.has(resolve(path)),
  };
}

/** What a shell passes for `<(COMMAND)`. Such a file can be read only once. */
const PIPE = /^\/(?:dev|proc\/self)\/(?:fd\/\d+|stdin)$/;

export function isPiped(path: string): boolean {
  return path === STDIN || PIPE.test(path);
}

/** Returns a file's path from the working folder or a `directory` above it, without links. It is undefined if no relative path leads there. */
export function pathOnDisk({ folder }: FileSource, file: string, directory = ""): string | undefined {
  if (folder === undefined || isPiped(file)) return undefined;
  const real = realPathOf(resolve(folder, file));
  const path = withSlashes(relative(resolve(realPathOf(resolve(folder)), directory), real));
  return isAbsolute(path) ? undefined : path;
}

/** Returns that path from the working folder, and the file's bytes. */
export function fileOnDisk(
  from: FileSource,
  file: string,
): { readonly path: string; readonly bytes: Uint8Array } | undefined {
  const path = pathOnDisk(from, file);
  if (path === undefined) return undefined;
  const bytes = unlessSystemError(() => readFileSync(resolve(from.folder ?? "", file)));
  return bytes && { path, bytes };
}

function withPipes(from: FileSource): FileSource {
  const contents = new Map<string, Uint8Array | undefined>();
  const readBytes = (path: string): Uint8Array | undefined =>
    PIPE.test(path)
      ? contents.getOrInsertComputed(path, () => from.readBytes?.(path))
      : from.readBytes?.(path);
  return {
    list: (folder) => from.list(folder),
    readBytes,
    readFile: (path) => (PIPE.test(path) ? decoded(readBytes(path)) : from.readFile(path)),
    readChunks: (path, range) => {
      const bytes = contents.get(path);
      return bytes === undefined ? from.readChunks?.(path, range) : chunksOfText(decodeText(bytes), range);
    },
  };
}

/** Snapshots are large, so they are often passed around compressed. */
const COMPRESSED_MANIFEST = /\.(?:yaml|yml|json)\.gz$/;

function withCompressedManifests(base: string): FileSource {
  const onDisk: FileSource = fileSource(base, (path) => {
    // Commands look into a file before they stream it.
    const [start] = onDisk.readChunks?.(path) ?? [];
    if (isPiped(path) || !isStreamed(start)) throw tooLarge(path);
  });
  return withTextOf(onDisk, (path) =>
    COMPRESSED_MANIFEST.test(path) ? decompressedText(isAbsolute(path) ? path : join(base, path)) : undefined,
  );
}

function withTextOf(from: FileSource, textOf: (path: string) => string | undefined): FileSource {
  return {
    list: (folder) => from.list(folder),
    readFile: (path) => textOf(path) ?? from.readFile(path),
    readBytes: (path) => (textOf(path) === undefined ? from.readBytes?.(path) : undefined),
    readChunks: (path, range) => {
      const text = textOf(path);
      return text === undefined ? from.readChunks?.(path, range) : chunksOfText(text, range);
    },
  };
}

/** Returns undefined if there is no standard input. */
function readStdin(): Uint8Array | undefined {
  const bytes = attempt(() => bytesWithinLimit(0));
  if (bytes === "too large") throw tooLarge(STDIN);
  return bytes;
}

function decoded(bytes: Uint8Array | undefined): string | undefined {
  return bytes && decodeText(bytes);
}

/**
 * Writes all files into `folder` or none, and returns their paths. They belong to the user from then on, so an existing
 * file is replaced only with `force`. Throws {@link BadInput} otherwise, and if the folder cannot be written.
 */
export function writeFiles(folder: string, files: readonly TextFile[], force = false): string[] {
  const targets = files.map(({ path, text }) => ({ path: join(folder, path), chunks: [text] }));
  const paths = targets.map(({ path }) => path);
  if (!force) refuseToOverwrite(paths);
  try {
    writeTogether(targets);
    return paths;
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw new BadInput([`expected a writable folder, got "${folder}" (${error.message})`]);
  }
}

/** Whether the path exists, even as a broken link. */
export function isTaken(path: string): boolean {
  return unlessSystemError(() => lstatSync(path)) !== undefined;
}

/** Throws {@link BadInput} if one of the paths exists. */
export function refuseToOverwrite(paths: readonly string[], remedy = "use --force to overwrite it"): void {
  const existing = paths.filter(isTaken);
  if (existing.length > 0) throw new BadInput(existing.map((path) => `${path}: already exists; ${remedy}`));
}
