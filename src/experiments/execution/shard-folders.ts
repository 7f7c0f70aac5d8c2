/**
 * Decides where a shard keeps its files. Several shards may be given the same results folder, even at the same
 * time. The first one writes into the folder itself, and each of the others into a sub-folder.
 */
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { refuseToOverwrite } from "../input/files.ts";
import { MANIFEST_FILE } from "../results/csv.ts";
import { makeFolder, type ResultsFolder } from "../results/results-folder.ts";
import { isSystemError, unlessSystemError } from "../results/system-errors.ts";
import { journalHead } from "../runner/journal-folder.ts";
import { parseShard, type Shard } from "../runner/runs.ts";
import type { ExperimentHead } from "./kind.ts";
import { finishedHead } from "./shards.ts";

/** Holds the index of the shard that writes into the folder. Creating it exclusively settles a race between shards. */
const MARKER_FILE = ".shard";

export function shardFolderName({ index, count }: Shard): string {
  return `shard-${index + 1}-of-${count}`;
}

/** Returns the folder that `seatrial merge` takes, given the folder of one shard. */
export function folderOfAllShards(folder: string): string {
  return /^shard-\d+-of-\d+$/.test(basename(folder)) ? dirname(folder) : folder;
}

/** Returns the folder that the shard may write to: `folder`, which must exist, or a sub-folder of it. */
export function chooseShardFolder(folder: string, shard: Shard): string {
  if (basename(resolve(folder)) === shardFolderName(shard)) return folder;
  const subFolder = join(folder, shardFolderName(shard));
  if (!existsSync(subFolder) && !holdsOtherResults(folder, shard) && mark(folder, shard)) return folder;
  makeFolder(subFolder);
  return subFolder;
}

/** Lists the shards in a folder and in its sub-folders. If there are none, it returns the folder itself. */
export function shardFolders(folder: string): string[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return [folder];
  const inside = readdirSync(folder)
    .filter((name) => /^shard-[0-9]+-of-[0-9]+$/.test(name))
    .sort()
    .map((name) => join(folder, name));
  return inside.length === 0 || finishedHead(folder)?.shard !== undefined ? [folder, ...inside] : inside;
}

/** Returns the shard that has started in `folder` without finishing. One that was stopped early leaves no journal. */
export function unfinishedShard(folder: string): Shard | undefined {
  if (!existsSync(folder) || existsSync(join(folder, MANIFEST_FILE))) return undefined;
  const head = journalHead(folder) as Partial<ExperimentHead> | undefined;
  const named = /^shard-(\d+)-of-(\d+)$/.exec(basename(folder))?.slice(1).join("/");
  return parseShard(head?.shard ?? named ?? "");
}

/** Moves the files of the finished shard in `folder` into its sub-folder, and returns that sub-folder. */
export function moveIntoSubFolder({ path: folder }: ResultsFolder, shard: Shard): string {
  const subFolder = join(folder, shardFolderName(shard));
  const { files } = JSON.parse(readFileSync(join(folder, MANIFEST_FILE), "utf8")) as {
    readonly files: string[];
  };
  const moved = readdirSync(folder).filter((name) => name === MANIFEST_FILE || files.includes(name));
  refuseToOverwrite(
    moved.map((file) => join(subFolder, file)),
    "move it, or choose another place with --out",
  );
  makeFolder(subFolder);
  for (const file of moved) renameSync(join(folder, file), join(subFolder, file));
  removeMarker(folder, shard);
  return subFolder;
}

/** Undoes {@link chooseShardFolder} for a shard that was refused, unless it has runs there from an earlier attempt. */
export function leaveShardFolder(folder: string, shard: Shard): void {
  if (journalHead(folder) === undefined && finishedHead(folder) === undefined) removeMarker(folder, shard);
}

function removeMarker(folder: string, { index }: Shard): void {
  const file = join(folder, MARKER_FILE);
  unlessSystemError(() => readFileSync(file, "utf8") === `${index + 1}\n` && rmSync(file));
}

function holdsOtherResults(folder: string, { index }: Shard): boolean {
  const head = (journalHead(folder) as Partial<ExperimentHead> | undefined) ?? finishedHead(folder);
  if (head !== undefined) return parseShard(head.shard ?? "")?.index !== index;
  // A manifest without a head belongs to a whole experiment, or to a shard that could not write all its files.
  return existsSync(join(folder, MANIFEST_FILE)) && !existsSync(join(folder, MARKER_FILE));
}

function mark(folder: string, { index }: Shard): boolean {
  const [file, text] = [join(folder, MARKER_FILE), `${index + 1}\n`];
  try {
    writeFileSync(file, text, { flag: "wx" });
    return true;
  } catch (error) {
    if (!isSystemError(error)) throw error;
    // If the folder is read-only, the shard cannot overwrite anything there.
    return !existsSync(file) || readFileSync(file, "utf8") === text;
  }
}
