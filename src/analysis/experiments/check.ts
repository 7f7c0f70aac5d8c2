/** `seatrial check` from the user's paths to its results folder. */
import { readFileSync, realpathSync, statSync } from "node:fs";
import type { Finding } from "../../base/check/result.js";
import type { FailOn } from "../../base/check/review.js";
import type { FileSource } from "../../kube/read/file-source.js";
import { type CheckOptions, runCheck } from "../check/check.js";
import type { Edit } from "../check/fixes/edits.js";
import { editInPlace } from "../check/fixes/in-place.js";
import { readCheckInput } from "../check/input.js";
import { accepts, reviewCheck } from "../check/review.js";
import type { CheckInput } from "../check/types.js";
import { projectName } from "../import/names.js";
import { BadInput, type Warn } from "../input/bad-input.js";
import { userFiles } from "../input/files.js";
import { type CheckFileOptions, openCheckFiles } from "../input/open-check.js";
import { type SavedCheck, withoutCheckResults, writeCheckFolder } from "../results/check-folder.js";
import { isSystemError } from "../results/csv.js";
import { makeFolder } from "../results/results-folder.js";
import { writeTogether } from "../results/write-together.js";
import type { PoolOptions } from "../runner/pool.js";

export interface CheckManifestsOptions
  extends CheckFileOptions,
    PoolOptions,
    Pick<CheckOptions, "onProgress"> {
  /** Where the input is read. Default: the file system and the standard input. */
  readonly from?: FileSource;
  readonly failOn?: FailOn;
  /** The results folder. Default: results/check. */
  readonly out?: string;
  /** If false, no fixes are searched for. */
  readonly fixes?: boolean;
  /** Applies the fixes to the user's files, and checks them again. */
  readonly fix?: boolean;
  readonly strict?: boolean;
  readonly onWarning?: Warn;
  /** With `fix`, called with the edited files and the findings whose fixes were applied. */
  readonly onEdited?: (files: readonly string[], findings: readonly Finding[]) => void;
}

export interface CheckExecution extends SavedCheck {
  /** A line for each reason why the results or the user's files could not be written. */
  readonly writeErrors: readonly string[];
}

/**
 * Checks manifests or a snapshot, and writes the results. An empty list of paths means the current folder. If
 * `signal` is aborted, the promise rejects and no results are written.
 */
export async function checkManifests(
  paths: readonly string[],
  options: CheckManifestsOptions,
): Promise<CheckExecution> {
  const { out = "results/check", fix = false } = options;
  if (fix && paths.includes("-"))
    throw new BadInput(["--fix: expected files to edit, got - (standard input)"]);
  const reported = new Set<string>();
  const warnOnce: Warn = (line) => {
    if (!reported.has(line)) options.onWarning?.(line);
    reported.add(line);
  };
  const check = () => checkOnce(paths, { ...options, out, onWarning: warnOnce }, () => makeFolder(out));
  let checked = await check();
  const { files: edited = [], problems = [] } = fix ? applyEdits(checked.input, checked.edits) : {};
  if (fix && problems.length === 0)
    options.onEdited?.(
      edited,
      checked.review.findings.filter((finding) => finding.fix?.patch),
    );
  if (edited.length > 0) checked = await check();
  const { review } = checked;
  for (const line of review.warnings) warnOnce(line);
  const { files, writeErrors } = writeCheckFolder(out, review, checked.files);
  const editErrors =
    problems.length === 0 ? [] : [...problems, `--fix: no file was edited; see ${out}/fixes/README.md`];
  return { review, folder: out, files, writeErrors: [...writeErrors, ...editErrors] };
}

/** Checks the input without writing anything. `onRead` is called once the input is known to be valid. */
export async function checkOnce(
  paths: readonly string[],
  options: CheckManifestsOptions & { readonly out: string; readonly onWarning: Warn },
  onRead: () => void,
) {
  const { out, failOn, fixes = true, strict = false, workers, workerHeapMiB, signal, onProgress } = options;
  const warnings = new Set<string>();
  const warn: Warn = (line) => {
    warnings.add(line);
    options.onWarning(line);
  };
  const from = withoutCheckResults(options.from ?? userFiles());
  const { config, baseline } = openCheckFiles(paths, options, from, warn);
  const name = config.name ?? projectName(paths, ".");
  const input = readCheckInput(paths, from, { name, settings: config.settings, strict, warn });
  onRead();
  const { result, files, edits, fixedTrials } = await runCheck(input, {
    out,
    runner: { workers, onWarning: warn, ...(signal && { signal }), ...(workerHeapMiB && { workerHeapMiB }) },
    fixes,
    skip: (finding) => config.accepted.some((entry) => accepts(entry, finding)),
    ...(onProgress && { onProgress }),
  });
  signal?.throwIfAborted();
  return {
    input,
    files,
    edits,
    fixedTrials,
    review: reviewCheck(result, { config, baseline, failOn, warnings: [...warnings] }),
  };
}

/** Edits all files or none. A symbolic link stays one, and a file keeps its permissions. */
function applyEdits(
  { documents }: CheckInput,
  edits: readonly Edit[],
): { readonly files: readonly string[]; readonly problems: readonly string[] } {
  try {
    const { files, problems } = editInPlace(documents, edits, (file) => readFileSync(file));
    writeTogether(
      files.map(({ path, bytes }) => ({
        path: realpathSync(path),
        content: bytes,
        mode: statSync(path).mode,
      })),
    );
    return { files: files.map(({ path }) => path), problems };
  } catch (error) {
    if (!isSystemError(error)) throw error;
    return { files: [], problems: [`--fix: expected files that can be written (${error.message})`] };
  }
}
