import { answersOf, isOfDesigns, testAnswers } from "./harness/answers.ts";

testAnswers(
  "plan",
  answersOf("plan").filter((name) => !isOfDesigns(name)),
);
