/** Turns changes into the plain data that results, screens and the top of a patch share. */
import { changeText } from "../fixes/change-set.js";
import type { EditedFiles } from "../fixes/files.js";
import type { Change } from "../fixes/fix.js";
import type { SolutionChange } from "./types.js";

/** `files` has the edits of all the changes. */
export function describedChanges(changes: readonly Change[], files: EditedFiles): SolutionChange[] {
  return changes.map(({ edits, assumes, unblocks, questions = [], manualSteps = [], ...change }) => ({
    text: changeText(change),
    costs: change.caveats,
    edits: files.fieldEdits(edits),
    questions,
    manualSteps,
    ...(unblocks && { unblocks }),
    ...(assumes !== undefined && { assumes }),
  }));
}
