import { testAnswers } from "./harness/answers.js";

testAnswers("check");
