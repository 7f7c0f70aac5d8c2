/** The released form of a question, which `--json`, plan.json and the library's `answer` have. */
import { Conversion } from "../base/translation.ts";
import type { Question } from "./safety.ts";

export type ReleasedQuestion = Omit<Question, "isObjectionInDetail">;

/** The translation table (base/translation.ts) of a change. */
export const WITH_QUESTIONS = { questions: new Conversion(releasedQuestion, currentQuestion) } as const;

/** The translation table of a scenario's answer or setup. */
export const WITH_IMPROVEMENTS = {
  improvements: { solution: { changes: WITH_QUESTIONS }, unsafe: { changes: WITH_QUESTIONS } },
} as const;

function releasedQuestion({ isObjectionInDetail: _, ...released }: Question): ReleasedQuestion {
  return released;
}

/** A stored question has only its two texts to show that one contains the other. */
function currentQuestion(released: ReleasedQuestion): Question {
  const { detail = "", objection } = released;
  return objection !== undefined && detail.includes(objection)
    ? { ...released, isObjectionInDetail: true }
    : released;
}
