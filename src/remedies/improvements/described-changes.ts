/** Turns changes into the plain data that results, screens and the top of a patch share. */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import { changeText } from "../fixes/change-set.ts";
import type { EditedFiles } from "../fixes/files.ts";
import type { Change } from "../fixes/fix.ts";
import { scenarioOnlyStep } from "../fixes/manual-steps.ts";
import type { FieldEdit, SolutionChange } from "./types.ts";

/** `files` has the edits of all the changes. */
export function describedChanges(changes: readonly Change[], files: EditedFiles): SolutionChange[] {
  return changes.map(({ edits, assumes, unblocks, questions = [], manualSteps = [], ...change }) => {
    const fields = files.fieldEdits(edits);
    // The patched scenario would pass although nothing real has changed.
    const lacksStep =
      !change.isWorkByHand && manualSteps.length === 0 && fields.every(({ object }) => object === null);
    // A change is shown with the place of its first edit.
    const otherFiles = (change.sourceFiles ?? [])
      .map((file) => files.sourcePath(file))
      .filter((file) => file !== fields[0]?.file);
    const alsoChanged =
      otherFiles.length > 0 ? [`The patch changes ${listText(otherFiles, Infinity)} too.`] : [];
    return {
      text: changeText(change),
      costs: [...alsoChanged, ...change.caveats],
      edits: fields,
      questions,
      manualSteps: lacksStep ? [scenarioOnlyStep("Make this change in the real system")] : manualSteps,
      ...(change.whyByHand !== undefined && { whyByHand: change.whyByHand }),
      ...(unblocks && { unblocks }),
      ...(assumes !== undefined && { assumes }),
      ...(change.isWorkByHand && { isWorkByHand: true, ...(change.of !== undefined && { of: change.of }) }),
    };
  });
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
