/**
 * Writes and reads the names that results give to failures and their occurrences: `power`, `power#2` and so on. A name is
 * the only key of a failure in stored results, so its format is a released one.
 */

/** `occurrence` starts at 0. */
export function occurrenceName(failure: string, occurrence: number): string {
  return occurrence === 0 ? failure : `${failure}#${occurrence + 1}`;
}

/** Tells apart different failures that would have the same name. The space marks the number as a part of the name. */
export function distinctFailureName(name: string, use: number): string {
  return use === 1 ? name : `${name} #${use}`;
}

/** The inverse of `occurrenceName`. */
export function failureNameOf(occurrence: string): string {
  return occurrence.replace(/(?<! )#\d+$/, "");
}

/** The name of a standard failure, such as `site city lost` or `idle a node lost (3)`. */
export interface StandardName {
  readonly subject: string;
  readonly state: "lost" | "isolated" | "down" | "drained";
  /** What tells it apart from similar failures, with a leading space. */
  readonly suffix?: string;
}

export function standardName({ subject, state, suffix = "" }: StandardName): string {
  return `${subject} ${state}${suffix}`;
}

/** The inverse of `standardName`. It is undefined for a name from a file, which has no spaces. */
export function partsOfName(name: string): Required<StandardName> | undefined {
  const [, subject, state, suffix = ""] =
    /^(.+) (lost|isolated|down|drained)((?: \(.+\))?(?: #\d+)?)$/.exec(name) ?? [];
  return subject === undefined ? undefined : { subject, state: state as StandardName["state"], suffix };
}

/** The turn of the runs without a failure, if the file lists none and some are added for its objectives. */
export const NORMAL_OPERATION = "normal operation";
