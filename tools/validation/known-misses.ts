/**
 * The list of checks that are known to fail, in tools/recordings/known-misses.json. With `--known-misses`, a
 * validation command fails on a miss that is not listed, that has grown, or that is far smaller than listed or
 * gone. CI can thus run every recording, and the list stays true.
 */
import { readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { EXIT } from "../../src/app/cli/exit.ts";
import { packageFile } from "../../src/base/package-files.ts";

export const KNOWN_MISSES_FLAG = "--known-misses";
export const KNOWN_MISSES_HELP = "fail only if the misses differ from tools/recordings/known-misses.json";

/** A listed size may be at most this many times the real one, so that it leaves a miss little scope to grow. */
const HEADROOM = 1.25;

/**
 * The failed checks of one recording, each with its size: the deviation, in the unit that the check's name gives. A
 * check that cannot measure its deviation has the size Infinity, so it cannot be listed.
 */
export type Misses = Readonly<Record<string, number>>;

/** Maps a recording, as `folder/file`, to the checks that it fails and the reason. */
export type KnownMisses = Readonly<Record<string, { readonly reason: string; readonly checks: Misses }>>;

/** The misses of each recording that was compared, by the recording's path. */
export type FoundMisses = ReadonlyMap<string, Misses>;

export function readKnownMisses(): KnownMisses {
  return JSON.parse(readFileSync(packageFile("tools/recordings/known-misses.json"), "utf8")) as KnownMisses;
}

/** Prints how the misses differ from the list, and returns the exit code. */
export function checkKnownMisses(
  found: FoundMisses,
  print: (line: string) => void,
  known = readKnownMisses(),
): number {
  const differences = [...found].flatMap(([path, checks]) => {
    const key = `${basename(dirname(resolve(path)))}/${basename(path)}`;
    const listed = known[key]?.checks ?? {};
    return Object.keys({ ...checks, ...listed }).flatMap((check) => {
      const difference = differenceOf(checks[check], listed[check]);
      return difference === undefined ? [] : [`${key}: ${difference}: ${check}`];
    });
  });
  for (const line of differences) print(line);
  if (differences.length > 0) return EXIT.missed;
  print(`All misses of ${found.size} recordings are known.`);
  return EXIT.success;
}

function differenceOf(size: number | undefined, listed: number | undefined): string | undefined {
  if (size === undefined) return "passes now, so remove it from the list";
  const shown = Number(size.toPrecision(4));
  if (listed === undefined) return `new miss of ${shown}`;
  if (Number.isNaN(size) || size > listed) return `has grown from ${listed} to ${shown}`;
  if (size * HEADROOM < listed) return `has shrunk from ${listed} to ${shown}, so update the list`;
  return undefined;
}
