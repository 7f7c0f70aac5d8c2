/** Chooses the centres to which a DNS name resolves for one group of users. */
import type { WeightedRecord } from "./model.ts";

export interface Candidates {
  /** The centres that have a health check, in the order of preference. */
  readonly preferred: readonly number[];
  /** The centres that are used if none of those is healthy, in the order of preference. */
  readonly lastResort: readonly number[];
}

export interface CentreStates {
  isHealthy(centre: number): boolean;
  /** Whether the centre waits for a manual failback. It then gets no users, whatever becomes of the others. */
  isHeld(centre: number): boolean;
  /** Whether an operator has shifted traffic away. The centre then gets users only if no other one can. */
  isAvoided(centre: number): boolean;
}

/** Returns undefined if the name has no address. */
export function answerFor({ preferred, lastResort }: Candidates, states: CentreStates): number | undefined {
  const bestOf = (centres: readonly number[]): number | undefined => {
    const usable = centres.filter((centre) => !states.isHeld(centre));
    return usable.find((centre) => !states.isAvoided(centre)) ?? usable[0];
  };
  return bestOf(preferred.filter(states.isHealthy)) ?? bestOf(lastResort);
}

/**
 * Divides the users among the records that have a centre as good as `best`, the result of {@link answerFor}. Each record
 * stands for the first such centre in its list.
 *
 * As in Route 53, an unhealthy record's users go to the others in proportion to their weights, and records of weight 0
 * get users only if no other is left, in equal parts. If none is healthy, all count as healthy (the developer guide,
 * "Weighted routing" and "How Amazon Route 53 chooses records when health checking is configured").
 */
export function weightedAnswer(
  best: number,
  records: readonly WeightedRecord[],
  { isHealthy, isHeld, isAvoided }: CentreStates,
): { readonly centre: number; readonly fraction: number }[] {
  const isAsGood = (centre: number): boolean =>
    !isHeld(centre) && isHealthy(centre) === isHealthy(best) && isAvoided(centre) === isAvoided(best);
  const usable = records.flatMap(({ centres, weight }) => {
    const centre = centres.find(isAsGood);
    return centre === undefined ? [] : { centre, weight };
  });
  const total = usable.reduce((sum, { weight }) => sum + weight, 0);
  return usable
    .map(({ centre, weight }) => ({ centre, fraction: total > 0 ? weight / total : 1 / usable.length }))
    .filter(({ fraction }) => fraction > 0);
}
