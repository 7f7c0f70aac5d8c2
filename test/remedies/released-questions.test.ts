import { expect, it } from "vitest";
import { withCurrentNames, withFormerNames } from "../../src/base/translation.ts";
import { WITH_QUESTIONS } from "../../src/remedies/released-questions.ts";
import { type Question, questionFor } from "../../src/remedies/safety.ts";
import { fullQuestion } from "../../src/report/change-text.ts";

const questions: Question[] = [
  questionFor("May it?", "A sign.", true),
  { text: "May it?", detail: "A detail.", objection: "A sign." },
];

it("states an objection once", () => {
  expect(questions.map(fullQuestion)).toEqual(["May it? A sign.", "May it? A sign. A detail."]);
});

it("stores a question with the released keys, and reads it back", () => {
  const stored = withFormerNames({ questions }, WITH_QUESTIONS);
  for (const question of stored.questions)
    expect(Object.keys(question)).toEqual(["text", "detail", "objection"]);
  expect(withCurrentNames(stored, WITH_QUESTIONS)).toEqual({ questions });
});
