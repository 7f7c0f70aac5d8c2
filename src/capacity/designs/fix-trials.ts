/** Tries a design with fixes, for the search for them. It repeats only the worst trials, and confirms the result like an answer. */

import { type Flaw, INVALID_CANDIDATE, worstOfEach } from "../../assessment/fixes/flaws.ts";
import type { EvaluateFix, FixEvidence } from "../../assessment/fixes/trials.ts";
import { secondsUntilCapacity } from "../../assessment/judgement/required-recovery.ts";
import { SECOND } from "../../base/units/time.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { type Bounds, missesIn } from "./misses.ts";
import type { DesignSearch, RatedDesign } from "./search.ts";
import type { DesignTrial } from "./trial.ts";
import type { Retrial } from "./trial-runner.ts";

export interface DesignEvidence extends FixEvidence {
  readonly assessment?: RatedDesign | undefined;
}

export interface Aims {
  /** What the search tries to meet. */
  readonly bounds: Bounds;
  /** A confirmation ends at the first miss of these. */
  readonly required: Bounds;
  /** Whether a candidate is worth its confirmation. */
  isGain(after: readonly DesignTrial[], before: readonly DesignTrial[]): boolean;
}

interface Known {
  /** By the trial that was repeated. */
  readonly repeats: Map<DesignTrial, { readonly trials: DesignTrial[]; readonly flaws: Flaw[] }>;
  assessment?: RatedDesign;
}

export function designTrials(
  base: RatedDesign,
  aims: Aims,
  search: DesignSearch,
): EvaluateFix<DesignEvidence> {
  const first = worstTrials(base.trials, aims.bounds);
  const watched = [...first];
  const known = new Map<string, Known>();
  const evaluate: EvaluateFix<DesignEvidence> = async ({ key, moves }, { kind, failures }) => {
    const ofCandidate: Known = known.getOrInsertComputed(key, () => ({ repeats: new Map() }));
    const design = { ...base.design, fixes: moves };
    const repeated = async (trials: readonly DesignTrial[]) => {
      const lacking = trials.filter((trial) => !ofCandidate.repeats.has(trial));
      for (const [old, retrials] of await search.retried(design, base, lacking)) {
        const flaws = retrials.flatMap((retrial) => flawsIn(retrial, placeOf(old), aims.bounds));
        ofCandidate.repeats.set(old, { trials: retrials.map(({ trial }) => trial), flaws });
      }
      return trials.flatMap((trial) => ofCandidate.repeats.get(trial) ?? []);
    };
    if (kind === "assessment" && moves.length > 0 && ofCandidate.assessment === undefined) {
      const after = (await repeated(first)).flatMap(({ trials }) => trials);
      if (aims.isGain(after, first))
        ofCandidate.assessment = await search.confirmed(design, base, aims.required);
      // Under another failure or seed, a further fix can be needed, and one that was chosen can do harm.
      watched.push(...worstTrials(ofCandidate.assessment?.trials ?? [], search.goal.objectives));
    }
    const repeats = await repeated(watched.filter((trial) => failures?.includes(placeOf(trial)) ?? true));
    return { flaws: worstOfEach(repeats.flatMap(({ flaws }) => flaws)), assessment: ofCandidate.assessment };
  };
  return (candidate, scope) =>
    evaluate(candidate, scope).catch((error) => {
      if (error instanceof BadInput) return { flaws: [INVALID_CANDIDATE] };
      throw error;
    });
}

/** Each centre or site is a place, and so is each other class of failures. */
function placeOf({ failure, lostCentres }: DesignTrial): string {
  return [failure.classes, lostCentres].join();
}

function worstTrials(trials: readonly DesignTrial[], bounds: Bounds): DesignTrial[] {
  const all = trials.flatMap((trial) => shortfallsIn(trial, placeOf(trial), bounds));
  return [...new Set(worstOfEach(all).map(({ trial }) => trial))];
}

/** The size of a miss is its distance from the bound, so that a small gain counts where little is lacking. */
function shortfallsIn(trial: DesignTrial, failure: string, bounds: Bounds) {
  return missesIn(trial, bounds).map((miss) => {
    const { objective = -1, of, value = 1 } = miss.kind === "objective" ? miss : {};
    const { metric = miss.kind, atMost, atLeast } = bounds[objective] ?? {};
    const size = value === null ? Infinity : Math.abs(value - (atMost ?? atLeast ?? 0));
    return { key: [objective, metric, failure].join(), failure, size, metric, of, atMost, trial };
  });
}

function flawsIn({ trial, needs }: Retrial, failure: string, bounds: Bounds): Flaw[] {
  return shortfallsIn(trial, failure, bounds).map(({ metric, of, atMost = 0, trial: _, ...flaw }) => {
    const waits = metric === "rto" && secondsUntilCapacity(trial.judged, trial.recovery) > 0;
    const all = needs({ kind: DATA_METRICS.includes(metric) ? "data" : "requests", of }, waits).filter(
      (need) => !(metric === "rto" && isInVain(need, atMost, flaw.size)),
    );
    return { ...flaw, needs: () => all };
  });
}

/** Nothing waits for an entry point, so its timers gain at most the time for which it fails requests beyond the bound. */
function isInVain(
  { fix, cause, run: { causes } }: DiagnosedNeed,
  boundSeconds: number,
  lacking: number,
): boolean {
  if ((fix !== "shorterTtl" && fix !== "fasterChecks") || cause === undefined || cause.ongoing) return false;
  const boundUs = Math.min(...causes.map(({ fromUs }) => fromUs)) + boundSeconds * SECOND;
  return !isClearlyLower(lacking - (cause.untilUs - Math.max(cause.fromUs, boundUs)) / SECOND, lacking);
}
