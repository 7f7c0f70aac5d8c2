import { testAnswers } from "./harness/answers.js";

testAnswers("init");
