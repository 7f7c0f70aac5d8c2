/** Converts the result of a search for fixes to what the page lists. */

import { nameText } from "../../../base/words.ts";
import type { FieldEdit, SolutionChange } from "../../../remedies/improvements/types.ts";
import { mayWrite } from "../../../remedies/safety.ts";
import { missesNothing } from "../../../report/change-text.ts";
import { type FixItem, fixListOf } from "../../../report/fix-list.ts";
import { PLACEHOLDERS, type Placeholder } from "../../../scenario/init/study/placeholder-table.ts";
import type { ScenarioDetails } from "../../experiments/scenario.ts";
import type { FoundFixes, StudyStep } from "./messages.ts";

/** Returns undefined if there was no search. */
export function foundFixesOf({
  answer: { improvements },
  fixPatch = "",
  model,
}: Pick<ScenarioDetails, "fixPatch"> & {
  readonly answer: Pick<ScenarioDetails["answer"], "improvements">;
  readonly model: Pick<ScenarioDetails["model"], "applications">;
}): FoundFixes | undefined {
  if (improvements === undefined) return undefined;
  const list = fixListOf(improvements);
  const { solution } = improvements;
  const changes = solution?.changes ?? [];
  const isAllowed =
    solution?.isConfirmed === true && changes.every(({ questions }) => mayWrite(questions, "patch"));
  // If the patch lacks an edit, the solution's assessment is not that of the patch.
  const isWhole =
    solution?.byHand.every(({ isWorkByHand }) => isWorkByHand) === true &&
    changes.every(({ isWorkByHand, patch }) => isWorkByHand || patch !== undefined);
  return {
    ...list,
    patch: isAllowed && isWhole ? fixPatch : "",
    offered: isAllowed ? list.fixes.flatMap(({ isByHand }, index) => (isByHand ? [] : index)) : [],
    items: list.fixes.map((fix, index) => itemText(fix, changes[index])),
    steps: changes.map(stepOf),
    hasWorkByHand: list.fixes.some(({ isByHand }) => isByHand),
    isUnsolved: solution === undefined || !missesNothing(solution),
    singleStores: (model.applications ?? []).flatMap(({ members: [first, ...others], isCache }) =>
      first?.replicas === 1 && others.length === 0 && !isCache ? nameText(first.workload) : [],
    ),
  };
}

/** It has no price, because that can depend on the other changes that the user chooses. */
function itemText({ text, questions }: FixItem, change: SolutionChange | undefined): string {
  const assumption = change?.assumes === undefined ? "" : `, assuming that ${change.assumes}`;
  return [`${text}${assumption}.`, ...questions].join(" ");
}

function stepOf({ isWorkByHand, edits }: SolutionChange): StudyStep | null {
  if (!isWorkByHand) return null;
  if (edits.some(({ object, path }) => object !== null && path.join(".") === "spec.replicas"))
    return "services";
  return edits.every(isValueOfStudy) ? "values" : null;
}

function isValueOfStudy({ object, path, from }: FieldEdit): boolean {
  const field = path
    .filter((step) => typeof step === "string")
    .slice(1)
    .join(".");
  return (
    object === null &&
    from !== null &&
    Object.values<Placeholder>(PLACEHOLDERS).some(({ fields }) =>
      fields.some((pattern) => pattern.replaceAll(/\[[^\]]*\]/g, "") === field),
    )
  );
}
