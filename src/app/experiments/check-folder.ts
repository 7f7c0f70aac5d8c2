/**
 * The results folder of a check. Its findings.json lists all files that the check wrote. The next check uses
 * that list to remove stale files, and to keep its own patches out of its input.
 */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import type { CheckReview } from "../../base/check/review.ts";
import { quoted } from "../../base/shell-word.ts";
import { VERSION } from "../../base/version.ts";
import { ORIGINAL_FILE } from "../../check/fixes/kustomize.ts";
import { BadInput, type Warn } from "../../experiments/input/bad-input.ts";
import type { Written } from "../../experiments/results/csv.ts";
import { checkClaim, makeFolder, withResultsFolder } from "../../experiments/results/results-folder.ts";
import { isSetAsideName } from "../../experiments/results/set-aside.ts";
import { isSystemError } from "../../experiments/results/system-errors.ts";
import { isRelativeName } from "../../experiments/results/unrecorded-results.ts";
import { type FileSource, fileSource, realPathOf } from "../../kube/read/files.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import { checkJunit } from "../../report/check/junit.ts";
import { checkMarkdown } from "../../report/check/markdown.ts";
import { checkSarif } from "../../report/check/sarif.ts";
import { checkReport } from "../../report/data/check.ts";
import { REPORT_FILE } from "../../report/report-file-name.ts";
import { reportFile } from "./report-page.ts";

/** The file that holds each format in the results folder. */
const CHECK_FILES = {
  json: "findings.json",
  sarif: "findings.sarif",
  junit: "junit.xml",
  markdown: "summary.md",
} as const;

export type CheckFormat = keyof typeof CHECK_FILES;

export interface SavedCheck {
  readonly review: CheckReview;
  readonly folder: string;
  /** The files in `folder` that belong to this check. */
  readonly files: readonly string[];
}

/** Returns the text of one of the machine-readable formats. `details` makes the Markdown show every finding. */
export function formatCheck(
  { review, folder, files }: SavedCheck,
  format: CheckFormat,
  details = false,
): string {
  const json = (value: object): string => `${JSON.stringify(value, undefined, 2)}\n`;
  switch (format) {
    case "json":
      return json({ seatrial: VERSION, kind: "Check", ...review, folder, files });
    case "sarif":
      return json(checkSarif(review, VERSION, repositoryPaths()));
    case "junit":
      return checkJunit(review, repositoryPaths());
    case "markdown":
      return checkMarkdown(review, details);
  }
}

/** Code hosts expect paths from the root of the repository, also if the check ran in a sub-folder. */
function repositoryPaths(): (file: string) => string {
  let root = resolve(".");
  while (!existsSync(join(root, ".git")) && root !== dirname(root)) root = dirname(root);
  const base = existsSync(join(root, ".git")) ? root : ".";
  return (file) => relative(base, file).replaceAll(sep, "/");
}

/** The names of the other files in `fixes`, and of those in `trials`, depend on the findings. */
const FIX_FILES = [
  "README.md",
  "kustomization.yaml",
  "patches/kustomization.yaml",
  "unsafe-patches/kustomization.yaml",
];

/**
 * Creates the folder, and throws {@link BadInput} if the results are likely to collide with a file there. The folder is
 * locked only while it is written, so that several checks can run at the same time.
 */
export function prepareCheckFolder(folder: string, inputs: readonly string[], withFixes: boolean): void {
  makeFolder(folder);
  const environments = (fileSource().list(join(folder, "environments")) ?? []).filter((name) =>
    name.endsWith("/"),
  );
  const fixes = ["", ...environments.map((name) => `environments/${name}`)].flatMap((start) =>
    FIX_FILES.map((name) => `${start}fixes/${name}`),
  );
  const always = [REPORT_FILE, ...Object.values(CHECK_FILES)];
  checkClaim(folder, {
    files: [...always, ...(withFixes ? fixes : [])],
    inputs,
  });
}

