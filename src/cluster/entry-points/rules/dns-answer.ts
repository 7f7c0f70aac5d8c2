/** Chooses the centre to which a DNS name resolves for one group of users. */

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
