/**
 * Compares the results of a scenario before and after a change, and ranks changes by the differences.
 *
 * A change can move pods by luck, so alike failures are compared together. Say that the loss of zone a, b and c gives an RTO
 * of 6m, 0s and 0s. With 0s, 6m and 0s afterwards, the change has no effect. With 0s, 45s and 0s, it has the gain from 6m to
 * 45s. With 45s, 45s and 0s, it also has a harm, because a second zone now has an outage.
 */

import { present } from "../../base/assert.ts";
import { appliesTo, type ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Verdict } from "../../experiments/runner/objectives.ts";
import { type Criterion, chooseByCriteria } from "../../experiments/statistics/choice.ts";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.ts";
import type { Rename } from "../../remedies/fixes/renames.ts";
import type { Effect, Improvement, Measure } from "../../remedies/improvements/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { VersionResults } from "../version-results.ts";
import { type Likeness, likenessOf } from "./alike-failures.ts";
import { measuredValuesOf, sizeOf } from "./measured-values.ts";

/** The smallest difference that is an effect, in the order in which the measures are shown. Times are in seconds. */
const DIFFERENCES_MIN: Readonly<Record<Measure, number>> = {
  objective: 1,
  yearlyDowntime: 1,
  rto: 2,
  rpo: 0.01,
  manualAction: 1,
  noQuorum: 2,
  writeLatency: 0.0001,
};

/** The objectives come first, then the measures on which one was missed, and then the rest. Among equals, the largest does. */
export function effectsBetween(
  before: VersionResults,
  after: VersionResults,
  renames: readonly Rename[] = [],
): Pick<Improvement, "better" | "worse"> {
  const bySubject = Map.groupBy(comparisonsOf(before, after, renames), ({ subject }) => subject);
  const missedMetrics = new Set(
    before.verdicts.filter(({ met }) => !met).map(({ objective }) => objective.metric),
  );
  const positionOf = ({ measure }: Effect): number => {
    if (measure === "objective") return -2;
    return missedMetrics.has(measure) ? -1 : Object.keys(DIFFERENCES_MIN).indexOf(measure);
  };
  const effects = [...bySubject.values()]
    .flatMap(withoutLuck)
    .sort((a, b) => positionOf(a) - positionOf(b) || Math.abs(gainOf(b)) - Math.abs(gainOf(a)));
  return { better: effects.filter(isGain), worse: effects.filter(isHarm) };
}

/** One value before and after the change, whether or not it differs. */
interface Comparison {
  readonly effect: Effect;
  /** The measure and what it is of, with its bounds. Only the failure differs within one subject. */
  readonly subject: string;
  readonly likeness: Pick<Likeness, "group" | "groups">;
}

/** A value that only one version has is not compared, unless it is a missed objective. */
function comparisonsOf(
  before: VersionResults,
  after: VersionResults,
  renames: readonly Rename[],
): Comparison[] {
  const [valuesBefore, valuesAfter] = [measuredValuesOf(before, renames), measuredValuesOf(after)];
  const verdictsByValue = Map.groupBy(
    [...before.verdicts, ...after.verdicts],
    ({ objective, of }) => `${objective.metric} ${of}`,
  );
  const likenessByFailure = new Map<string, Likeness>();
  const comparisons: Comparison[] = [];
  for (const [key, { level: _, objective, ...value }] of new Map([...valuesBefore, ...valuesAfter])) {
    const { measure, of } = value;
    const levelIfAbsent = measure === "objective" ? { value: 0 } : undefined;
    const levelBefore = valuesBefore.get(key)?.level ?? levelIfAbsent;
    const levelAfter = valuesAfter.get(key)?.level ?? levelIfAbsent;
    if (levelBefore === undefined || levelAfter === undefined) continue;

    const failure = value.failure ?? "";
    const { model } = valuesBefore.has(key) ? before : after;
    const likeness = likenessByFailure.getOrInsertComputed(failure, () => likenessOf(failure, model));
    const objectives = objective
      ? [objective]
      : objectivesUnder(likeness.classified, verdictsByValue.get(`${measure} ${of}`));
    // Failures under which a measure has different bounds are not alike, because the user has told them apart.
    const subject = JSON.stringify([measure, of, boundsOf(objectives)]);
    comparisons.push({ effect: { ...value, before: levelBefore, after: levelAfter }, subject, likeness });
  }
  return comparisons;
}

