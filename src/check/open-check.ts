/** Finds and reads the files that configure a check: seatrial.yaml and the baseline. */
import { posix, resolve } from "node:path";
import { stopOrWarn, type Warn } from "../experiments/input/bad-input.ts";
import { declaredKind } from "../experiments/input/file-kind.ts";
import type { FileSource } from "../kube/read/file-source.ts";
import { Problems } from "../kube/read/problems.ts";
import { baselineOf } from "../migration/baseline.ts";
import { isLinkOut } from "../repository/checkout.ts";
import { type Baseline, readBaseline } from "../scenario/check/baseline.ts";
import { type CheckConfig, NO_CONFIG, readCheckConfig } from "./config.ts";

export const CONFIG_NAMES = ["seatrial.yaml", "seatrial.yml"];

export interface CheckFileOptions {
  /** The file of kind Check. Default: seatrial.yaml in a checked folder, or else in the current folder. */
  readonly config?: string | undefined;
  /** The JSON output of an earlier check. */
  readonly baseline?: string | undefined;
}

/** Throws `BadInput` with the errors of both files. */
export function openCheckFiles(
  paths: readonly string[],
  options: CheckFileOptions,
  from: FileSource,
  warn: Warn,
): { readonly config: CheckConfig; readonly baseline: Baseline | undefined } {
  const problems = new Problems();
  const file = options.config ?? findConfig(paths, from, problems);
  const config = file === undefined ? undefined : readCheckConfig(file, from, problems);
  const baseline =
    options.baseline === undefined ? undefined : openBaseline(options.baseline, from, problems);
  stopOrWarn(problems, warn);
  return { config: config ?? NO_CONFIG, baseline };
}

/** Returns undefined if the file has errors. */
export function openBaseline(file: string, from: FileSource, problems: Problems): Baseline | undefined {
  const stored = readBaseline(file, from, problems);
  return stored && baselineOf(stored, { file });
}

function findConfig(paths: readonly string[], from: FileSource, problems: Problems): string | undefined {
  const ignore = (file: string, reason: string): void =>
    problems.add({
      file,
      path: "",
      message: `this file is not used, because ${reason}`,
      severity: "warning",
      warning: "otherCommand",
    });
  const folders = new Map([".", ...paths].map((folder) => [resolve(folder), folder]));
  const found = [...folders.values()]
    .flatMap((folder) =>
      (from.list(folder) ?? []).flatMap((name) =>
        CONFIG_NAMES.includes(name) ? [{ folder, file: posix.join(folder, name) }] : [],
      ),
    )
    .filter(({ file }) => {
      if (isLinkOut(file, from)) {
        ignore(file, "it is a link that leaves the repository; name it with --config");
        return false;
      }
      const kind = declaredKind(from.readFile(file) ?? "");
      if (kind !== undefined) ignore(file, `its kind is ${kind} and not Check`);
      return kind === undefined;
    });
  const checked = found.filter(({ folder }) => paths.includes(folder));
  const [chosen, ...rivals] = checked.length > 0 ? checked : found;
  if (chosen === undefined) return undefined;
  for (const other of found) {
    if (rivals.includes(other))
      problems.addFileError(
        other.file,
        `expected one seatrial.yaml, but there is also ${chosen.file}; choose one with --config`,
      );
    else if (other !== chosen) ignore(other.file, `the checked folder has ${chosen.file}`);
  }
  return chosen.file;
}
