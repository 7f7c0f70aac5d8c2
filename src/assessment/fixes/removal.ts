/**
 * Phase 2 of the search for fixes (search.ts): removes one flaw, the *target*, or accepts it.
 *
 * Several fixes may remove the target, and some have side effects. This file says which side effects are tolerated, and
 * backtracking.ts finds the changes. It searches twice, first in a strict pass and then in a lenient one:
 *
 *   side effect of a change                      strict pass                        lenient pass
 *   a new or larger flaw in the own runs         further changes must remove it     the same
 *   a new harm under a failure that              further changes must remove it     tolerated, unless the target is only
 *     no objective covers                                                             a warning
 *   a blocked rollout                            only `maxUnavailable: 1` is tried  any fix is tried
 *   another blocked operation                    the change is taken back           any fix is tried
 *
 * If neither pass removes the target, both are repeated with work by hand, such as replicating a database. If that fails too, the
 * target is accepted. The changes that made it smallest are kept.
 *
 * For example, a required spread over zones meets the objective, but blocks a drain. The strict pass takes it back, and tries
 * the other fixes, such as shorter tolerations. If none is enough, the lenient pass returns to the spread, and adds the node
 * that the drain needs. If that fails too, and the tolerations have cut the RTO from 360 to 80 seconds, they are kept, and the
 * target is accepted at the size 80.
 */

import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import { Backtracking, type PartialGain } from "./backtracking.ts";
import { type Flaw, isClearlySmaller } from "./flaws.ts";
import type { FixSearchState } from "./search-state.ts";
import {
  ALL_OWN_RUNS,
  type FixEvidence,
  type FixTrial,
  type FlawFilter,
  newOrLargerFlaws,
  scopeShowing,
} from "./trials.ts";

/** `start` is the trial that shows the target. Returns a trial of the candidate with which the search goes on. */
export async function removeOrAccept<Evidence extends FixEvidence>(
  search: FixSearchState<Evidence>,
  start: FixTrial<Evidence>,
  target: Flaw,
): Promise<FixTrial<Evidence>> {
  const scopeOfFlaws = scopeShowing(search.unacceptedFlaws(start), start.scope.kind);
  const regressions = regressionsSince(search, start);
  const newUncoveredHarms = uncoveredHarmsSince(search, start);

  // The first flaw of the list is treated next, so the side effects of a change come before the target.
  const targetAnd =
    (...sideEffects: FlawFilter[]): FlawFilter =>
    (trial) => [
      ...sideEffects.flatMap((filter) => filter(trial)),
      ...trial.evidence.flaws.filter(({ key }) => key === target.key),
    ];
  const strictFlaws = targetAnd(newUncoveredHarms, regressions);
  const lenientFlaws = target.isWarningOnly ? strictFlaws : targetAnd(regressions);
  const bothPasses = async (needsWorkByHand?: ChangeSet) => {
    const goal = { target, flawsToFixAlongside: search.unacceptedFlaws, needsWorkByHand };
    const strict = new Backtracking(search, {
      ...goal,
      flawsToRemove: strictFlaws,
      unblocks: "onlyRollouts",
    });
    const lenient = new Backtracking(search, { ...goal, flawsToRemove: lenientFlaws, unblocks: "anything" });
    // The lenient pass starts with the same candidates, whose trials are in the log and are not simulated again.
    const removed = (await strict.solve(start)) ?? (await lenient.solve(start));
    // If the strict pass has used up the budget, the lenient one has tried nothing.
    const partialGains = [lenient, strict].flatMap(({ bestPartialGain }) => bestPartialGain ?? []);
    return { removed, partialGain: partialGains.sort((a, b) => a.targetSize - b.targetSize).at(0) };
  };

  const candidatesAtStart = search.candidatesLeft;
  let { removed, partialGain } = await bothPasses();
  if (
    removed === undefined &&
    search.keysWithWorkByHand.has(target.key) &&
    !awaitsUnsafeFix(search, start, target)
  ) {
    // The attempts to do without work by hand may have used up the budget. They count only if that work fails too.
    const candidatesAfterPatches = search.candidatesLeft;
    search.candidatesLeft = candidatesAtStart;
    const byHand = await bothPasses(start.candidate);
    removed = byHand.removed;
    if (removed === undefined)
      search.candidatesLeft = Math.min(search.candidatesLeft, candidatesAfterPatches);
    const sizeWithPatches = partialGain?.targetSize ?? target.size;
    if (byHand.partialGain && isClearlySmaller(byHand.partialGain.targetSize, sizeWithPatches, target))
      partialGain = byHand.partialGain;
  }
  // A removal may have needed no new candidate. It counts as one, so that the search always ends.
  if (removed !== undefined && search.candidatesLeft > 0) search.candidatesLeft--;
  const result = removed ?? (await accept(search, start, target, partialGain, regressions));

  if (start.scope.kind === "assessment") {
    const addedMoves = result.candidate.moves.slice(start.candidate.moves.length);
    for (const move of addedMoves) search.neededByChallenge.set(move, scopeOfFlaws);
  }
  return result;
}

/** With `--unsafe-fixes`, a patch can have an unsafe change, so work by hand waits until phase 4 has tried that. */
function awaitsUnsafeFix(search: FixSearchState, { candidate }: FixTrial, { key }: Flaw): boolean {
  const { unsafeFixes = false } = candidate.files.opened.options;
  return unsafeFixes && !search.allowsUnsafe && search.keysWithUnsafeFix.has(key);
}

/** Selects the flaws that the changes after `start` have added or made larger. */
function regressionsSince({ acceptedSizes }: FixSearchState, start: FixTrial): FlawFilter {
  const sizesAtStart = new Map(acceptedSizes);
  for (const { key, size } of start.evidence.flaws) sizesAtStart.set(key, size);
  // A challenge reports one culprit at a time, so what it finds next is not the fault of a change.
  return (trial) => (trial.scope.kind === "assessment" ? [] : newOrLargerFlaws(trial, sizesAtStart));
}

/** Selects the harms under uncovered failures that the candidate of `start` does not have. */
function uncoveredHarmsSince({ log }: FixSearchState, start: FixTrial): FlawFilter {
  const harmsOf = ({ evidence }: FixTrial): readonly Flaw[] => evidence.uncoveredHarms ?? [];
  const harmsAtStart = log.trialsOf(start.candidate).flatMap(harmsOf);
  const keysAtStart = new Set(harmsAtStart.map(({ key }) => key));
  return (trial) => harmsOf(trial).filter(({ key }) => !keysAtStart.has(key));
}

/** Accepts the target. A partial gain may have been simulated under only some failures, so it is first tested under all. */
async function accept<Evidence extends FixEvidence>(
  search: FixSearchState<Evidence>,
  start: FixTrial<Evidence>,
  target: Flaw,
  partialGain: PartialGain | undefined,
  regressions: FlawFilter,
): Promise<FixTrial<Evidence>> {
  if (partialGain !== undefined) {
    const trial = await search.log.test(partialGain.candidate, [ALL_OWN_RUNS], regressions);
    if (regressions(trial).length === 0) {
      search.acceptedSizes.set(target.key, partialGain.targetSize);
      return trial;
    }
  }
  search.acceptedSizes.set(target.key, target.size);
  return start;
}
