/** Collects what a candidate changes, achieves and costs, as the plain data by which it is ranked and reported. */

import { type ChangeSet, caveatsOf, changeText, questionsIn } from "../../remedies/fixes/change-set.ts";
import { costOf } from "../../remedies/improvements/cost.ts";
import { markedEdits } from "../../remedies/improvements/described-changes.ts";
import type { Improvement } from "../../remedies/improvements/types.ts";
import type { VersionResults } from "../version-results.ts";
import { effectsBetween } from "./effects.ts";
import { missedIn } from "./measured-values.ts";

/** `patched` is the part of the candidate that a patch has. By default, that is all but the work by hand. */
export function improvementOf(
  candidate: ChangeSet,
  before: VersionResults,
  after: VersionResults,
  patched?: ChangeSet,
): Improvement {
  const shown = candidate.shown(patched);
  const objections = questionsIn(shown).flatMap(({ objection }) => objection ?? []);
  return {
    ...(objections.length > 0 && { objections }),
    changes: shown.map(changeText),
    edits: markedEdits(shown, candidate.files),
    missed: missedIn(after),
    ...effectsBetween(before, after, candidate.files.renames),
    cost: costOf(candidate, before.model, after.model),
    caveats: caveatsOf(shown),
    recovery: after.table,
  };
}

export function textsOf(candidate: ChangeSet): string[] {
  return candidate.shown().map(changeText);
}
