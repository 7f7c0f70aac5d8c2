/**
 * Packs the input files of an experiment for ConfigMaps. The files become one compressed archive, which is cut
 * into pieces that `kubectl apply` accepts. Each pod unpacks the archive before it starts.
 */
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import { gzipSync } from "node:zlib";
import { quoted } from "../../../base/shell-word.ts";
import { BadInput } from "../../input/bad-input.ts";
import { recordOfCopy } from "../../input/original-hashes.ts";
import type { ExperimentSource } from "../kind.ts";
import type { Texts } from "./read-parts.ts";

const MIB = 2 ** 20;
/**
 * `kubectl apply` copies each object into an annotation, and an object's annotations may have 256 KiB
 * (apimachinery, `ValidateAnnotationsSize`). A piece of this size has 240 KiB in base64.
 */
const PIECE_BYTES = 180 * 1024;
/** ConfigMaps are stored in etcd, which is no place for large files. */
const PACKED_BYTES_MAX = 4 * MIB;
const UNPACKED_BYTES_MAX = 64 * MIB;

export interface PackedInputs {
  /** The files that the command takes as arguments, relative to the root of the archive. */
  readonly entryFiles: readonly string[];
  readonly pieces: readonly Buffer[];
}

/** Throws {@link BadInput} if the files are too large to be searched for what is read. */
export function refuseLargeInputs({ files }: ExperimentSource): void {
  const paths = new Set(files.map((path) => resolve(path)));
  refuseAbove(
    UNPACKED_BYTES_MAX,
    [...paths].reduce((sum, path) => sum + statSync(path).size, 0),
    "",
  );
}

/** `texts` take the place of files. Throws {@link BadInput} if the archive is too large. */
export function packInputs({ entryFiles, files, entryText }: ExperimentSource, texts: Texts): PackedInputs {
  const paths = [...new Set(files.map((path) => resolve(path)))].sort();
  let root = dirname(resolve(entryFiles[0] ?? "."));
  while (paths.some((path) => relative(root, path).startsWith(`..${sep}`))) root = dirname(root);
  const fromRoot = (path: string): string => relative(root, path).replaceAll(sep, "/");
  const entriesOf = (path: string): (readonly [path: string, content: string])[] => {
    const text = texts.get(path);
    const plain = text === undefined ? readFileSync(path) : Buffer.from(text);
    const bytes = text !== undefined && path.endsWith(".gz") ? gzipSync(plain) : plain;
    // Latin-1 maps each byte to one character, so binary files survive and text still compresses well.
    const entry = [path, bytes.toString("latin1")] as const;
    const [hash, original] = [hashOf(bytes), hashOf(readFileSync(path))];
    // A scenario with the objects of its charts is another input than the user's.
    const isCopy = hash !== original && entryText === undefined;
    return isCopy ? [entry, recordOfCopy(path, hash, original)] : [entry];
  };
  const archive = gzipSync(
    JSON.stringify(paths.flatMap(entriesOf).map(([path, content]) => [fromRoot(path), content])),
  );
  refuseAbove(PACKED_BYTES_MAX, archive.length, " after compression");
  return {
    entryFiles: entryFiles.map((file) => fromRoot(resolve(file))),
    pieces: Array.from({ length: Math.ceil(archive.length / PIECE_BYTES) }, (_, index) =>
      archive.subarray(index * PIECE_BYTES, (index + 1) * PIECE_BYTES),
    ),
  };
}

function hashOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

/** The names sort in the order of the pieces. */
export function pieceName(index: number): string {
  return `piece-${String(index).padStart(2, "0")}`;
}

/** Returns the shell command that unpacks the pieces in the folder `from` into the folder `to`. */
export function unpackCommand(from: string, to: string): string {
  const program = `
  for (const [name, text] of JSON.parse(zlib.gunzipSync(fs.readFileSync(0)))) {
    fs.mkdirSync(path.dirname(name), { recursive: true });
    fs.writeFileSync(name, text, "latin1");
  }`;
  return `cat ${from}/piece-* | (cd ${to} && node -e ${quoted(program)}) || exit 1`;
}

function refuseAbove(bytesMax: number, bytes: number, when: string): void {
  if (bytes <= bytesMax) return;
  throw new BadInput([
    `the input files are ${(bytes / MIB).toFixed(1)} MiB${when}, and the limit for ConfigMaps is ${bytesMax / MIB} MiB; copy their folder to a volume and pass its PersistentVolumeClaim with --files-claim`,
  ]);
}
