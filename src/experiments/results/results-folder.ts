/**
 * The owner of a results folder. Every command that has such a folder writes through it.
 *
 * It replaces or removes a file only if Seatrial wrote it, it is unchanged, and the command does not read it. Any other
 * result is set aside when its name is needed, and so are fixes, which may have taken long to find. A file that Seatrial never
 * wrote is a collision. A command claims its files before it simulates, so that a collision costs no time. Each file is checked
 * again when it is written.
 */
import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  readdirSync,
  rmdirSync,
  rmSync,
  statSync,
} from "node:fs";
import { join, posix } from "node:path";
import { realPathOf } from "../../kube/read/files.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import { BadInput, type Warn } from "../input/bad-input.ts";
import { createFolder } from "./create-folder.ts";
import { FileRecord, hashing, hashOfFile } from "./file-record.ts";
import { FIX_FILES } from "./fix-file-names.ts";
import { lockFolder } from "./folder-lock.ts";
import { SetAsideFiles } from "./set-aside.ts";
import { isSystemError, unlessSystemError } from "./system-errors.ts";
import { writeTogether } from "./write-together.ts";

export interface Claim {
  /** The "/"-separated names of the files that the command may write. */
  readonly files: readonly string[];
  /** The paths of the files and folders that the command reads. */
  readonly inputs?: Iterable<string>;
  readonly onSetAside?: Warn | undefined;
}

export interface ResultFile {
  readonly file: string;
  readonly chunks: Iterable<string | Uint8Array>;
}

const MOVE_IT = "move it, or choose another place with --out";
const COLLISIONS = {
  input:
    "this command reads this file, and its results would replace it; read a copy, or choose another place with --out",
  foreign: `the results would replace this file, which is not from an earlier result; ${MOVE_IT}`,
  folder: `the results need a folder of this name; ${MOVE_IT}`,
};

export function collisionLine(path: string, kind: keyof typeof COLLISIONS): string {
  return `${path}: ${COLLISIONS[kind]}`;
}

export class ResultsFolder {
  readonly path: string;
  /** Real paths, so that a link or another spelling does not hide an input. */
  readonly #inputs = new Set<string>();
  readonly #record: FileRecord;
  readonly #onSetAside: Warn | undefined;
  readonly #setAside: SetAsideFiles;
  readonly #unlock: () => void;

  /**
   * Locks the folder until `release` is called. Throws {@link BadInput} if another command uses it, or if a claimed file
   * may not be replaced. It does not create the folder.
   */
  constructor(path: string, claim: Claim) {
    this.path = path;
    this.#onSetAside = claim.onSetAside;
    this.#setAside = new SetAsideFiles(path, claim.onSetAside);
    this.#unlock = lockFolder(path);
    try {
      this.#record = new FileRecord(path);
      this.claim(claim);
    } catch (error) {
      this.#unlock();
      throw error;
    }
  }

