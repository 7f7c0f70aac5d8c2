import { testAnswers } from "./harness/answers.js";

testAnswers("drill");
