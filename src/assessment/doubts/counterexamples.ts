/**
 * Looks for a run that misses something under a worse reading, although the scenario as written meets it.
 *
 * The reading's own runs come first, because they have been simulated already. They can be lucky, however, so the reading
 * then gets the same search for placements as any scenario.
 *
 * For example, a reading adds a call to `rates`, whose two pods are in different centres in every own run. Nothing is missed
 * there. The search then finds a placement with both pods in one centre, and the run on it is the counterexample.
 */

import { isDeepEqual } from "../../base/units/plain-data.ts";
import { measuredMiss, missesIn } from "../challenge/misses.ts";
import type { MeasuredMiss, Risk, SubjectMiss } from "../challenge/risks.ts";
import type { VersionResults } from "../version-results.ts";
import { isNamedBy, type WrittenBaseline } from "./as-written.ts";
import type { ScenarioReading } from "./scenario-reading.ts";
import type { Doubt } from "./table.ts";

/** The results of a reading's own runs under one failure, beside what the scenario as written has shown under it. */
export interface ReadingUnderFailure {
  readonly baseline: WrittenBaseline;
  readonly results: readonly VersionResults[];
}

/** Says how to repeat a new miss. */
export interface Counterexample {
  readonly baseline: WrittenBaseline;
  /** Set if it needs the placement of this risk. Otherwise one of the reading's own runs has the miss. */
  readonly risk?: Risk;
}

/** `reading` has the worse readings of `doubts`. */
export async function findCounterexample(
  reading: ScenarioReading,
  doubts: readonly Doubt[],
  outcomes: readonly ReadingUnderFailure[],
): Promise<Counterexample | undefined> {
  for (const { baseline, results } of outcomes) {
    if (firstNewMiss(results, baseline, doubts)) return { baseline };
  }
  const baselines = outcomes.map(({ baseline }) => baseline);
  for (const risk of await reading.risksUnder(baselines.map(({ failure }) => failure))) {
    // The first miss of a risk is that of its witness.
    const baseline = baselines.find(({ failure }) => isNamedBy(failure, risk.misses[0]?.failure));
    if (baseline === undefined) continue;
    // The scenario as written can have the same risk, so not every risk of the reading is a counterexample.
    if (await repeatMiss(reading, doubts, { baseline, risk })) return { baseline, risk };
  }
  return undefined;
}

/** Simulates the counterexample under a reading, which can have fewer doubts than the one in which it was found. */
export async function repeatMiss(
  reading: ScenarioReading,
  doubts: readonly Doubt[],
  { baseline, risk }: Counterexample,
): Promise<MeasuredMiss | undefined> {
  if (risk === undefined) return firstNewMiss(await reading.ownResults(baseline.failure), baseline, doubts);
  const results = await reading.repeatWitness(risk, baseline.failure);
  return results && newMissIn(results, baseline, doubts);
}

/** Compares two objectives apart from `under`, which those of a witness lack. Undefined stands for `spec.requirements`. */
export function isSameBound(a: SubjectMiss["objective"], b: SubjectMiss["objective"]): boolean {
  return isDeepEqual(a && { ...a, under: [] }, b && { ...b, under: [] });
}

function firstNewMiss(
  runs: readonly VersionResults[],
  baseline: WrittenBaseline,
  doubts: readonly Doubt[],
): MeasuredMiss | undefined {
  return runs.map((results) => newMissIn(results, baseline, doubts)).find((miss) => miss !== undefined);
}

/** Returns the first miss of the run that the baseline lacks, and about which one of the doubts says something. */
function newMissIn(
  results: VersionResults,
  baseline: WrittenBaseline,
  doubts: readonly Doubt[],
): MeasuredMiss | undefined {
  const concernsDoubts = ({ objective }: SubjectMiss): boolean =>
    objective === undefined || doubts.some(({ metrics }) => metrics?.includes(objective.metric) ?? true);
  const isInBaseline = ({ of, objective }: SubjectMiss): boolean =>
    baseline.misses.some((known) => known.of === of && isSameBound(known.objective, objective));
  const miss = missesIn(results, baseline.failure.name).find(
    (candidate) => concernsDoubts(candidate) && !isInBaseline(candidate),
  );
  return miss && measuredMiss(miss, results);
}
