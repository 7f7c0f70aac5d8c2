/** Qualifies an answer whose input was not simulated completely. */
import { topicsText, type Unmodelled } from "../../base/unmodelled.js";
import { verdictOf } from "./prose.js";
import type { Answer } from "./types.js";

/** The warnings name the others. */
const NAMED_MAX = 2;

/** Adds the sentences that name the input. */
export function withUnmodelled<Result extends Answer>(
  answer: Result,
  unmodelled: readonly Unmodelled[] = [],
): Result {
  if (unmodelled.length === 0) return answer;
  const { status, sentences } = answer.verdict;
  const verdict = verdictOf(status, [...sentences, ...unmodelledSentences(unmodelled)]);
  return { ...answer, verdict: { ...answer.verdict, ...verdict }, unmodelled };
}

export function unmodelledSentences(unmodelled: readonly Unmodelled[]): string[] {
  if (unmodelled.length === 0) return [];
  const named = unmodelled
    .slice(0, NAMED_MAX)
    .map(({ text, file, line }) => `${line === undefined ? file : `${file}:${line}`}: ${text}.`);
  const more = unmodelled.length - named.length;
  return [
    `What is not simulated${topicsText(unmodelled)} may change this result.`,
    ...named,
    ...(more > 0 ? [`The warnings name ${more} more.`] : []),
  ];
}
