/** Keeps a result that may hold the user's work when a new result needs its name. An earlier copy is never replaced. */
import { lstatSync, renameSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import type { Warn } from "../input/bad-input.ts";
import { createFolder } from "./create-folder.ts";
import { FIX_FILES } from "./fix-file-names.ts";
import { unlessSystemError } from "./system-errors.ts";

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
  #fixLabel: string | undefined;
  #hasUnverified = false;

  constructor(folder: string, notify: Warn | undefined) {
    this.#folder = folder;
    this.#notify = notify;
  }

  /** Keeps a file with fixes, whether or not a new result takes its place. */
  addFix(file: string): void {
    const path = join(this.#folder, file);
    // The scenario and the patch of one result get the same number.
    this.#fixLabel ??= firstFreeLabel((label) =>
      FIX_FILES.map((name) => labelled(join(this.#folder, name), label)),
    );
    const kept = labelled(path, this.#fixLabel);
    renameSync(path, kept);
    this.keptAs.set(file, kept);
    this.#notify?.(`warning: ${path} has the fixes of an earlier command, so it is kept as ${kept}`);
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

export function setAsideInPlace(path: string, reason: SetAsideReason, notify: Warn | undefined): string {
  const kept = labelled(
    path,
    firstFreeLabel((label) => [labelled(path, label)]),
  );
  renameSync(path, kept);
  notify?.(lineOf(path, kept, reason));
  return kept;
}

/** The copy keeps its folder and its extension, so that its relative paths hold and the same programs open it. */
function labelled(path: string, label: string): string {
  const extension = extname(path);
  return join(dirname(path), `${basename(path, extension)}.${label}${extension}`);
}

export function freeSetAsideFolder(resultsFolder: string): string {
  return join(
    resultsFolder,
    firstFreeLabel((label) => [join(resultsFolder, label)]),
  );
}

/** Whether an entry of a results folder has the name of a file or a folder that was set aside. */
export function isSetAsideName(name: string): boolean {
  return /(?:^|\.)set-aside-[0-9]+(?:\.\w+|\/)?$/.test(name);
}

function firstFreeLabel(pathsOf: (label: string) => readonly string[]): string {
  for (let number = 1; ; number++) {
    const label = `set-aside-${number}`;
    if (pathsOf(label).every((path) => unlessSystemError(() => lstatSync(path)) === undefined)) return label;
  }
}

function lineOf(path: string, kept: string, reason: SetAsideReason): string {
  return `warning: ${path} ${REASONS[reason]}, so it is kept as ${kept}, and the new result takes its place`;
}
