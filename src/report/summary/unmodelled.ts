/** Qualifies an answer whose input was not simulated completely. Each function takes the problems with `isUnmodelled`. */
import { type Problem, topicsText, withoutFolder } from "../../base/problem.ts";
import { unmodelledRecord } from "../../base/released-problems.ts";
import { capitalised } from "../../base/words.ts";
import { verdictOf } from "./prose.ts";
import type { Answer } from "./types.ts";

/** The verdict names this many problems. The warnings on the standard error name all of them. */
const NAMED_MAX = 2;

/** Adds the problems to the answer, and the sentences about them to its verdict. */
export function withUnmodelled<Result extends Answer>(
  answer: Result,
  unmodelled: readonly Problem[],
): Result {
  if (unmodelled.length === 0) return answer;
  const { status, sentences } = answer.verdict;
  const verdict = verdictOf(status, [
    ...missSentences(unmodelled),
    ...sentences,
    ...unmodelledSentences(unmodelled),
  ]);
  return {
    ...answer,
    verdict: { ...answer.verdict, ...verdict },
    unmodelled: unmodelled.map(unmodelledRecord),
  };
}

/** States the first objective that a drill has missed. A measurement comes before what the simulation says. */
export function missSentences(unmodelled: readonly Problem[]): string[] {
  const miss = unmodelled.find(({ isMiss }) => isMiss);
  if (miss === undefined) return [];
  return [
    `${capitalised(miss.message)}.`,
    `Remove the entry at ${placeText(miss)} once a new drill meets it.`,
  ];
}

/** The first sentence says that the result is qualified, and can stand alone. The others give the places. */
export function unmodelledSentences(unmodelled: readonly Problem[]): string[] {
  const leftOut = unmodelled.filter(({ isMiss }) => !isMiss);
  if (leftOut.length === 0) return [];
  const named = leftOut.slice(0, NAMED_MAX).map((problem) => `${placeText(problem)}: ${problem.message}.`);
  const more = leftOut.length - named.length;
  return [
    `What is not simulated${topicsText(leftOut)} may change this result.`,
    ...named,
    ...(more > 0 ? [`The warnings name ${more} more.`] : []),
  ];
}

function placeText(problem: Problem): string {
  const { file, line } = withoutFolder(problem);
  return line === undefined ? file : `${file}:${line}`;
}
