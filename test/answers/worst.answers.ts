import { testAnswers } from "./harness/answers.ts";

testAnswers("worst");
