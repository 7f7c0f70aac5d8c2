/** Writes and reads the names that results give to the occurrences of a failure: `power`, `power#2` and so on. */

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
