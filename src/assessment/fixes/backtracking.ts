/**
 * Finds changes that remove one flaw, the *target*, without unwanted side effects. It is a depth-first search.
 *
 * One change is often not enough, because it brings the next cause to light or has a side effect. After each change
 * (next-fix.ts chooses it), the failures that showed the flaw are simulated again:
 * - If the change had no effect, it is taken back, and the next one is tried. Only an amount, such as more nodes, may stay
 *   without an effect ({@link RAISES_WITHOUT_EFFECT_MAX}).
 * - If it had any effect, the search keeps it, and treats the flaw that now comes first in the same way. If that leads
 *   nowhere, the change is taken back after all.
 * - If no flaw is left, the candidate is simulated under all failures, which can show further side effects.
 *
 * For example, `web` has one replica and never recovers from the loss of its node. A second replica leaves the outage as long
 * as it was, but the diagnosis no longer blames the number of replicas. That is an effect, so the change is kept. Its side
 * effect, a Pending pod, is treated next. That diagnosis asks for a node, and with both changes no flaw is left.
 */

import { present } from "../../base/assert.ts";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.ts";
import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { FIXES } from "../../remedies/fixes/table.ts";
import type { FixName } from "../../remedies/list/remedy.ts";
import { type Flaw, isClearlySmaller } from "./flaws.ts";
import { FixChooser, isSameNeed } from "./next-fix.ts";
import type { FixSearchState } from "./search-state.ts";
import {
  ALL_OWN_RUNS,
  type FixEvidence,
  type FixTrial,
  type FixTrialScope,
  type FlawFilter,
  FULL_ASSESSMENT,
  scopeShowing,
} from "./trials.ts";

/**
 * An amount, such as a number of nodes, may be raised this often in a row without an effect. An outage that never ends has
 * no length, so it cannot show that the amount is nearly enough.
 */
const RAISES_WITHOUT_EFFECT_MAX = 2;

export interface BacktrackingGoal {
  readonly target: Flaw;
  /** The target while it is there, and the side effects that are not tolerated. The first is treated next. */
  readonly flawsToRemove: FlawFilter;
  /**
   * Flaws whose objects get the same fix if they need it, and whose failures are simulated again too. A search for a PASS
   * passes all that are not accepted, and a search for gains those of the target's failure.
   */
  readonly flawsToFixAlongside: FlawFilter;
  /** Which blocked operations get a further change. With `onlyRollouts`, it is to the rollout's limits, which costs nothing. */
  readonly unblocks: "onlyRollouts" | "anything";
  /** Set to allow work by hand. It is the candidate from which the search starts. */
  readonly needsWorkByHand?: ChangeSet | undefined;
}

/** A candidate that makes the target clearly smaller, and has shown no side effect. */
export interface PartialGain {
  readonly candidate: ChangeSet;
  readonly targetSize: number;
}

/**
 * - `onlySmallerTargetLeft`: the target is clearly smaller, and nothing else is left to remove
 * - `progress`: the treated flaw is gone, has another cause, or is smaller but not the only one
 * - `none`: it is about as large as before, or larger, and has the same cause
 */
type EffectOfChange = "onlySmallerTargetLeft" | "progress" | "none";

export class Backtracking<Evidence extends FixEvidence> {
  /** The best that was found, for the caller to fall back on if the target cannot be removed. */
  bestPartialGain: PartialGain | undefined;
  readonly #search: FixSearchState<Evidence>;
  readonly #goal: BacktrackingGoal;
  readonly #chooser: FixChooser;

  constructor(search: FixSearchState<Evidence>, goal: BacktrackingGoal) {
    this.#search = search;
    this.#goal = goal;
    this.#chooser = new FixChooser(search, goal.target, goal.needsWorkByHand);
  }

