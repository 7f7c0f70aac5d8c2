/** Writes the fixes of `--try-fixes`, or the patch of a plan, into a results folder. */

import { FIX_FILES, FIX_NOTICE, FIXED_FILE, PATCH_FILE } from "../../experiments/results/fix-file-names.ts";
import { portableText } from "../../experiments/results/portable-scenario.ts";
import type { ResultFile, ResultsFolder } from "../../experiments/results/results-folder.ts";
import { unlessSystemError } from "../../experiments/results/system-errors.ts";
import type { FixFiles, FixPatch } from "../../remedies/patch/fix-files.ts";
import { type PatchNotes, patchComment } from "../../report/patch-notes.ts";

/** The files of an earlier result are set aside if this one lacks them. */
export function fixResultFiles(
  fixes: FixFiles | undefined,
  notes: PatchNotes | undefined,
  folder: ResultsFolder,
): ResultFile[] {
  const files =
    fixes && notes ? [scenarioFile(fixes, folder.path), ...patchFiles(fixes, FIX_NOTICE, notes)] : [];
  for (const name of FIX_FILES)
    if (!files.some(({ file }) => file === name)) unlessSystemError(() => folder.removeEarlier(name));
  return files;
}

function scenarioFile({ scenario, isExact }: FixFiles, folder: string): ResultFile {
  const comment = `${FIX_NOTICE}\n#\n# The scenario with the fixes. The next result replaces the file, so edit a copy.\n`;
  const caveat = isExact
    ? ""
    : "# Its copies of the manifests lack some settings, such as variables, so its result can differ from that of your fixed files.\n";
  return { file: FIXED_FILE, chunks: [comment, caveat, portableText(scenario, folder)] };
}

export function patchFiles(
  { patch, lacksContext, directory }: FixPatch,
  notice: string,
  notes: PatchNotes,
): ResultFile[] {
  if (patch === "") return [];
  const howToApply = `# Apply it with "git apply${lacksContext ? " --unidiff-zero" : ""}" in ${directory ? `${JSON.stringify(directory)}, as seen from ` : ""}the directory where that command ran.`;
  const comment = [notice, ...patchComment(notes), ...(notes.isUnconfirmed ? [] : ["#", howToApply])];
  return [{ file: PATCH_FILE, chunks: [`${comment.join("\n")}\n`, patch] }];
}
