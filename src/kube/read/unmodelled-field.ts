/** Describes a field that matters in a real cluster but is not simulated. unmodelled-fields.ts gives the warning. */

export interface UnmodelledField {
  readonly path: readonly string[];
  /**
   * Whether this value of the field needs a warning. It returns false if the simulation already behaves as
   * the value asks.
   */
  readonly matters: (value: unknown) => boolean;
  /** Describes what happens instead. It follows the field's name in the warning. */
  readonly effect: string;
}

export function isSet(value: unknown): boolean {
  return value !== undefined && value !== null && value !== "";
}

/** The effects that routes and the annotations of ingress controllers have in common. */
export const USE_TIMEOUT = "only the `timeout` in workload.traffic ends a slow request";
export const ANY_POD = "each request and retry can go to any pod";
