/**
 * Judges the runs of a plan's nodes under one loss.
 *
 * A plan cannot simply ask whether the runs pass. Some harms have nothing to do with the number of nodes, and a plan that
 * had to avoid them would never end. This module therefore separates a lack of pods, which always rejects the nodes, from
 * the harms that today's cluster may have too (excuses.ts).
 *
 * For example, the loss of a centre leaves two pods of `web` Pending, and takes the only pod of `db` with its zonal volume.
 * The Pending pods set `lacksPods`. The outage of `db` is an excusable harm.
 */

import { assert } from "../../base/assert.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import type { Verdict } from "../../experiments/runner/objectives.ts";
import type { LastingOutage } from "../../outages/survivals.ts";
import { type RequiredRecovery, trialFactsOf } from "../../outages/trial-facts.ts";
import { type Objective, objectiveKey } from "../../scenario/objectives.ts";
import type { Assessment } from "../assessment.ts";
import { isOutage, type JudgedHarm } from "../judgement/harms.ts";
import { type Judgement, judge, type PolicyOutcome } from "../judgement/judge.ts";
import { unmodelledReasons } from "../judgement/judge-scenario.ts";
import { outcomesOf } from "../judgement/outcomes.ts";
import { failsRequirement } from "../judgement/required-recovery.ts";
import { requirementsOf } from "../judgement/requirements.ts";
import { fails } from "../label.ts";

/** An objective that a plan may miss, because today's nodes miss it, and twice the planned nodes too. */
export interface SetAside {
  readonly objective: Objective;
  /** The subjects, such as workloads, that miss it. */
  readonly missedBy: readonly string[];
  /** The other subjects that its wildcard matches. They still have to meet it. */
  readonly metBy: readonly string[];
}

/** A harm that today's nodes may have too. `key` identifies it in the runs of other nodes. */
export type ExcusableHarm = { readonly key: string; readonly replication: number } & (
  | LastingOutage
  | ({ readonly kind: "objective"; readonly detail: string } & SetAside)
);

export interface JudgedLoss {
  /** Whether pods stay Pending, get no replacement, or carry too little of the load. Nothing excuses that. */
  readonly lacksPods: boolean;
  /** The missed objectives, and then the outages that last until the repair. */
  readonly harms: readonly ExcusableHarm[];
  /** Every harm that the plan's requirements forbid, including those behind `lacksPods`. */
  readonly unmet: readonly JudgedHarm[];
  readonly outcomes: readonly PolicyOutcome[];
  readonly recovery: RequiredRecovery | undefined;
}

const LACK_OF_PODS: readonly JudgedHarm["kind"][] = [
  "pending",
  "unreplaced",
  "leaderless",
  "capacity",
  "growth",
];

/** The scenario has the plan's requirements, and at most one failure. */
export function judgeLoss({
  scenario: { compiled },
  ownRuns,
  policy,
  verdicts: measured,
}: Pick<Assessment, "scenario" | "ownRuns" | "policy" | "verdicts">): JudgedLoss {
  const facts = trialFactsOf(compiled);
  const verdicts = measured.map(metIfUnaffected);
  const requirements = requirementsOf(
    verdicts.map(({ objective }) => objective),
    facts,
  );
  // An outcome keeps the objectives that its loss did not test, so that reasons.ts can tell which no loss has tested.
  const untested = verdicts.filter((verdict) => verdict.untested);
  const outcomes = outcomesOf({ ...facts, runs: ownRuns.replications, verdicts }, policy).map((outcome) => ({
    ...outcome,
    verdicts: [...outcome.verdicts, ...untested],
    reasons: [...(outcome.reasons ?? []), ...unmodelledReasons(compiled.unmodelled)],
  }));
  assert(outcomes.length > 0, "the runs of the plan's policy have an outcome");
  const unmet = outcomes.flatMap((outcome) => unmetHarms(judge(outcome, requirements)));
  const outages = unmet
    .filter(isOutage)
    .map(({ kind, of, replication = 0 }) => ({ kind, of, key: `${kind} ${of}`, replication }));
  return {
    lacksPods: unmet.some(({ kind }) => LACK_OF_PODS.includes(kind)),
    harms: [...missedObjectivesIn(measured), ...outages],
    unmet,
    outcomes,
    recovery: facts.recovery,
  };
}

/** Returns the harms for which a judgement fails `spec.requirements`. */
export function unmetHarms({ reasons }: Judgement): JudgedHarm[] {
  return reasons.filter(failsRequirement).map(({ harm }) => harm);
}

/** A loss that does not affect the subject of an objective such as a recovery time gives it no value. Another loss may. */
function metIfUnaffected(verdict: Verdict): Verdict {
  const isUnaffected =
    verdict.runs === 0 && METRICS.Scenario.find(verdict.objective.metric)?.onlyAfterFailure === true;
  return isUnaffected ? { ...verdict, met: true } : verdict;
}

/** Returns a harm for each subject that misses an objective, because one subject's excuse does not cover another. */
function missedObjectivesIn(verdicts: readonly Verdict[]): ExcusableHarm[] {
  const isMissed = (verdict: Verdict): boolean =>
    fails(judge({ verdicts: [metIfUnaffected(verdict)] }, { objectives: [verdict.objective] }));
  const byObjective = Map.groupBy(verdicts, ({ objective }) => objectiveKey(objective));
  return [...byObjective].flatMap(([key, ofObjective]) => {
    const metBy = ofObjective.flatMap(({ met, of, objective }) => (met && of !== objective.of ? of : []));
    return ofObjective.filter(isMissed).map(
      ({ objective, of, detail }): ExcusableHarm => ({
        kind: "objective",
        key: `${key} ${of}`,
        replication: 0,
        detail,
        objective,
        missedBy: [of],
        metBy,
      }),
    );
  });
}
