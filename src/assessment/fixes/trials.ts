/**
 * The trials of a search for fixes. A trial simulates one candidate within one scope, and returns its flaws. The search
 * does not know how that is done: its caller passes an {@link EvaluateFix}, such as that of scenario-trials.ts.
 */

import { present } from "../../base/assert.ts";
import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import { ChallengeStopped } from "../challenge/errors.ts";
import { type Flaw, isClearlySmaller } from "./flaws.ts";

/** What a trial simulates. A small scope is cheap, and can refute a candidate, but not confirm it. */
export interface FixTrialScope {
  /**
   * - `ownRuns`: the scenario's own runs. If they are those of all failures, ordinary operation is tested too.
   * - `otherSeeds`: the same runs with other seeds
   * - `assessment`: the own runs and their challenge, which tries other placements and the worse readings of doubts
   */
  readonly kind: "ownRuns" | "otherSeeds" | "assessment";
  /** The default is all failures. */
  readonly failures?: readonly string[] | undefined;
}

export const ALL_OWN_RUNS: FixTrialScope = { kind: "ownRuns" };
export const FULL_ASSESSMENT: FixTrialScope = { kind: "assessment" };

/** Returns the smallest scope of this kind in which all the flaws can show. */
export function scopeShowing(flaws: readonly Flaw[], kind: FixTrialScope["kind"]): FixTrialScope {
  const failures = flaws.flatMap(({ failure }) => failure ?? []);
  const needsAllFailures = failures.length < flaws.length;
  return needsAllFailures ? { kind } : { kind, failures: [...new Set(failures)].sort() };
}

/** What the search reads of a trial's result. A caller can add what it needs to describe the answer. */
export interface FixEvidence {
  /** The worst comes first. */
  readonly flaws: readonly Flaw[];
  /** Lasting outages and lost data under failures that no objective covers. They prevent no PASS, but a fix should add none. */
  readonly uncoveredHarms?: readonly Flaw[];
}

/** Returns undefined if it was interrupted. */
export type EvaluateFix<Evidence extends FixEvidence> = (
  candidate: ChangeSet,
  scope: FixTrialScope,
) => Promise<Evidence | undefined>;

export interface FixTrial<Evidence extends FixEvidence = FixEvidence> {
  readonly candidate: ChangeSet;
  readonly scope: FixTrialScope;
  readonly evidence: Evidence;
}

/** Selects the flaws of a trial that matter to one step of the search. */
export type FlawFilter = (trial: FixTrial) => Flaw[];

/**
 * Returns the flaws that are not in `sizesByKey`, or are clearly larger than there. Sizes are compared only in the own
 * runs, because other seeds and placements give other values without any change.
 */
export function newOrLargerFlaws(trial: FixTrial, sizesByKey: ReadonlyMap<string, number>): Flaw[] {
  const comparesSizes = trial.scope.kind === "ownRuns";
  return trial.evidence.flaws.filter((flaw) => {
    const knownSize = sizesByKey.get(flaw.key);
    return knownSize === undefined || (comparesSizes && isClearlySmaller(knownSize, flaw.size, flaw));
  });
}

/** Makes the trials of one search, and remembers them. Asking for a trial again costs nothing. */
export class TrialLog<Evidence extends FixEvidence> {
  readonly #evaluate: EvaluateFix<Evidence>;
  /** By scope and candidate, in the order in which they were made. */
  readonly #trials = new Map<string, FixTrial<Evidence>>();

  constructor(evaluate: EvaluateFix<Evidence>, earlier: readonly FixTrial<Evidence>[] = []) {
    this.#evaluate = evaluate;
    for (const trial of earlier) this.#trials.set(keyOfTrial(trial), trial);
  }

  get trials(): FixTrial<Evidence>[] {
    return [...this.#trials.values()];
  }

  trialsOf({ key }: ChangeSet): FixTrial<Evidence>[] {
    return this.trials.filter(({ candidate }) => candidate.key === key);
  }

  /**
   * Tries the candidate in one scope after the other, so the cheapest should come first. Returns the first trial in which
   * `refutingFlaws` selects any flaw, or else the last. Throws {@link ChallengeStopped} if it was interrupted.
   */
  async test(
    candidate: ChangeSet,
    scopes: readonly FixTrialScope[],
    refutingFlaws: FlawFilter,
  ): Promise<FixTrial<Evidence>> {
    let trial: FixTrial<Evidence> | undefined;
    for (const scope of scopes) {
      trial = await this.#trial(candidate, scope);
      if (refutingFlaws(trial).length > 0) break;
    }
    return present(trial, "a test has a scope");
  }

  async #trial(candidate: ChangeSet, scope: FixTrialScope): Promise<FixTrial<Evidence>> {
    const key = keyOfTrial({ candidate, scope });
    const earlier = this.#trials.get(key);
    // Different lists of changes can give the same files, and the search goes on with the list that it asked about.
    if (earlier !== undefined) return { ...earlier, candidate };
    const evidence = await this.#evaluate(candidate, scope);
    if (evidence === undefined) throw new ChallengeStopped();
    const trial = { candidate, scope, evidence };
    this.#trials.set(key, trial);
    return trial;
  }
}

function keyOfTrial({ candidate, scope }: Pick<FixTrial, "candidate" | "scope">): string {
  return JSON.stringify([scope.kind, scope.failures, candidate.key]);
}
