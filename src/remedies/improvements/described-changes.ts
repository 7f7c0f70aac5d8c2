/** Turns changes into the plain data that results, screens and the top of a patch share. */
import { isDeepEqual } from "../../base/units/plain-data.js";
import { changeText } from "../fixes/change-set.js";
import type { EditedFiles } from "../fixes/files.js";
import type { Change } from "../fixes/fix.js";
import type { FieldEdit, SolutionChange } from "./types.js";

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
    ...(change.isWorkByHand && { isWorkByHand: true, ...(change.of !== undefined && { of: change.of }) }),
  }));
}

/** Lists the edited fields of `files`, and marks those that only describe work by hand. */
export function markedEdits(changes: readonly Change[], files: EditedFiles): FieldEdit[] {
  const byHand = files.fieldEdits(changes.flatMap(({ isWorkByHand, edits }) => (isWorkByHand ? edits : [])));
  return files
    .fieldEdits()
    .map((edit) =>
      byHand.some((other) => isDeepEqual(edit, other)) ? { ...edit, isWorkByHand: true } : edit,
    );
}
