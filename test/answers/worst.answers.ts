import { testAnswers } from "./harness/answers.js";

testAnswers("worst");
