import { testAnswers } from "./harness/answers.ts";

testAnswers("init");
