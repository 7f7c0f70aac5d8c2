/**
 * The trials of a search for fixes. Its steps are generators that yield the trial that they need next, so that `choose` runs
 * each trial once, and an interruption leaves the result so far.
 */

import { present } from "../../base/assert.js";
import type { BlockedOperation } from "../../base/operations.js";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.js";
import type { ChangeSet } from "../../remedies/fixes/change-set.js";
import type { Wanted } from "../../remedies/fixes/fix.js";
import { choose } from "../choice/choose.js";
import type { Reason } from "../judgement/reasons.js";

/** One thing that stands between a candidate and a PASS, or one harm. */
export interface FixProblem {
  /** It is the same in every candidate. */
  readonly key: string;
  /** The name under which the failure is compared. It is absent if all runs decide together. */
  readonly failure?: string | undefined;
  /** Lower is better, and it is not negative. */
  readonly size: number;
  /** Set if nothing is missed or at risk. Such a problem is not worth a harm under an uncovered failure. */
  readonly isMinor?: boolean;
  /** Set if it stands between the candidate and a PASS. */
  readonly reason?: Reason;
  /** Set if the candidate's changes block an ordinary operation. No gain makes up for that. */
  readonly blocked?: BlockedOperation;
  /** It takes a diagnosis, which most problems never need. */
  readonly needs: () => readonly Wanted[];
}

/** The only problem of a candidate that cannot be simulated. */
export const INVALID: FixProblem = { key: "invalid", size: 1, needs: () => [] };

export interface FixTrialScope {
  /** `runs` are the scenario's own, `seeds` the same with other seeds, and `challenge` is the assessment. */
  readonly depth: "runs" | "seeds" | "challenge";
  /** Without it, all failures. */
  readonly failures?: readonly string[] | undefined;
}

export const OWN_RUNS: FixTrialScope = { depth: "runs" };
export const EVERYTHING: FixTrialScope = { depth: "challenge" };

export interface FixEvidence {
  /** The worst comes first. */
  readonly problems: readonly FixProblem[];
  /** The lasting outages and lost data under failures that nothing covers. They prevent no PASS, but a fix should add none. */
  readonly uncovered?: readonly FixProblem[];
}

/** Returns undefined if it was interrupted. */
export type EvaluateFix<Found extends FixEvidence> = (
  candidate: ChangeSet,
  scope: FixTrialScope,
) => Promise<Found | undefined>;

export interface FixTrial<Found extends FixEvidence = FixEvidence> {
  readonly candidate: ChangeSet;
  readonly scope: FixTrialScope;
  readonly found: Found;
}

export type Steps<Found, Result> = Generator<Omit<FixTrial, "found">, Result, Found | undefined>;

/** Selects the problems of a trial that count against its candidate. */
export type OpenIn = (trial: FixTrial) => FixProblem[];

export class TrialLog<Found extends FixEvidence> {
  readonly trials: FixTrial<Found>[] = [];

  /** Returns false if it was interrupted. */
  async run(steps: Steps<Found, void>, evaluate: EvaluateFix<Found>): Promise<boolean> {
    const keyOf = ({ candidate, scope }: Omit<FixTrial, "found">): string =>
      JSON.stringify([scope.depth, scope.failures, candidate.key]);
    let step = steps.next();
    await choose<string, Found>(
      (assessed) => {
        while (!step.done && assessed.has(keyOf(step.value)))
          step = steps.next(assessed.get(keyOf(step.value)));
        return step.done ? [] : [keyOf(step.value)];
      },
      async () => (step.done ? undefined : evaluate(step.value.candidate, step.value.scope)),
    );
    return step.done === true;
  }

  /** Goes through the scopes until one shows an open problem, and returns the last trial. */
  *tried(
    candidate: ChangeSet,
    scopes: readonly FixTrialScope[],
    openIn: OpenIn,
  ): Steps<Found, FixTrial<Found>> {
    let trial: FixTrial<Found> | undefined;
    for (const scope of scopes) {
      const found = present(yield { candidate, scope }, "a trial has a result");
      trial = { candidate, scope, found };
      if (!this.trials.some((one) => one.found === found)) this.trials.push(trial);
      if (openIn(trial).length > 0) break;
    }
    return present(trial, "there is a scope");
  }

  of({ key }: ChangeSet): FixTrial<Found>[] {
    return this.trials.filter(({ candidate }) => candidate.key === key);
  }
}

/** Returns the problems that are not among the `known` sizes, or clearly larger. Only the scenario's own runs are comparable. */
export function worseThan(known: ReadonlyMap<string, number>, { scope, found }: FixTrial): FixProblem[] {
  return found.problems.filter(({ key, size }) => {
    const before = known.get(key);
    return before === undefined || (scope.depth === "runs" && isClearlyLower(before, size));
  });
}

export function scopeOf(depth: FixTrialScope["depth"], problems: readonly FixProblem[]): FixTrialScope {
  const failures = problems.flatMap(({ failure }) => failure ?? []);
  return failures.length < problems.length ? { depth } : { depth, failures: [...new Set(failures)].sort() };
}
