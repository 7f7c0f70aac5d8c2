/** Results on disk: complete ones stay where partial ones come, and what cannot be written costs nothing else. */
import { accessSync, constants, existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { BadInput } from "../input/bad-input.js";
import { UnwrittenFilesError } from "./csv.js";

/** Before anything runs: a folder that cannot be made is the user's mistake, and a late one would cost the run. */
export function makeFolder(folder: string, warn?: (line: string) => void): void {
  try {
    mkdirSync(folder, { recursive: true });
  } catch (error) {
    throw new BadInput([`--out: expected a folder that can be written, got "${folder}" (${textOf(error)})`]);
  }
  try {
    accessSync(folder, constants.W_OK);
  } catch (error) {
    // The answer is printed all the same.
    warn?.(`warning: ${folder} cannot be written (${textOf(error)}): no files will be left there`);
  }
}

/**
 * Where results go: `folder`, or a folder `beside` inside it where complete results of an earlier study lie there and
 * these would be less.
 */
export function folderFor(folder: string, beside: string | undefined): string {
  return beside !== undefined && completeReplications(folder) !== undefined ? join(folder, beside) : folder;
}

/** How many replications of each policy the complete results of a folder have; undefined where it holds none. */
export function completeReplications(folder: string): number | undefined {
  const file = join(folder, "manifest.json");
  if (!existsSync(file)) return undefined;
  try {
    const manifest: unknown = JSON.parse(readFileSync(file, "utf8"));
    if (typeof manifest !== "object" || manifest === null) return undefined;
    const { complete, replications } = manifest as Readonly<Record<string, unknown>>;
    return complete === true && typeof replications === "number" ? replications : undefined;
  } catch {
    return undefined; // no manifest of ours, or cut short: nothing to keep
  }
}

/** What {@link writeKept} achieved. */
export interface Written {
  readonly files: readonly string[];
  /** A line for each file that could not be written. */
  readonly complaints: readonly string[];
}

/** Calls `write`, which returns the names of its files; what the system refused becomes lines to print. */
export function writeKept(folder: string, write: () => readonly string[]): Written {
  try {
    return { files: write(), complaints: [] };
  } catch (error) {
    if (!(error instanceof UnwrittenFilesError)) throw error;
    const complaints = error.unwritten.map(({ file, reason }) => {
      const older = file !== folder && existsSync(join(folder, file)) ? "; what stands there is older" : "";
      return `${file === folder ? folder : join(folder, file)} could not be written: ${reason}${older}`;
    });
    return { files: error.written, complaints };
  }
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
