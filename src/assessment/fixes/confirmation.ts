/**
 * Phase 3 of the search for fixes (search.ts): confirms a candidate, and makes it as small as possible.
 *
 * The candidate may pass by luck, and a later change may have made an earlier one unnecessary. Only a full assessment settles
 * either question, but it can take hundreds of simulations, which is too many to repeat for each change. The cheap trials
 * therefore go first:
 * 1. Run the candidate under all failures, and with other seeds.
 * 2. Drop each change that these runs do not need (pruning.ts), except those that the challenge is known to need.
 * 3. Assess the rest fully. If that fails only for lack of a dropped change, note that the challenge needs the dropped
 *    changes, and start again.
 * 4. Try to drop the changes that the challenge needs, too. Each may take an assessment. If one goes, start again.
 *
 * For example, the candidate has a spread and shorter tolerations. Its own runs happen to place the pods well, so step 2 drops
 * the spread. In step 3, the challenge finds all pods in one zone, while the candidate with the spread passes. The second
 * round therefore keeps the spread in step 2, and step 4 finds that it cannot go.
 */

import { present } from "../../base/assert.ts";
import type { ChangeSet, Move } from "../../remedies/fixes/change-set.ts";
import { prune } from "./pruning.ts";
import type { FixSearchState } from "./search-state.ts";
import {
  ALL_OWN_RUNS,
  type FixEvidence,
  type FixTrial,
  type FixTrialScope,
  FULL_ASSESSMENT,
  scopeShowing,
} from "./trials.ts";

/** Returns the full assessment of the pruned candidate, or else a trial that shows an unaccepted flaw. */
export async function confirm<Evidence extends FixEvidence>(
  search: FixSearchState<Evidence>,
  candidate: ChangeSet,
): Promise<FixTrial<Evidence>> {
  const { log, unacceptedFlaws, treatedFlaws, neededByChallenge } = search;
  const passes = (trial: FixTrial): boolean => unacceptedFlaws(trial).length === 0;
  const assessFully = (changes: ChangeSet) => log.test(changes, [FULL_ASSESSMENT], unacceptedFlaws);
  if (candidate.moves.length === 0) return assessFully(candidate);

  // Step 1
  const cheapScopes = [
    scopeShowing(treatedFlaws, "ownRuns"),
    ALL_OWN_RUNS,
    scopeShowing(treatedFlaws, "otherSeeds"),
  ];
  const cheapTrial = await log.test(candidate, cheapScopes, unacceptedFlaws);
  if (!passes(cheapTrial)) return cheapTrial;

  // Step 2
  const movesForRuns = candidate.moves.filter((move) => !neededByChallenge.has(move));
  const pruned = await prune(search, candidate, movesForRuns, {
    scopesFor: () => cheapScopes,
    refutingFlaws: unacceptedFlaws,
  });

  // Step 3
  const assessment = await assessFully(pruned);
  if (!passes(assessment)) {
    const hasDroppedTooMuch = pruned.key !== candidate.key && passes(await assessFully(candidate));
    if (!hasDroppedTooMuch) return assessment;
    const scopeOfFlaws = scopeShowing(unacceptedFlaws(assessment), "assessment");
    const droppedMoves = movesForRuns.filter((move) => !pruned.moves.includes(move));
    for (const move of droppedMoves) neededByChallenge.set(move, scopeOfFlaws);
    return confirm(search, candidate);
  }

  // Step 4
  const movesForChallenge = pruned.moves.filter((move) => neededByChallenge.has(move));
  const scopeThatNeeded = (move: Move): FixTrialScope =>
    present(neededByChallenge.get(move), "the challenge has needed the change");
  const smallest = await prune(search, pruned, movesForChallenge, {
    scopesFor: (move) => [...cheapScopes, scopeThatNeeded(move), FULL_ASSESSMENT],
    refutingFlaws: unacceptedFlaws,
  });
  return smallest === pruned ? assessment : confirm(search, smallest);
}
