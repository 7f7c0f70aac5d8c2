/** Keeps a result that may hold the user's work when a new result needs its name. An earlier copy is never replaced. */
import { lstatSync, renameSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import type { Warn } from "../input/bad-input.js";
import { createFolder } from "./create-folder.js";
import { unlessSystemError } from "./system-errors.js";

export type SetAsideReason = "changed" | "input" | "unverified";

const REASONS: Readonly<Record<SetAsideReason, string>> = {
  changed: "has changed since Seatrial wrote it",
  input: "is an input of this command",
  unverified: "has no hash that would show an edit",
};

/** Sets aside the files of one command in one folder. */
export class SetAsideFiles {
  /** The new path of each file, by its name in the folder. */
  readonly keptAs = new Map<string, string>();
  readonly #folder: string;
  readonly #notify: Warn | undefined;
  #subFolder: string | undefined;
  #hasUnverified = false;

  constructor(folder: string, notify: Warn | undefined) {
    this.#folder = folder;
    this.#notify = notify;
  }

  add(file: string, reason: SetAsideReason): void {
    const path = join(this.#folder, file);
    // Unverified results are many, and a copy in a folder of manifests would be read with them.
    if (reason !== "unverified" && !file.includes("/")) {
      this.keptAs.set(file, setAsideInPlace(path, reason, this.#notify));
      return;
    }
    this.#subFolder ??= freeSetAsideFolder(this.#folder);
    const kept = join(this.#subFolder, file);
    createFolder(dirname(kept));
    renameSync(path, kept);
    this.keptAs.set(file, kept);
    if (reason !== "unverified") this.#notify?.(lineOf(path, kept, reason));
    else if (!this.#hasUnverified) {
      this.#hasUnverified = true;
      this.#notify?.(
        `warning: the earlier results have no hashes that would show an edit, so they are kept in ${this.#subFolder}; delete that folder if you edited none`,
      );
    }
  }
}

/** The copy keeps its folder and its extension, so that its relative paths hold and the same programs open it. */
export function setAsideInPlace(path: string, reason: SetAsideReason, notify: Warn | undefined): string {
  const extension = extname(path);
  const kept = firstFree((label) => join(dirname(path), `${basename(path, extension)}.${label}${extension}`));
  renameSync(path, kept);
  notify?.(lineOf(path, kept, reason));
  return kept;
}

export function freeSetAsideFolder(resultsFolder: string): string {
  return firstFree((label) => join(resultsFolder, label));
}

/** Whether an entry of a results folder has the name of a file or a folder that was set aside. */
export function isSetAsideName(name: string): boolean {
  return /(?:^|\.)set-aside-[0-9]+(?:\.\w+|\/)?$/.test(name);
}

function firstFree(pathOf: (label: string) => string): string {
  for (let number = 1; ; number++) {
    const path = pathOf(`set-aside-${number}`);
    if (unlessSystemError(() => lstatSync(path)) === undefined) return path;
  }
}

function lineOf(path: string, kept: string, reason: SetAsideReason): string {
  return `warning: ${path} ${REASONS[reason]}, so it is kept as ${kept}, and the new result takes its place`;
}
