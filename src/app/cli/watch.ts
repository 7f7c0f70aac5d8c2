/** `seatrial check --watch`: repeats a check whenever its input changes. */
import { statSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { listText } from "../../base/words.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { userFiles } from "../../experiments/input/files.ts";
import { RESERVED_PREFIX } from "../../experiments/results/write-together.ts";
import { attempt, type FileSource, realPathOf } from "../../kube/read/files.ts";
import { isInside } from "../../repository/render/repository-files.ts";
import { RESULTS_FOLDER } from "../experiments/check.ts";
import { resultPaths } from "../experiments/check-folder.ts";
import { checkWith } from "./check.ts";
import type { Options } from "./commands/check.ts";
import { interruptible } from "./interrupt.ts";
import { type Terminal, warningsTo } from "./terminal.ts";
import { cacheFolder, TRIALS_FOLDER } from "./user-cache.ts";
import { WatchedInputs } from "./watched-inputs.ts";

/** Runs until Ctrl-C or SIGTERM. A change abandons the check in progress, whose answer would be out of date. */
export async function watchAndShow(
  paths: readonly string[],
  options: Options,
  terminal: Terminal,
): Promise<number> {
  const { out = RESULTS_FOLDER, values = [], config = [], baseline = [] } = options;
  const ownFiles = ownFilesOf(out);
  refuseUnwatchable([paths, values, config, baseline].flat());
  if (typeof baseline === "string" && ownFiles()(resolve(baseline)))
    throw new BadInput([
      `--watch: expected a baseline that the check does not replace, got ${baseline}; copy it`,
    ]);
  const note = warningsTo(terminal, options);
  const folder = process.cwd();
  let open = options.open === true;
  // One handler serves all checks, because Node.js drops a pending Ctrl-C when its last listener is removed.
  return interruptible(async ({ signalWith, exitCode }) => {
    for (;;) {
      const current = new AbortController();
      const signal = signalWith(current.signal);
      ownFiles();
      const inputs = new WatchedInputs();
      const change = inputs.nextChange(ownFiles, signal).finally(() => current.abort());
      try {
        const from = inputs.watching(userFiles());
        enterAgain(folder, from);
        await checkWith(from, paths, { ...options, open }, terminal, signal);
        open = false;
      } catch (error) {
        if (!signal.aborted) {
          // An error that comes before any file is read is one of the options, and no edit can correct it.
          if (!(error instanceof BadInput) || inputs.isEmpty) {
            current.abort();
            throw error;
          }
          terminal.err(error.lines.join("\n"));
        }
      }
      if (!signal.aborted) note("\nWatching for changes. Press Ctrl-C to stop.");
      const changed = (await change).map((path) => relative(folder, path) || ".");
      if (changed.length > 0) note(`\n${listText(changed)} changed. Checking again.\n`);
      terminal.status("");
      const code = exitCode();
      if (code !== undefined) return code;
    }
  });
}

/**
 * A switch of branches can delete the current folder and create it again. The process would stay in the deleted one, and
 * read other files than those that it watches.
 */
function enterAgain(folder: string, watched: FileSource): void {
  const entered = attempt(() => {
    process.chdir(folder);
    // Node.js remembers this answer, so paths can still be resolved if the folder is deleted during the check.
    return process.cwd();
  });
  if (entered !== undefined) return;
  watched.list(folder);
  throw new BadInput([`${folder}: expected the current folder, but it does not exist`]);
}

/**
 * Each call of the returned function takes note of the current results, and returns a test for absolute paths. The test
 * resolves links, because a check that reached its own results by another path would start itself again forever.
 */
function ownFilesOf(out: string): () => (path: string) => boolean {
  const given = cacheFolder(process.env, process.platform);
  const cache = given && realPathOf(given);
  const isOfCache = (path: string): boolean =>
    cache !== undefined && (isInside(path, join(cache, TRIALS_FOLDER)) || isInside(cache, path));
  // The files of an earlier check stay in the set, because the next check deletes those that it does not write.
  const results = new Set<string>();
  return () => {
    for (const path of resultPaths(realPathOf(resolve(out)))) results.add(path);
    return (path) => {
      const real = realPathOf(path);
      return results.has(real) || isOfCache(real) || basename(real).startsWith(RESERVED_PREFIX);
    };
  };
}

function refuseUnwatchable(paths: readonly string[]): void {
  const lines = paths.flatMap((path) => {
    if (path === "-") return "--watch: expected files to watch, got - (standard input)";
    const stats = attempt(() => statSync(path));
    const isStream = stats !== undefined && !stats.isFile() && !stats.isDirectory();
    return isStream ? `--watch: expected files to watch, got ${path} (a pipe or a device)` : [];
  });
  if (lines.length > 0) throw new BadInput(lines);
}
