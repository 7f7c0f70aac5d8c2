/** A few cheap answers, so that `npm test` also uses the main commands from their input to their first screen. */
import { testAnswers } from "./harness/answers.ts";

testAnswers("run", ["single-replica-misses", "spread-replicas-pass", "fixes-for-a-single-replica"]);
testAnswers("compare", ["packing-uses-fewer-nodes"]);
testAnswers("plan", ["one-pool"]);
testAnswers("check", ["single-replica"]);
