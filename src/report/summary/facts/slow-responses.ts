/** The overload of a Service whose users have no timeout. */
import { overloadsIn } from "../../../assessment/judgement/run-reasons.ts";
import { reasonSentence } from "../reason-text.ts";
import type { Fact, FactSources } from "./fact.ts";

export function slowResponseFacts({ input, results }: FactSources): Fact[] {
  const [slowest] = overloadsIn(results.runs, input.trialFacts);
  if (slowest === undefined) return [];
  const sentences = [reasonSentence(slowest)];
  return [
    {
      severity: "problem",
      of: slowest.of,
      sentences,
      startsWithName: true,
      isEssential: true,
      reason: slowest.kind,
    },
  ];
}
