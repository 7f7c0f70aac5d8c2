/**
 * The one way to choose among candidates, such as policies, layouts or the variants of a study.
 *
 * Each criterion in turn removes the candidates that are clearly worse than the best of those that remain. The
 * requirements come first, so no advantage makes up for failing one. The candidates that remain at the end are tied.
 */
import type { Verdict } from "../runner/objectives.ts";
import { isClearlyLower } from "./clearly-better.ts";

export interface Criterion<Candidate, Merit> {
  /** Tells the report what the criterion is about. */
  readonly merit: Merit;
  /** Lower is better. A candidate meets a requirement if this is 0. */
  readonly cost: (candidate: Candidate) => number;
  /** Whether `candidate` is clearly worse than `best`, whose cost is lower. Without it, any higher cost is. */
  readonly isBehind?: (candidate: Candidate, best: Candidate) => boolean;
}

export interface Choice<Candidate, Merit> {
  /** The best candidate, followed by those that tie with it. */
  readonly chosen: readonly Candidate[];
  /** False if no candidate meets the requirements. `chosen` then holds the nearest, which is no recommendation. */
  readonly passes: boolean;
  /** All candidates. One that was removed later comes first. */
  readonly ranked: readonly Candidate[];
  /** The criteria that removed candidates, in their order. The best of the removed ones comes first. */
  readonly steps: readonly { readonly merit: Merit; readonly removed: readonly Candidate[] }[];
}

export function chooseByCriteria<Candidate, Merit>(
  candidates: readonly Candidate[],
  requirements: readonly Criterion<Candidate, Merit>[],
  preferences: readonly Criterion<Candidate, Merit>[],
): Choice<Candidate, Merit> {
  const criteria = [...requirements, ...preferences];
  // Two infinite costs are equal.
  const orderBy = ({ cost }: Criterion<Candidate, Merit>, a: Candidate, b: Candidate) =>
    cost(a) - cost(b) || 0;
  let chosen = candidates.toSorted((a, b) => criteria.map((one) => orderBy(one, a, b)).find(Boolean) ?? 0);
  const steps: { merit: Merit; removed: Candidate[] }[] = [];
  for (const criterion of criteria) {
    const { merit, cost, isBehind = () => true } = criterion;
    const sorted = chosen.toSorted((a, b) => orderBy(criterion, a, b));
    const [best] = sorted;
    if (best === undefined) break;
    const removed = sorted.filter((one) => cost(one) > cost(best) && isBehind(one, best));
    if (removed.length === 0) continue;
    steps.push({ merit, removed });
    chosen = sorted.filter((one) => !removed.includes(one));
  }
  return {
    chosen,
    passes: chosen.some((one) => requirements.every(({ cost }) => cost(one) === 0)),
    ranked: [...chosen, ...steps.toReversed().flatMap(({ removed }) => removed)],
    steps,
  };
}

/** A criterion whose cost is a single measurement, in which a small difference is noise. */
export function measured<Candidate, Merit>(
  merit: Merit,
  cost: (candidate: Candidate) => number,
  resolution = 0,
): Criterion<Candidate, Merit> {
  return { merit, cost, isBehind: (one, best) => isClearlyLower(cost(best), cost(one), resolution) };
}

type Evaluated = Pick<Verdict, "objective" | "met" | "value">;

/**
 * Requires every objective to be met; one that could not be evaluated is not. The nearest candidate misses the fewest,
 * has the fewest misses without a value, such as an outage that never ended, and then misses by the least.
 */
export function meetingObjectives<Candidate>(
  verdictsOf: (candidate: Candidate) => readonly Evaluated[],
): Criterion<Candidate, "objectives">[] {
  const missed = (one: Candidate): Evaluated[] => verdictsOf(one).filter(({ met }) => !met);
  return [
    { merit: "objectives", cost: (one) => missed(one).length },
    { merit: "objectives", cost: (one) => missed(one).filter(({ value }) => value === null).length },
    measured("objectives", (one) => missed(one).reduce((sum, verdict) => sum + excessOf(verdict), 0)),
  ];
}

/** The distance from the bound, as a multiple of it. */
function excessOf({ objective: { atLeast, atMost = 0 }, value }: Evaluated): number {
  const bound = atLeast ?? atMost;
  return value === null ? 0 : Math.abs(value - bound) / (bound || 1);
}
