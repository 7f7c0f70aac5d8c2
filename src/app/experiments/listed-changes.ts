/**
 * Divides a solution's patch and price among the changes that it lists.
 *
 * Two changes can edit the same line, so a patch cannot be cut into its changes. The patch of some changes is written anew
 * instead, from the user's files and only those changes. It then has whatever they bring along, such as a restated load.
 *
 * A change costs what it adds to those before it in the list, so the prices add up to the total. For example, a third node
 * costs €146 a month. If the next change makes the pool's nodes larger, that one has the surcharge for all three.
 */

import { present } from "../../base/assert.ts";
import type { Model } from "../../cluster/model/model.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { ChangeSet, ShownChange } from "../../remedies/fixes/change-set.ts";
import { monthlyRise } from "../../remedies/improvements/cost.ts";
import type { SolutionChange } from "../../remedies/improvements/types.ts";
import { type FixPatch, fixPatch } from "../../remedies/patch/fix-files.ts";
import { withSameWork } from "../../remedies/patch/same-work.ts";
import { shownPatch } from "../../remedies/patch/unified-diff.ts";
import { asRendered, sourcePatchOf } from "../../repository/fixes/scenario-writer.ts";

export interface ListedChanges {
  readonly solution: ChangeSet;
  /** The part of the solution that its patch has. */
  readonly patched: ChangeSet;
  /** Those of the patch come first. */
  readonly changes: readonly ShownChange[];
}

export function listedChanges(solution: ChangeSet, patched = solution.withoutWorkByHand()): ListedChanges {
  return { solution, patched, changes: solution.shown(patched) };
}

/** Adds its price and its own patch to each of the `described` changes. `before` is the model without any. */
export async function withShares(
  described: readonly SolutionChange[],
  listed: ListedChanges,
  before: Model,
): Promise<SolutionChange[]> {
  const prices = pricesOf(listed, before);
  const changes: SolutionChange[] = [];
  for (const [index, change] of described.entries()) {
    const priced = { ...change, price: prices[index] ?? null };
    changes.push(change.isWorkByHand ? priced : await withOwnPatch(priced, index, listed));
  }
  return changes;
}

/** Returns the changes with these indices, or undefined if they need another one, or work by hand. */
export function chosenChanges(
  { patched, changes }: ListedChanges,
  indices: readonly number[],
): ChangeSet | undefined {
  const wanted = indices.map((index) => present(changes[index], "a chosen change is listed"));
  const chosen = patched.only(wanted);
  return wanted.every((change) => chosen.has(change)) && modelOf(chosen) ? chosen : undefined;
}

/** Returns undefined unless the patch has every edit of the changes. */
export async function wholePatchOf(changes: ChangeSet): Promise<FixPatch | undefined> {
  const rendered = await asRendered(changes);
  if (rendered.key !== changes.key || rendered.hasWorkByHand()) return undefined;
  const patch = fixPatch(rendered.files, await sourcePatchOf(rendered));
  return patch.described.length === 0 ? patch : undefined;
}

/** A change that is invalid without a later one leaves its price to that. */
function pricesOf({ solution, changes }: ListedChanges, before: Model): (number | null)[] {
  let previous = before;
  return changes.map((_, index) => {
    const model = modelOf(solution.only(changes.slice(0, index + 1))) ?? previous;
    // The difference of two rounded totals keeps the sum exact.
    const [old, now] = [monthlyRise(before, previous), monthlyRise(before, model)];
    const price = old === null || now === null ? monthlyRise(previous, model) : now - old;
    previous = model;
    return price;
  });
}

async function withOwnPatch(
  change: SolutionChange,
  index: number,
  listed: ListedChanges,
): Promise<SolutionChange> {
  const needs = neededBy(index, listed);
  const withNeeded = chosenChanges(listed, [...needs, index]);
  if (withNeeded === undefined) return change;
  const patch = await wholePatchOf(withNeeded);
  const restated = restatedLoadOf(withNeeded);
  const others = needs.length > 0 ? chosenChanges(listed, needs) : undefined;
  const restatesLoad = restated.length > 0 && (others === undefined || restatedLoadOf(others).length === 0);
  return {
    ...change,
    ...(restatesLoad && { restatesLoad, edits: [...change.edits, ...restated] }),
    ...(patch && { patch: shownPatch(patch.patch) }),
    ...(needs.length > 0 && { needs }),
  };
}

/** Drops each other change of the patch that this one can do without, the latest first. */
function neededBy(index: number, listed: ListedChanges): number[] {
  if (chosenChanges(listed, [index])) return [];
  const others = listed.changes.flatMap(({ isWorkByHand }, other) =>
    isWorkByHand || other === index ? [] : other,
  );
  return others.reduceRight((needed, other) => {
    const fewer = needed.filter((kept) => kept !== other);
    return chosenChanges(listed, [...fewer, index]) ? fewer : needed;
  }, others);
}

function restatedLoadOf({ files }: ChangeSet) {
  const adjusted = withSameWork(files);
  return adjusted.fieldEdits(adjusted.edits.slice(files.edits.length));
}

/** Returns undefined if the files are invalid. */
function modelOf({ files }: ChangeSet): Model | undefined {
  try {
    return files.compiled?.compiled.model;
  } catch (error) {
    if (error instanceof BadInput) return undefined;
    throw error;
  }
}