  /**
   * Adds changes to the trial's candidate until no flaw is left to remove. Returns a trial of the result under all
   * failures, or undefined if there is no such result. With `firstFix`, the first change must be one of that fix.
   */
  async solve(
    trial: FixTrial<Evidence>,
    firstFix?: FixName,
    raisesWithoutEffect = 0,
  ): Promise<FixTrial<Evidence> | undefined> {
    const { log, treatedFlaws } = this.#search;
    const { flawsToRemove, flawsToFixAlongside, unblocks } = this.#goal;
    const [flaw] = flawsToRemove(trial);
    if (flaw === undefined) {
      if (includesAllOwnRuns(trial.scope)) return trial;
      return this.solve(await log.test(trial.candidate, [ALL_OWN_RUNS], flawsToRemove));
    }

    let onlyFix = firstFix;
    if (flaw.blocked !== undefined && unblocks === "onlyRollouts") {
      if (flaw.blocked.kind !== "rollout") return undefined;
      onlyFix = "unblockRollout";
    }
    const related = flawsToFixAlongside(trial);
    treatedFlaws.push(flaw, ...related);
    const scopes = scopesToRetest([flaw, ...related], trial.scope);

    for await (const { need, candidate } of this.#chooser.candidatesFor(
      trial.candidate,
      flaw,
      related,
      onlyFix,
    )) {
      const next = await log.test(candidate, scopes, flawsToRemove);
      const effect = this.#effectOf(need, flaw, next);
      if (effect === "onlySmallerTargetLeft") this.#keepIfBestPartialGain(next);
      const mayRaiseAgain =
        FIXES[need.fix].units !== undefined && raisesWithoutEffect < RAISES_WITHOUT_EFFECT_MAX;
      if (effect === "none" && !mayRaiseAgain) continue;

      const solved = await this.solve(next, undefined, effect === "none" ? raisesWithoutEffect + 1 : 0);
      if (solved !== undefined) return solved;
      // The recursive call has already tried the other fixes with this change, so stop.
      if (effect === "onlySmallerTargetLeft") return undefined;
    }
    return undefined;
  }

  /** Says what the change for `need` has done to the flaw `before`. */
  #effectOf(need: DiagnosedNeed, before: Flaw, trial: FixTrial): EffectOfChange {
    const { target, flawsToRemove } = this.#goal;
    const remaining = flawsToRemove(trial);
    const after = remaining.find(({ key }) => key === before.key);
    if (after === undefined) return "progress";
    if (!isClearlySmaller(after.size, before.size, before))
      return stillNeeds(after, need) ? "none" : "progress";
    return remaining.every(({ key }) => key === target.key) ? "onlySmallerTargetLeft" : "progress";
  }

  #keepIfBestPartialGain(trial: FixTrial): void {
    const { target, flawsToRemove } = this.#goal;
    const { size } = present(flawsToRemove(trial)[0], "the target is left");
    if (isClearlySmaller(size, this.bestPartialGain?.targetSize ?? target.size, target))
      this.bestPartialGain = { candidate: trial.candidate, targetSize: size };
  }
}

function includesAllOwnRuns({ kind, failures }: FixTrialScope): boolean {
  return kind === "assessment" || (kind === "ownRuns" && failures === undefined);
}

/** Returns the scopes in which a change is tested, from the cheapest to one of the kind that has shown the flaws. */
function scopesToRetest(flaws: readonly Flaw[], shownIn: FixTrialScope): FixTrialScope[] {
  const theirOwnRuns = scopeShowing(flaws, "ownRuns");
  switch (shownIn.kind) {
    case "ownRuns":
      return [theirOwnRuns];
    case "otherSeeds":
      return [theirOwnRuns, scopeShowing(flaws, "otherSeeds")];
    case "assessment":
      // Fewer failures would save little: sampling takes much of the time, and a candidate that passes needs all of them.
      return [theirOwnRuns, ALL_OWN_RUNS, FULL_ASSESSMENT];
  }
}

/**
 * Whether the diagnosis still asks for the same fix, for the same cause. One cause can mask another, so a flaw that is as
 * large as before may nevertheless have lost the cause that was treated.
 */
function stillNeeds(flaw: Flaw, treated: DiagnosedNeed): boolean {
  const durationUs = ({ cause }: DiagnosedNeed): number => (cause ? cause.untilUs - cause.fromUs : 0);
  return flaw
    .needs()
    .some(
      (need) =>
        isSameNeed(need, treated) &&
        need.cause?.kind === treated.cause?.kind &&
        need.cause?.facts?.outage === treated.cause?.facts?.outage &&
        need.root?.kind === treated.root?.kind &&
        need.risk?.history === treated.risk?.history &&
        !isClearlyLower(durationUs(need), durationUs(treated)),
    );
}
