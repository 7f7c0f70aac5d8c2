/**
 * A step that ended silently would look as if it had worked. Every step therefore ends with an outcome: it has acted,
 * it was not needed because its goal held already, or it was refused. For example, `cordon` of a cordoned node is not
 * needed, and the runbook continues. `rolloutUndo` without an earlier revision is refused, and the runbook stops.
 */
import type { CauseName } from "../../base/metrics/conditions.ts";

export type StepOutcome =
  | { readonly kind: "acted" | "notNeeded" }
  /** `reason` says more than the text of the cause. */
  | { readonly kind: "refused"; readonly cause: CauseName; readonly reason?: string };

export type StepDone = (outcome: StepOutcome) => void;

export const ACTED: StepOutcome = { kind: "acted" };
export const NOT_NEEDED: StepOutcome = { kind: "notNeeded" };

export function refused(cause: CauseName, reason?: string): StepOutcome {
  return { kind: "refused", cause, ...(reason !== undefined && { reason }) };
}

export function actedIf(hasChanged: boolean): StepOutcome {
  return hasChanged ? ACTED : NOT_NEEDED;
}

/** A step on several objects is refused if any part is refused. Otherwise it has acted if any part has. */
function combinedOutcome(parts: readonly StepOutcome[]): StepOutcome {
  return parts.find(({ kind }) => kind === "refused") ?? actedIf(parts.some(({ kind }) => kind === "acted"));
}

type StepOnItem<Item> = (item: Item, done: StepDone) => void;

/** Performs the parts of a step side by side, and ends it when all have ended. */
export function onAll<Item>(items: readonly Item[], each: StepOnItem<Item>, done: StepDone): void {
  const outcomes: StepOutcome[] = [];
  if (items.length === 0) done(NOT_NEEDED);
  for (const item of items)
    each(item, (outcome) => {
      if (outcomes.push(outcome) === items.length) done(combinedOutcome(outcomes));
    });
}

/** Performs the parts of a step one after the other, until one is refused. */
export function onEachInTurn<Item>(items: readonly Item[], each: StepOnItem<Item>, done: StepDone): void {
  const continueAt = (index: number, soFar: StepOutcome): void => {
    const item = items[index];
    if (item === undefined || soFar.kind === "refused") done(soFar);
    else each(item, (outcome) => continueAt(index + 1, combinedOutcome([soFar, outcome])));
  };
  continueAt(0, NOT_NEEDED);
}
