/** Files that commands read, the standard input among them, and those that they write besides results. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { asUtf8, decodeText } from "../../base/units/text.js";
import { chunksOf, type FileSource, fileSource } from "../../kube/read/files.js";
import type { TextFile } from "../../kube/read/texts.js";
import { BadInput } from "./bad-input.js";

export { recorded, type TextFile, withTexts } from "../../kube/read/texts.js";

/** The standard input, as most tools name it. */
const STDIN = "-";

/** The files that a command's user names: those of the file system, and `-` for the standard input. */
export function userFiles(): FileSource {
  const from = fileSource();
  let text: string | undefined;
  let isTaken = false;
  function* chunksOfStdin(): Generator<Uint8Array, void, undefined> {
    isTaken = true;
    yield* asUtf8(chunksOf(0));
  }
  return {
    list: (folder) => (folder === STDIN ? undefined : from.list(folder)),
    readFile: (path) => {
      if (path !== STDIN) return from.readFile(path);
      if (!isTaken) text ??= readStdin();
      return text;
    },
    readChunks: (path, stretch) => {
      if (path !== STDIN) return from.readChunks?.(path, stretch);
      if (text !== undefined) return [new TextEncoder().encode(text)];
      return isTaken || stretch !== undefined ? undefined : chunksOfStdin();
    },
  };
}

/** Undefined where there is none. */
function readStdin(): string | undefined {
  try {
    return decodeText(readFileSync(0));
  } catch {
    return undefined;
  }
}

/** Writes the files into `folder` and returns their paths. Throws {@link BadInput} where the folder cannot be written. */
export function writeFiles(folder: string, files: readonly TextFile[]): string[] {
  try {
    return files.map(({ path, text }) => {
      const target = join(folder, path);
      mkdirSync(dirname(target), { recursive: true });
      writeWhole(target, text);
      return target;
    });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new BadInput([`expected a folder that can be written, got "${folder}" (${reason})`]);
  }
}

/** Stops where one of the files is there already, unless overwriting was asked for. */
export function refuseToOverwrite(folder: string, files: readonly TextFile[], force: boolean): void {
  if (force) return;
  const there = files.map(({ path }) => join(folder, path)).filter((path) => existsSync(path));
  if (there.length === 0) return;
  throw new BadInput(there.map((path) => `${path}: is there already; --force overwrites it`));
}

function writeWhole(target: string, text: string): void {
  const partial = `${target}.partial`;
  try {
    writeFileSync(partial, text);
    renameSync(partial, target);
  } catch (error) {
    rmSync(partial, { force: true });
    throw error;
  }
}