  /** Creates a sub-folder with results of its own, and holds it while `work` runs. Throws like the constructor. */
  withSubFolder<Result>(
    name: string,
    files: readonly string[],
    work: (folder: ResultsFolder) => Result,
  ): Result {
    const path = join(this.path, name);
    makeFolder(path);
    return withResultsFolder(path, { files, inputs: this.#inputs, onSetAside: this.#onSetAside }, work);
  }

  /** Adds files and inputs that became known later. Throws like the constructor. */
  claim({ files, inputs = [] }: Claim): void {
    for (const input of inputs) if (existsSync(input)) this.#inputs.add(realPathOf(input));
    const lines = new Set(files.flatMap((file) => this.#collisionOf(file) ?? []));
    if (lines.size > 0) throw new BadInput([...lines]);
  }

  /** Writes all files or none. Throws {@link BadInput} for a collision, and the system's error for a failed write. */
  write(files: readonly ResultFile[]): void {
    this.claim({ files: files.map(({ file }) => file) });
    const hashes = new Map<string, string>();
    try {
      writeTogether(
        files.map(({ file, chunks }) => ({
          path: join(this.path, file),
          chunks: hashing(chunks, (hash) => hashes.set(file, hash)),
        })),
        () => {
          for (const [file, hash] of hashes) this.#keepIfNeeded(file, hash);
          this.#record.announce(hashes);
        },
      );
    } catch (error) {
      for (const { file } of files) unlessSystemError(() => this.#removeEmptyFolders(file));
      throw error;
    }
    this.#record.confirm(hashes);
  }

  writeTexts(files: readonly TextFile[]): void {
    this.writeOrRefuse(files.map(({ path, text }) => ({ file: path, chunks: [text] })));
  }

  /** Like `write`, but a failed write is {@link BadInput} too. */
  writeOrRefuse(files: readonly ResultFile[]): void {
    try {
      this.write(files);
    } catch (error) {
      if (!isSystemError(error)) throw error;
      throw new BadInput([`${this.path} could not be written: ${error.message}`]);
    }
  }

  /** Removes a file of an earlier result, or sets it aside if it is unverified or has fixes. Any other file of that name stays. */
  removeEarlier(file: string): void {
    const isFix = FIX_FILES.includes(file);
    // A run of fixed.yaml tests the patch, which the user is about to apply.
    if ((isFix ? FIX_FILES : [file]).some((name) => this.#isInput(name))) return;
    const state = this.#record.stateOf(file);
    if (state === "changed")
      this.#onSetAside?.(
        `warning: ${join(this.path, file)} is not part of the new results; it stays because it was edited`,
      );
    if (state === "own" && isFix) this.#setAside.addFix(file);
    else if (state === "own") rmSync(join(this.path, file));
    else if (state === "unverified") this.#setAside.add(file, state);
    else return;
    this.#record.forget(file);
    this.#removeEmptyFolders(file);
  }

  /** The files of earlier results in a sub-folder. */
  recordedIn(folder: string): string[] {
    return this.#record.names.filter((name) => name.startsWith(`${folder}/`));
  }

  /** The new path of a file that this command has set aside. */
  keptAs(file: string): string | undefined {
    return this.#setAside.keptAs.get(file);
  }

  release(): void {
    this.#record.compact();
    this.#unlock();
  }

  #collisionOf(file: string): string | undefined {
    const path = join(this.path, file);
    const blocked = parentsOf(file)
      .map((parent) => join(this.path, parent))
      .find(isOtherThanFolder);
    if (blocked !== undefined) return collisionLine(blocked, "folder");
    if (!this.#record.isForeign(file)) return undefined;
    return collisionLine(path, this.#isInput(file) ? "input" : "foreign");
  }

  #keepIfNeeded(file: string, newHash: string): void {
    const state = this.#record.stateOf(file);
    if (state === "missing") return;
    if (state === "foreign") throw new BadInput([collisionLine(join(this.path, file), state)]);
    const reason = this.#isInput(file) ? "input" : state;
    if (reason === "own" && !FIX_FILES.includes(file)) return;
    if (hashOfFile(join(this.path, file)) === newHash) return;
    if (reason === "own") this.#setAside.addFix(file);
    else this.#setAside.add(file, reason);
  }

  /** Whether the command reads the file, or a sub-folder of the results that holds it. */
  #isInput(file: string): boolean {
    return [file, ...parentsOf(file)].some((name) => this.#inputs.has(realPathOf(join(this.path, name))));
  }

  #removeEmptyFolders(file: string): void {
    for (const parent of parentsOf(file)) {
      const path = join(this.path, parent);
      if (existsSync(path) && lstatSync(path).isDirectory() && readdirSync(path).length === 0)
        rmdirSync(path);
    }
  }
}

/** Holds the folder while `work` runs, which must be synchronous. */
export function withResultsFolder<Result>(
  path: string,
  claim: Claim,
  work: (folder: ResultsFolder) => Result,
): Result {
  const folder = new ResultsFolder(path, claim);
  try {
    return work(folder);
  } finally {
    folder.release();
  }
}

/** Throws like the constructor of {@link ResultsFolder}. It is for a command that needs the folder only at its end. */
export function checkClaim(path: string, claim: Claim): void {
  withResultsFolder(path, claim, () => {});
}

/** Creates the folder. Call it before anything runs, so that an invalid path does not waste the runs. */
export function makeFolder(folder: string, warn?: Warn): void {
  try {
    createFolder(folder);
  } catch (error) {
    throw new BadInput([`--out: expected a writable folder, got "${folder}" (${textOf(error)})`]);
  }
  try {
    accessSync(folder, constants.W_OK);
  } catch (error) {
    // A read-only folder is only a warning, because the experiment can still run and print its summary.
    warn?.(`warning: ${folder} cannot be written (${textOf(error)}), so no result files will be saved`);
  }
}

/** The folders above a file in the results folder, the innermost first. */
function parentsOf(file: string): string[] {
  const parent = posix.dirname(file);
  return parent === "." ? [] : [parent, ...parentsOf(parent)];
}

/** Whether the path exists, and is neither a folder nor a link to one. */
export function isOtherThanFolder(path: string): boolean {
  const exists = unlessSystemError(() => lstatSync(path)) !== undefined;
  return exists && unlessSystemError(() => statSync(path).isDirectory()) !== true;
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
