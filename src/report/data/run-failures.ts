/** Divides the results by failure, so that no table or chart of a page mixes the runs of unlike failures. */
import { resultsUnder, type ScenarioResults } from "../../assessment/scenario-results.ts";
import { summaryOf } from "../summary/summary.ts";
import type { Summary } from "../summary/types.ts";

export interface FailureResults {
  /** It is undefined unless the failures take turns. */
  readonly failure: string | undefined;
  readonly input: ScenarioResults;
  readonly summary: Summary;
}

/** Returns the failures in the order of the recovery table, or all runs as one if the failures do not take turns. */
export function resultsByFailure(input: ScenarioResults, summary: Summary): FailureResults[] {
  if (summary.recovery === null || (input.separateFailures ?? []).length < 2)
    return [{ failure: undefined, input, summary }];
  return summary.recovery.failures.map(({ failure }) => {
    const own = resultsUnder(input, failure);
    return { failure, input: own, summary: summaryOf(own) };
  });
}

/** For example `Services under zone-lost/a`. */
export function titleUnder(title: string, failure: string | undefined): string {
  return failure === undefined ? title : `${title} under ${failure}`;
}
