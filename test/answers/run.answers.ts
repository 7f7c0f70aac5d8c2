import { answersOf, isOfFixes, testAnswers } from "./harness/answers.js";

testAnswers(
  "run",
  answersOf("run").filter((name) => !isOfFixes(name)),
);