export interface CheckFolderOptions {
  readonly baseline?: string | undefined;
  readonly onWarning?: Warn;
  /** Called with a message if an earlier result is kept under another name. The default is `onWarning`. */
  readonly onSetAside?: Warn;
}

/** Writes the report, all formats and `extra`. If one file cannot be written, the folder stays as it was. */
export function writeCheckFolder(
  folder: string,
  review: CheckReview,
  extra: readonly TextFile[],
  inputs: readonly string[] = [],
  { baseline, onWarning, onSetAside = onWarning }: CheckFolderOptions = {},
): Written {
  const report = reportFile(checkReport(review));
  const files = [report.file, ...Object.values(CHECK_FILES), ...extra.map(({ path }) => path)];
  const formats = (Object.keys(CHECK_FILES) as CheckFormat[]).map((format) => ({
    path: CHECK_FILES[format],
    text: formatCheck({ review, folder, files }, format),
  }));
  const current = new Set(files);
  const realBaseline = baseline && realPathOf(baseline);
  const isOwnBaseline =
    realBaseline !== undefined && realBaseline === realPathOf(join(folder, CHECK_FILES.json));
  try {
    withResultsFolder(folder, { files, inputs, onSetAside }, (results) => {
      const stale = listedFiles(folder, fileSource()).filter((file) => !current.has(file));
      results.writeTexts([{ path: report.file, text: [...report.chunks].join("") }, ...extra, ...formats]);
      for (const file of stale) results.removeEarlier(file);
      const kept = isOwnBaseline ? results.keptAs(CHECK_FILES.json) : undefined;
      if (kept !== undefined)
        onSetAside?.(
          `warning: if you repeat this command, this check is its baseline, so findings that are new now will pass as known; to keep the baseline that it has just used, use --baseline ${quoted(kept)}`,
        );
    });
    return { files, writeErrors: [] };
  } catch (error) {
    if (error instanceof BadInput) return { files: [], writeErrors: error.lines };
    if (!isSystemError(error)) throw error;
    return { files: [], writeErrors: [`${folder} could not be written: ${error.message}`] };
  }
}

/** Returns a FileSource whose folders do not list the files that earlier checks wrote. */
export function withoutCheckResults(from: FileSource): FileSource {
  const hidden = new Set<string>();
  return {
    ...from,
    list: (folder) => {
      const names = from.list(folder);
      // A folder is always listed before its sub-folders.
      const written = names?.includes(CHECK_FILES.json) ? listedFiles(folder, from) : [];
      const setAside = names?.filter(isSetAsideName) ?? [];
      for (const file of written.length === 0 ? [] : [...written, ...setAside, ORIGINAL_FILE])
        hidden.add(resolve(folder, file));
      return hidden.size === 0 ? names : names?.filter((name) => !hidden.has(resolve(folder, name)));
    },
  };
}

/** Returns the absolute paths of what the last check wrote into `folder`, and of all folders above those files. */
export function resultPaths(folder: string): string[] {
  const withParents = (path: string): string[] =>
    path === dirname(path) ? [] : [path, ...withParents(dirname(path))];
  const setAside = fileSource().list(folder)?.filter(isSetAsideName) ?? [];
  const files = [CHECK_FILES.json, ...listedFiles(folder, fileSource()), ...setAside];
  return files.flatMap((file) => withParents(resolve(folder, file)));
}

/** The files that the findings.json in `folder` lists, as far as they are inside that folder. */
function listedFiles(folder: string, from: FileSource): string[] {
  try {
    const { kind, files } = JSON.parse(from.readFile(join(folder, CHECK_FILES.json)) ?? "{}") as Record<
      string,
      unknown
    >;
    if (kind !== "Check" || !Array.isArray(files)) return [];
    return files.filter((file) => typeof file === "string" && isRelativeName(file));
  } catch {
    return []; // The file is truncated, or another program wrote it.
  }
}
