/**
 * Turns the trials that missed an objective into risks, one for each subject that was blamed.
 *
 * A user must be able to repeat a risk. A trial has a compiled failure, whereas its witness is a scenario file, and can have
 * another horizon and fewer objectives. A risk is therefore reported only after its witness has been simulated, and has missed too.
 *
 * For example, `web` has missed its RTO with both pods in centre a, and again with both in centre b. The witness of the first
 * trial misses too, and becomes `risks/web-in-a.yaml`. The one risk of `web` lists the misses under both failures.
 */

import { present } from "../../base/assert.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import { domainCount } from "../../remedies/fixes/spread.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import { isEvenShare, type PlaceExposure } from "./exposures.ts";
import { riskNeeds } from "./risk-needs.ts";
import type { Risk, RiskPlacement, SubjectMiss } from "./risks.ts";
import type { PlacementTrial, SuspectPlacement } from "./search.ts";
import type { FailureTrials } from "./trials.ts";
import { witnessFields, witnessFile } from "./witness.ts";

export interface RiskEvidence {
  readonly risk: Risk;
  /** The trials whose misses were blamed on the risk's subject. */
  readonly blamedTrials: readonly PlacementTrial[];
}

interface BlamedTrial {
  readonly trial: PlacementTrial;
  readonly culprit: PlaceExposure;
}

interface WitnessedTrial extends BlamedTrial {
  readonly fields: ScenarioFields;
}

/** `takenFiles` has the names of the witnesses so far, and gains those of the new ones. The risks have no fix yet. */
export async function witnessedRisks(
  files: OpenedScenario,
  simulated: readonly PlacementTrial[],
  trials: FailureTrials,
  takenFiles: Set<string>,
): Promise<RiskEvidence[]> {
  const blames = simulated.flatMap((trial) => trial.culprits.map((culprit) => ({ trial, culprit })));
  const bySubject = Map.groupBy(blames, ({ culprit }) => culprit.of);
  const subjects = await concurrently(bySubject.values(), trials.pool, async (blamesOfSubject) => ({
    blamedTrials: blamesOfSubject.map(({ trial }) => trial),
    witnessed: await firstWitnessed(files, blamesOfSubject, trials),
  }));
  // The files are named afterwards, so that their numbers do not depend on which witness ends first.
  return subjects.flatMap(({ witnessed, blamedTrials }) =>
    witnessed ? { risk: riskOf(witnessed, blamedTrials, trials, takenFiles), blamedTrials } : [],
  );
}

async function firstWitnessed(
  files: OpenedScenario,
  blames: readonly BlamedTrial[],
  trials: FailureTrials,
): Promise<WitnessedTrial | undefined> {
  for (const { trial, culprit } of blames) {
    const fields = witnessFields(files, trial, trials, trial.misses);
    if (await trials.fails(files, fields, trial)) return { trial, culprit, fields };
  }
  return undefined;
}

function riskOf(
  { trial, culprit, fields }: WitnessedTrial,
  blamedTrials: readonly PlacementTrial[],
  { original: { compiled } }: FailureTrials,
  takenFiles: Set<string>,
): Risk {
  const { of } = culprit;
  const { onlyFailure } = compiled.model;
  return {
    policy: present(compiled.policies[0], "a version has a policy").name,
    ...exposedPlacement(culprit, trial),
    ...(blamedTrials.every((blamed) => isEvenlySpread(of, blamed)) && { isEvenlySpread: true }),
    misses: distinctMisses([trial, ...blamedTrials]),
    witness: {
      file: witnessFile(of, trial.place, takenFiles),
      fields,
      ...(onlyFailure && !fields.failures && { failure: onlyFailure.name }),
    },
    needs: riskNeeds(of, blamedTrials),
    fix: null,
  };
}

function isEvenlySpread(of: string, { culprits, results, family }: PlacementTrial): boolean {
  const domains = domainCount(results, family.topologyKey);
  return culprits.every((culprit) => culprit.of !== of || isEvenShare(culprit, domains));
}

export function exposedPlacement(
  { of, kind, count, size, dependent }: PlaceExposure,
  { placement: { history, repair }, place }: SuspectPlacement,
): RiskPlacement {
  return { of, history, kind, count, size, place, dependent, ...(repair && { repaired: repair.place }) };
}

/**
 * Failures at different times can each find a risk of the same subject. The merged risk keeps the witness and the fix of the
 * first, preferring a new cluster to a history. It has no fix if one of its parts has none.
 */
export function mergedRisks(risks: readonly Risk[]): Risk[] {
  return Array.from(Map.groupBy(risks, ({ of }) => of).values(), (risksOfSubject) => {
    const parts = risksOfSubject.toSorted(
      (a, b) => Number(b.history === "new") - Number(a.history === "new"),
    );
    const { isEvenlySpread: _ofFirst, ...first } = present(parts[0], "a group has a risk");
    return {
      ...first,
      ...(parts.every((part) => part.isEvenlySpread) && { isEvenlySpread: true }),
      misses: distinctMisses(parts.map(({ misses, history }) => ({ misses, placement: { history } }))),
      needs: parts.flatMap(({ needs }) => needs),
      fix: parts.every(({ fix }) => fix !== null) ? first.fix : null,
    };
  });
}

/**
 * The first trial must be that of the witness, and those of new clusters must precede the rest. If the witness is a new
 * cluster, a miss that only a history has produced is marked, so that it cannot fail the scenario.
 */
export function distinctMisses(
  trials: readonly { misses: readonly SubjectMiss[]; placement: Pick<Risk, "history"> }[],
): SubjectMiss[] {
  const isWitnessNew = trials[0]?.placement.history === "new";
  const distinct = new Map<string, SubjectMiss>();
  for (const { misses, placement } of trials) {
    const needsHistory = isWitnessNew && placement.history !== "new";
    for (const miss of misses) {
      const key = JSON.stringify(miss);
      if (!distinct.has(key)) distinct.set(key, needsHistory ? { ...miss, needsHistory } : miss);
    }
  }
  return [...distinct.values()];
}
