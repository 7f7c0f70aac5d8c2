import { testAnswers } from "./harness/answers.js";

testAnswers("etcd");
