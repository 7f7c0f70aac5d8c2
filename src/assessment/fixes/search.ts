/**
 * Searches for changes to the user's files that give a PASS. `--try-fixes`, the search for designs and a plan's
 * second answer use it.
 *
 * The problem. A diagnosis names several remedies for each miss, and only a simulation shows which of them helps. One change
 * often needs another, as a second replica needs a node. A change can also make another failure worse, or block a drain.
 * There are too many combinations to try them all, and the patch should have no change that the user does not need.
 *
 * The approach. A *candidate* is the user's files with a list of changes. A *trial* simulates a candidate (trials.ts), and
 * returns its *flaws*: whatever stands between it and a PASS (flaws.ts). The search has four phases:
 * 1. Find the flaws of the current candidate, which starts as the unchanged files.
 * 2. Remove the worst flaw (removal.ts). This adds one change at a time, and takes back those that lead nowhere
 *    (backtracking.ts). **Which fix is tried next is decided in next-fix.ts.** Work by hand comes last. A flaw that nothing removes
 *    is *accepted*, and no longer counts. The phase repeats until no flaw counts.
 * 3. Confirm the candidate (confirmation.ts): try other seeds, drop every change that is not needed (pruning.ts), and assess
 *    the rest fully. If that shows a new flaw, return to phase 2. Otherwise the candidate is the answer.
 * 4. So far, no change was *unsafe*, which means that the manifests speak against it (remedies/safety.ts). If such a change
 *    might remove an accepted flaw, repeat the phases with unsafe changes allowed. That gives a second answer.
 *
 * For example, `web` has one replica on the only node, and must recover within 70 seconds from the loss of a node
 * (test/answers/run/fix-needs-a-node):
 *
 *   phase  candidate            trial                  result
 *   1      unchanged            all own runs           web never recovers
 *   2      2 replicas           the loss of the node   no better, but the cause is new: the replica is Pending
 *   2      2 replicas, 2 nodes  the loss of the node   web recovers in 51 seconds
 *   2      2 replicas, 2 nodes  all own runs           nothing else is worse, and no operation is blocked
 *   3      2 nodes              the loss of the node   web misses the objective, so the replica is needed
 *   3      2 replicas, 2 nodes  full assessment        PASS
 *
 * The second trial has shown that the node is needed too. No other seed is tried, because each failure has three runs already.
 *
 * If a scenario has neither a threatened objective nor a fixable harm that prevents a PASS, the goal is a list of changes that
 * shorten its outages instead (gains.ts). recommendation.ts chooses the goal, and decides which answers are recommended.
 */

import { assert } from "../../base/assert.ts";
import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import { unlessStopped } from "../challenge/errors.ts";
import { confirm } from "./confirmation.ts";
import type { Flaw } from "./flaws.ts";
import { gainsOf } from "./gains.ts";
import { removeOrAccept } from "./removal.ts";
import { FixSearchState, type UntriedFix } from "./search-state.ts";
import {
  ALL_OWN_RUNS,
  type EvaluateFix,
  type FixEvidence,
  type FixTrial,
  FULL_ASSESSMENT,
} from "./trials.ts";

/**
 * The budget of a search. Each new candidate that adds a change uses one unit (next-fix.ts), and so does each removed flaw
 * (removal.ts). A candidate that drops a change uses none.
 */
export const CANDIDATES_MAX = 60;

/** Phase 4 may try at least this many candidates, however many the earlier phases have used. */
const UNSAFE_CANDIDATES_MIN = 10;

/** `pass` asks for one candidate without flaws, and `gain` for one candidate for each fix that makes a flaw smaller. */
export type FixGoal = "pass" | "gain";

