/** Puts the runs that ended in an error first, because any other result is then incomplete. */
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { verdictOf } from "./prose.ts";
import type { Summary } from "./types.ts";

export function withFailedRuns(
  summary: Summary,
  { policies, replications, failedRuns = [] }: ScenarioResults,
): Summary {
  const lead = policies.flatMap((policy) => {
    const own = failedRuns.filter((run) => run.policy === policy);
    const message = own[0]?.error.split("\n", 1)[0]?.replace(/^\w*Error: |\.$/g, "");
    const runs = replications === 1 ? "The run" : `${own.length} of ${replications} runs`;
    return message === undefined ? [] : `${runs} of ${policy} ended in an error: ${message}.`;
  });
  if (lead.length === 0) return summary;
  const { verdict } = summary;
  const sentences = [...lead, ...verdict.sentences];
  return openedWith(lead, { ...summary, verdict: { ...verdict, ...verdictOf(verdict.status, sentences) } });
}

/** Puts `lead` before the opening sentences, and moves those that no longer fit to the notes. */
export function openedWith(lead: readonly string[], summary: Summary): Summary {
  const { opening } = summary;
  const all = [...lead, ...opening.sentences];
  return {
    ...summary,
    opening: { ...opening, sentences: all.slice(0, 2), notes: [...all.slice(2), ...opening.notes] },
  };
}
