/**
 * Decides whether one policy is less safe than another. Each Service or store is compared by itself, so that one which
 * is always slow hides no other. Only its worst failure counts, because it does not matter which centre that is.
 */
import { isClearlyLower, WORST_RTO_RESOLUTION_SECONDS } from "./clearly-better.ts";

/** The smallest difference that counts for each measure, the most serious measure first. */
export const HARM_RESOLUTIONS = {
  rto: WORST_RTO_RESOLUTION_SECONDS,
  rpo: 1,
  objective: 1,
  lostPods: 1,
  pendingPods: 1,
  /** A fraction of the requests. One pod more or less in a centre is normal. */
  failing: 0.25,
  risk: 1,
};

export interface Harm {
  readonly measure: keyof typeof HARM_RESOLUTIONS;
  readonly of: string;
  /** For `objective`: the metric that misses its bound. */
  readonly metric?: string;
  /** It is null if the harm has no known end. */
  readonly value: number | null;
  readonly failure?: string;
  readonly isSampled?: boolean;
}

export interface WorseHarm {
  readonly name: string;
  readonly harm: Harm;
  readonly rival: string;
  readonly rivalValue: number | null;
}

/** Returns the harms of `own` that clearly exceed the worst of `rival`, the most serious first. */
export function harmsAbove(
  own: readonly Harm[],
  rival: readonly Harm[],
  resolutions = HARM_RESOLUTIONS,
): Harm[] {
  const rivals = Map.groupBy(rival, harmKey);
  const measures = Object.keys(resolutions);
  return own
    .filter((one) =>
      isClearlyLower(
        sizeOf(worstValue(one, rivals.get(harmKey(one)))),
        sizeOf(one.value),
        resolutions[one.measure],
      ),
    )
    .sort(
      (a, b) =>
        measures.indexOf(a.measure) - measures.indexOf(b.measure) || sizeOf(b.value) - sizeOf(a.value) || 0,
    );
}

/** Returns the worst value among those harms that have the measure and the subject of `like`. */
export function worstValue(like: Harm, harms: readonly Harm[] = []): number | null {
  return harms
    .filter((one) => harmKey(one) === harmKey(like))
    .reduce<number | null>((worst, { value }) => (sizeOf(value) > sizeOf(worst) ? value : worst), 0);
}

export function harmKey({ measure, of, metric }: Harm): string {
  return `${measure} ${of} ${metric}`;
}

function sizeOf(value: number | null): number {
  return value ?? Number.POSITIVE_INFINITY;
}
