/**
 * Lists the changes that would shorten a scenario's outages or reduce its loss of data. The search for fixes (search.ts) does
 * this if the scenario requires nothing, or if it meets its objectives and has no harm that prevents a PASS. That is decided
 * by `goalFor` in recommendation.ts.
 *
 * Without a bound, no outage is short enough, so there is no single answer. Every outage and every loss is a flaw, and each
 * fix that a diagnosis names is tried once, on the unchanged files. Further changes are added until the flaw is clearly
 * smaller (backtracking.ts), and those that the gain does not need are dropped (pruning.ts). Other flaws may grow, because
 * the report shows the harms of each candidate beside its gains.
 *
 * For example, `api` is down for 360 seconds, and its diagnosis names a spread and a second replica. The spread has no
 * effect, and is not listed. The replica shortens the outage to 50 seconds, and is.
 */

import { isClearlyLower } from "../../experiments/statistics/clearly-better.ts";
import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import type { FixName } from "../../remedies/list/remedy.ts";
import { Backtracking } from "./backtracking.ts";
import { type Flaw, INVALID_CANDIDATE } from "./flaws.ts";
import { rankedNeeds } from "./next-fix.ts";
import { prune } from "./pruning.ts";
import type { FixSearchState } from "./search-state.ts";
import {
  ALL_OWN_RUNS,
  type FixEvidence,
  type FixTrial,
  type FlawFilter,
  FULL_ASSESSMENT,
  scopeShowing,
} from "./trials.ts";

/** Yields the full assessment of each candidate that has shown a gain in the own runs. */
export async function* gainsOf<Evidence extends FixEvidence>(
  search: FixSearchState<Evidence>,
  original: ChangeSet,
): AsyncGenerator<FixTrial<Evidence>> {
  // No patch is written from this list.
  search.allowsUnsafe = true;
  const start = await search.log.test(original, [ALL_OWN_RUNS], search.unacceptedFlaws);
  const triedFixes = new Set<FixName>();
  const listedKeys = new Set<string>();
  for (const target of start.evidence.flaws) {
    for (const { fix } of rankedNeeds(target)) {
      if (triedFixes.has(fix)) continue;
      triedFixes.add(fix);
      const candidate = await gainWith(search, start, target, fix);
      if (candidate === undefined || listedKeys.has(candidate.key)) continue;
      listedKeys.add(candidate.key);
      // A change can seem to help only because its own runs had lucky placements.
      yield await search.log.test(candidate, [FULL_ASSESSMENT], flawsAgainstGain(target));
    }
  }
}

/** Starts with a change of `fix`, and returns the pruned candidate that makes the target clearly smaller, if there is one. */
async function gainWith<Evidence extends FixEvidence>(
  search: FixSearchState<Evidence>,
  start: FixTrial<Evidence>,
  target: Flaw,
  fix: FixName,
): Promise<ChangeSet | undefined> {
  const flawsToRemove = flawsAgainstGain(target);
  const solve = (needsWorkByHand?: ChangeSet) =>
    new Backtracking(search, {
      target,
      flawsToRemove,
      flawsToFixAlongside: ({ evidence }) =>
        evidence.flaws.filter(({ failure }) => failure === target.failure),
      unblocks: "anything",
      needsWorkByHand,
    }).solve(start, fix);
  let gain = await solve();
  if (gain === undefined && search.keysWithWorkByHand.has(target.key)) gain = await solve(start.candidate);
  if (gain === undefined) return undefined;

  // A change is needed if even a part of the gain is lost without it. A target that is gone has the size 0.
  const reachedSize = gain.evidence.flaws.find(({ key }) => key === target.key)?.size ?? 0;
  const hasGrownAgain = ({ key, size }: Flaw): boolean =>
    key === target.key && isClearlyLower(reachedSize, size);
  return prune(search, gain.candidate, gain.candidate.moves, {
    scopesFor: () => [scopeShowing([target], "ownRuns"), ALL_OWN_RUNS],
    refutingFlaws: (trial) => [...flawsToRemove(trial), ...trial.evidence.flaws.filter(hasGrownAgain)],
  });
}

/** A candidate is no gain if the target is not clearly smaller, if it blocks an operation, or if it cannot be simulated. */
function flawsAgainstGain(target: Flaw): FlawFilter {
  return ({ evidence }) =>
    evidence.flaws.filter(({ key, size, blocked }) => {
      if (key === target.key) return !isClearlyLower(size, target.size);
      return blocked !== undefined || key === INVALID_CANDIDATE.key;
    });
}
