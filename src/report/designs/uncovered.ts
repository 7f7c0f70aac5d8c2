/**
 * Describes the harm that the chosen design suffers without missing an objective.
 *
 * The search finds the cheapest design that meets the objectives, so it saves on whatever they leave out. The user should
 * learn that before building it. One sentence names the failure with the most such harm: lasting outages count first, and
 * then lost writes. For example, with an RTO but no RPO, it names the writes that a database loses.
 */

import { isOutage } from "../../assessment/judgement/harms.ts";
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import { boundedBy } from "../../base/objective-subjects.ts";
import { nameText } from "../../base/words.ts";
import { type Goal, isAmong } from "../../capacity/designs/goal.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import type { DesignTrial } from "../../capacity/designs/trial.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { hasLostData } from "../../outages/data-losses.ts";
import { outagesText } from "../phrases/harms.ts";

/** Returns one sentence, or none if the objectives cover every harm. */
export function uncoveredTexts({ trials }: RatedDesign, { goal }: Pick<DesignPlan, "goal">): string[] {
  const harms = trials.map((trial) => {
    const outages = (trial.judged.harms ?? [])
      .filter(isOutage)
      .filter(({ of }) => !trial.caches.includes(of));
    // A lost quorum matters through the Services and the data that it takes with it.
    const effects = outages.filter(({ kind }) => kind !== "quorum");
    const outageClauses = outages.length > 0 ? [outagesText(effects.length > 0 ? effects : outages)] : [];
    const lesserClauses = lostWriteClauses(trial, goal);
    return {
      failure: trial.failure.name,
      clauses: [...outageClauses, ...lesserClauses],
      weight: outages.length * trials.length + lesserClauses.length,
    };
  });
  const [worst] = harms.sort((a, b) => b.weight - a.weight);
  if (worst === undefined || worst.weight === 0) return [];
  return [
    `Under ${worst.failure}, ${worst.clauses.join(", and ")}; no objective covers that, so add one if it matters.`,
  ];
}

function lostWriteClauses({ outcome, failure }: DesignTrial, goal: Goal): string[] {
  return (outcome?.stores ?? [])
    .filter(
      (loss) => hasLostData(loss) && !loss.rpo?.censored && !hasDataObjective(loss.store, failure, goal),
    )
    .map(({ store, rpo }) => `${nameText(store)} loses ${amountText(rpo?.value ?? 0, "s")} of writes`);
}

function hasDataObjective(store: string, failure: ClassifiedFailure, { objectives }: Goal): boolean {
  return objectives.some(
    (objective) =>
      DATA_METRICS.includes(objective.metric) &&
      boundedBy(objective)(store) &&
      isAmong(objective.under, failure),
  );
}
