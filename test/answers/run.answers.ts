import { answersOf, isOfFixes, testAnswers } from "./harness/answers.ts";

testAnswers(
  "run",
  answersOf("run").filter((name) => !isOfFixes(name)),
);
