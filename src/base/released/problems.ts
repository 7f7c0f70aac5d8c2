/**
 * The released forms of problems. Their keys, the order of the keys and their values must not change. A problem takes such
 * a form where it enters data that is stored, printed as JSON or returned by the library. Code that reads such data turns
 * the records back into problems.
 */
import { type Problem, withoutFolder } from "../problem.js";

/** An entry of `unmodelled` in a compiled scenario, a shard, a study's manifest.json or the `answer` of `--json`. */
export interface UnmodelledRecord {
  /** What it is and what happens instead, without a full stop. */
  readonly text: string;
  readonly topic?: string;
  readonly isMiss?: true;
  /** The name of the file, without its folder. */
  readonly file: string;
  readonly line?: number;
}

/** Returns a record for each problem that is about something that is not simulated. */
export function unmodelledRecords(problems: readonly Problem[]): UnmodelledRecord[] {
  return problems
    .filter(({ isUnmodelled }) => isUnmodelled)
    .map(withoutFolder)
    .map(({ message, topic, isMiss, file, line }) => ({
      text: message,
      ...(topic !== undefined && { topic }),
      ...(isMiss && { isMiss }),
      file,
      ...(line !== undefined && { line }),
    }));
}

/** The inverse of {@link unmodelledRecords}. A record has neither the column nor the path of its field. */
export function unmodelledIn(stored: { readonly unmodelled?: readonly UnmodelledRecord[] } = {}): Problem[] {
  return (stored.unmodelled ?? []).map(({ text, ...facts }) => ({
    ...facts,
    path: "",
    message: text,
    isUnmodelled: true,
    severity: "warning",
  }));
}