export interface FixSearchResult<Evidence extends FixEvidence> {
  /** The answers, each with its last trial. The goal `pass` has at most one. The unchanged files are never listed. */
  readonly chosen: readonly FixTrial<Evidence>[];
  /** The answer of phase 4, if it has an unsafe change, or work by hand that `--unsafe-fixes` has put off until then. */
  readonly unsafe?: FixTrial<Evidence> | undefined;
  /** Every trial, in the order in which they were made. */
  readonly trials: readonly FixTrial<Evidence>[];
  readonly untried: readonly UntriedFix[];
  readonly stoppedBy: "limit" | "interrupt" | null;
}

/** If it is interrupted, it returns what it has found until then. */
export async function searchFixes<Evidence extends FixEvidence>(
  original: ChangeSet,
  evaluate: EvaluateFix<Evidence>,
  goal: FixGoal,
  candidatesMax = CANDIDATES_MAX,
): Promise<FixSearchResult<Evidence>> {
  const search = new FixSearchState(evaluate, candidatesMax);
  const chosen: FixTrial<Evidence>[] = [];
  let unsafe: FixTrial<Evidence> | undefined;

  const hasEnded = await unlessStopped(async () => {
    if (goal === "pass") {
      const safe = await removeAllFlaws(search, original);
      chosen.push(safe);
      unsafe = await continueWithUnsafeChanges(search, safe.candidate, candidatesMax);
    } else {
      for await (const gain of gainsOf(search, original)) chosen.push(gain);
    }
    return true;
  });

  const { trials } = search.log;
  const best = (unsafe ?? chosen.at(-1))?.candidate ?? original;
  const hasHitLimit = search.candidatesLeft === 0 && flawsOf(best, trials).length > 0;
  return {
    chosen: chosen.filter(({ candidate }) => candidate.moves.length > 0),
    unsafe,
    trials,
    untried: search.untried,
    stoppedBy: !hasEnded ? "interrupt" : hasHitLimit ? "limit" : null,
  };
}

/** Phases 1 to 3. Returns the full assessment of a candidate that has only accepted flaws, or none. */
async function removeAllFlaws<Evidence extends FixEvidence>(
  search: FixSearchState<Evidence>,
  start: ChangeSet,
): Promise<FixTrial<Evidence>> {
  const { log, unacceptedFlaws } = search;
  let trial = await log.test(start, [ALL_OWN_RUNS, FULL_ASSESSMENT], unacceptedFlaws);
  for (;;) {
    const [worst] = unacceptedFlaws(trial);
    if (worst === undefined) {
      trial = await confirm(search, trial.candidate);
      if (unacceptedFlaws(trial).length === 0) return trial;
    } else {
      assert(worst.blocked === undefined, "phase 2 keeps no change that blocks an operation");
      trial = await removeOrAccept(search, trial, worst);
    }
  }
}

/** Phase 4. Returns undefined if no unsafe change was left out, or if the result has nothing that needed this phase. */
async function continueWithUnsafeChanges<Evidence extends FixEvidence>(
  search: FixSearchState<Evidence>,
  safe: ChangeSet,
  candidatesMax: number,
): Promise<FixTrial<Evidence> | undefined> {
  const keysToRetry = [...search.keysWithUnsafeFix].filter((key) => search.acceptedSizes.has(key));
  if (keysToRetry.length === 0) return undefined;
  for (const key of keysToRetry) search.acceptedSizes.delete(key);
  search.allowsUnsafe = true;
  search.candidatesLeft = Math.max(search.candidatesLeft, Math.min(candidatesMax, UNSAFE_CANDIDATES_MIN));
  const trial = await removeAllFlaws(search, safe);
  const hasWaited = safe.files.opened.options.unsafeFixes === true && trial.candidate.hasWorkByHand(safe);
  return trial.candidate.isPatchable() && !hasWaited ? undefined : trial;
}

/** Returns the flaws that any of the `trials` has shown for the candidate, each with its latest size. */
export function flawsOf({ key }: ChangeSet, trials: readonly FixTrial[]): Flaw[] {
  const flaws = trials.flatMap(({ candidate, evidence }) => (candidate.key === key ? evidence.flaws : []));
  return [...new Map(flaws.map((flaw) => [flaw.key, flaw])).values()];
}
