/**
 * The files of the journal, which is the folder `unfinished` inside the results folder. `study.json` identifies the
 * experiment, and `runs.bin` has its runs. They are known by their content, because the user chooses the results folder
 * and may keep other files there.
 */
import { lstatSync, mkdirSync, readdirSync, readFileSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { formerJournalFiles } from "../../migration/results-folder.ts";
import { BadInput } from "../input/bad-input.ts";
import { isOtherThanFolder } from "../results/results-folder.ts";
import { freeSetAsideFolder } from "../results/set-aside.ts";
import { unlessSystemError } from "../results/system-errors.ts";
import { startsWithRecord } from "./records.ts";

export const RUNS_FILE = "runs.bin";
export const HEAD_FILE = "study.json";
/** How every version starts `study.json`. */
const HEAD_START = '{\n  "seatrial": "';

export function journalFolder(resultsFolder: string): string {
  return join(resultsFolder, "unfinished");
}

/** Reads the identity (head) of the unfinished experiment. Returns undefined if there is no journal. */
export function journalHead(resultsFolder: string): unknown {
  try {
    const head = JSON.parse(headText(resultsFolder) ?? "") as { readonly seatrial?: unknown } | null;
    return typeof head?.seatrial === "string" ? head : undefined;
  } catch {
    // If the process was killed while it wrote this file, no run had ended, so there is nothing to resume.
    return undefined;
  }
}

/** The paths that a journal needs, and that have something which is not part of one. */
export function journalCollisions(resultsFolder: string): string[] {
  const folder = journalFolder(resultsFolder);
  const own = journalFiles(resultsFolder);
  return isOtherThanFolder(folder)
    ? [folder]
    : [HEAD_FILE, RUNS_FILE]
        .filter((file) => !own.includes(file) && statsOf(join(folder, file)) !== undefined)
        .map((file) => join(folder, file));
}

/** Throws {@link BadInput} if a journal would replace a file that is not part of one. */
export function checkJournalFolder(resultsFolder: string): void {
  const others = journalCollisions(resultsFolder);
  if (others.length === 0) return;
  throw new BadInput(
    others.map(
      (path) =>
        `${path}: the journal of finished runs would replace this file; move it, or choose another place with --out`,
    ),
  );
}

export function removeJournal(resultsFolder: string): void {
  const folder = journalFolder(resultsFolder);
  const files = journalFiles(resultsFolder);
  for (const file of files) rmSync(join(folder, file));
  if (files.length > 0) removeIfEmpty(folder);
}

/** Moves a journal that has runs into a new results folder inside this one, and returns the path of that folder. */
export function setJournalAside(resultsFolder: string): string | undefined {
  const folder = journalFolder(resultsFolder);
  const files = journalFiles(resultsFolder);
  const hasRuns = files.some((file) => file !== HEAD_FILE && statsOf(join(folder, file))?.size !== 0);
  if (!hasRuns || !files.includes(HEAD_FILE)) return undefined;
  const aside = freeSetAsideFolder(resultsFolder);
  mkdirSync(journalFolder(aside), { recursive: true });
  for (const file of files) renameSync(join(folder, file), join(journalFolder(aside), file));
  removeIfEmpty(folder);
  return aside;
}

/** The head comes last, so that the other files are still recognised if their removal is interrupted. */
function journalFiles(resultsFolder: string): string[] {
  const folder = journalFolder(resultsFolder);
  const isFile = (file: string): boolean => statsOf(join(folder, file))?.isFile() === true;
  const text = headText(resultsFolder);
  const startsAsHead = text !== undefined && (text.startsWith(HEAD_START) || HEAD_START.startsWith(text));
  const hasHead = startsAsHead || journalHead(resultsFolder) !== undefined;
  // Runs that have lost their head cannot be resumed, but they are not the user's file either.
  if (!hasHead) return isFile(RUNS_FILE) && startsWithRecord(join(folder, RUNS_FILE)) ? [RUNS_FILE] : [];
  return [...formerJournalFiles(text ?? ""), RUNS_FILE, HEAD_FILE].filter(isFile);
}

function headText(resultsFolder: string): string | undefined {
  const path = join(journalFolder(resultsFolder), HEAD_FILE);
  return statsOf(path)?.isFile() === true ? unlessSystemError(() => readFileSync(path, "utf8")) : undefined;
}

function removeIfEmpty(folder: string): void {
  if (statsOf(folder)?.isDirectory() === true && readdirSync(folder).length === 0) rmdirSync(folder);
}

function statsOf(path: string) {
  return unlessSystemError(() => lstatSync(path));
}