function objectivesUnder(failure: ClassifiedFailure, verdicts: readonly Verdict[] = []): Objective[] {
  const objectives = new Set(verdicts.map(({ objective }) => objective));
  return [...objectives].filter((objective) => appliesTo(objective, failure));
}

/** Describes the objectives without the failures that they name, in a form that does not depend on their order. */
function boundsOf(objectives: readonly Objective[]): string[] {
  return [...new Set(objectives.map(({ under: _, ...bound }) => JSON.stringify(bound)))].sort();
}

/** Returns the effects on one subject. A gain counts only if the worst of the alike failures is better too. */
function withoutLuck(comparisons: readonly Comparison[]): Effect[] {
  return [...Map.groupBy(comparisons, ({ likeness }) => likeness.group).values()].flatMap((members) => {
    const groups = new Set(members.flatMap(({ likeness }) => likeness.groups));
    const alike = comparisons.filter(({ likeness }) => likeness.groups.some((group) => groups.has(group)));
    const [worst] = pairedByRank(alike.map(({ effect }) => effect));
    const isWorstBetter = isGain(present(worst, "a failure is like itself"));

    const changed = members.map(({ effect }) => effect).filter((effect) => gainOf(effect) !== 0);
    const hasHarmMoved = changed.some(isGain) && changed.some(isHarm);
    const effects = hasHarmMoved ? pairedByRank(changed) : changed;
    return isWorstBetter ? effects : effects.filter(isHarm);
  });
}

/** Compares the worst value before with the worst after, and so on. Each pair is named by the failure with its worse value. */
function pairedByRank(effects: readonly Effect[]): Effect[] {
  const worstFirst = (side: "before" | "after"): Effect[] =>
    effects.toSorted((a, b) => sizeOf(b.measure, b[side]) - sizeOf(a.measure, a[side]));
  const rankedAfter = worstFirst("after");
  return worstFirst("before").map((rankedBefore, rank) => {
    const { after, failure } = present(rankedAfter[rank], "both orders have all effects");
    const pair = { ...rankedBefore, after };
    return isHarm(pair) ? { ...pair, failure } : pair;
  });
}

const RANKED_MEASURES: readonly Measure[] = ["manualAction", "yearlyDowntime", "rto", "rpo"];

/**
 * Orders by the objectives that remain missed, and then by the net gain in each measure. Among equals, the change with
 * less harm and fewer parts comes first.
 */
export function bestFirst<Item extends { readonly improvement: Improvement }>(
  items: readonly Item[],
): readonly Item[] {
  const lowest = (merit: string, costOf: (improvement: Improvement) => number): Criterion<Item, string> => ({
    merit,
    cost: ({ improvement }) => costOf(improvement),
  });
  const netGain = ({ better, worse }: Improvement, measure: Measure): number =>
    sumOf([...better, ...worse], (effect) => (effect.measure === measure ? gainOf(effect) : 0));
  return chooseByCriteria(
    items,
    [lowest("objectives", ({ missed }) => missed)],
    [
      ...RANKED_MEASURES.map((measure) => lowest(measure, (improvement) => -netGain(improvement, measure))),
      lowest("harm", ({ worse }) => worse.length),
      lowest("size", ({ changes }) => changes.length),
    ],
  ).ranked;
}

/** It is negative for a harm, and 0 if the difference is too small to count. */
function gainOf({ measure, before, after }: Effect): number {
  const [sizeBefore, sizeAfter] = [sizeOf(measure, before), sizeOf(measure, after)];
  const [lower, higher] = [Math.min(sizeBefore, sizeAfter), Math.max(sizeBefore, sizeAfter)];
  return isClearlyLower(lower, higher, DIFFERENCES_MIN[measure]) ? sizeBefore - sizeAfter : 0;
}

function isGain(effect: Effect): boolean {
  return gainOf(effect) > 0;
}

function isHarm(effect: Effect): boolean {
  return gainOf(effect) < 0;
}
