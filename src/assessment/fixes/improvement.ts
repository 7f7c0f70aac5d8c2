/** Collects what a candidate changes, achieves and costs, as the plain data by which it is ranked and reported. */

import { type ChangeSet, caveatsOf, changeText, questionsIn } from "../../remedies/fixes/change-set.js";
import { costOf } from "../../remedies/improvements/cost.js";
import type { Improvement } from "../../remedies/improvements/types.js";
import type { VersionResults } from "../version-results.js";
import { effectsBetween } from "./effects.js";
import { missedIn } from "./measured-values.js";

export function improvementOf(
  candidate: ChangeSet,
  before: VersionResults,
  after: VersionResults,
): Improvement {
  const objections = questionsIn(candidate.shown()).flatMap(({ objection }) => objection ?? []);
  return {
    ...(objections.length > 0 && { objections }),
    changes: textsOf(candidate),
    edits: candidate.files.fieldEdits(),
    missed: missedIn(after),
    ...effectsBetween(before, after),
    cost: costOf(candidate, before.model, after.model),
    caveats: caveatsOf(candidate.shown()),
    recovery: after.table,
  };
}

export function textsOf(candidate: ChangeSet): string[] {
  return candidate.shown().map(changeText);
}
