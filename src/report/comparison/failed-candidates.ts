/**
 * The notes that say why the candidates of a comparison fail. A table shows that a candidate misses an objective, but the reader
 * cannot tell from it whether the design is at fault or a value in its file. So each failing candidate gets its miss, the
 * cause that `seatrial run` would print, and the command that runs it alone. For example:
 *
 *     standby, under centre-lost/a: web takes 44m to recover; the objective is 4m. Cause: web needs db. ...
 *       See it fail: seatrial run standby.yaml --failure centre-lost/a
 */

import { listText } from "../../base/words.ts";
import type { ComparisonNote } from "./types.ts";

export interface FailedCandidate {
  readonly name: string;
  /** The failure, unless `miss` names it. */
  readonly failure?: string;
  /** A sentence with the Service or store, the value and the objective. */
  readonly miss: string;
  /** It is absent if the miss names its cause, as that of Pending pods does. */
  readonly cause: string | undefined;
  readonly command: string | undefined;
}

const NAMES_MAX = 4;

/**
 * Candidates that fail alike share their notes, with the command of the first. `ranksAt` gives the ranks of the notes of each such
 * group, by its index. `label` precedes a command.
 */
export function failedCandidateNotes(
  candidates: readonly FailedCandidate[],
  ranksAt: (index: number) => { readonly text: number | undefined; readonly command: number | undefined },
  label = "See it fail:",
): ComparisonNote[] {
  return [...Map.groupBy(candidates, explanationText)].flatMap(([explanation, alike], index) => {
    const names = alike.map(({ name }) => name);
    const command = alike.find((candidate) => candidate.command !== undefined)?.command;
    const ranks = ranksAt(index);
    return [
      { text: `${listText(names, NAMES_MAX)}${explanation}`, rank: ranks.text, isCause: true },
      ...(command === undefined ? [] : [{ text: label, command, rank: ranks.command, continuesNote: true }]),
    ];
  });
}

/** The text that follows the names. */
function explanationText({ failure, miss, cause }: FailedCandidate): string {
  const under = failure === undefined ? "" : `, under ${failure}`;
  return `${under}: ${miss}${cause === undefined ? "" : ` Cause: ${cause}`}`;
}
