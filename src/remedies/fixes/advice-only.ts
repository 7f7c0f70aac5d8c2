/** Says why a recommended remedy was not simulated, so that `--try-fixes` never skips one silently. */
import { present } from "../../base/assert.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";

export const FIXES = defineFixes({
  // It changes nothing, and only reports why a remedy has no fix.
  adviceOnly: { rank: RANK.last, alternatives: [[adviceOnly]] },
});

/** A placeholder for a remedy that has no fix. It passes the reason to the report like any other obstacle. */
function adviceOnly({ advice, notSimulatedBecause }: Situation): ReturnType<Proposal> {
  return {
    obstacle: `${quotedAdvice(advice)}, because ${present(notSimulatedBecause, "a remedy without a fix has a reason")}.`,
  };
}

/** The advice is either a clause or full sentences. */
export function quotedAdvice(advice: string | undefined): string {
  const text = present(advice, "only an advice is reported").replace(/\.$/, "");
  return `"${text.charAt(0).toUpperCase()}${text.slice(1)}"`;
}
