import { DATA_METRICS } from "../experiments/runner/objectives.js";
import type { FailureOutcome } from "../outages/types.js";

/** Whether failed requests and lost data deserve a remedy. If objectives are missed, a harm that misses none does not. */
export function harmsToRemedy(failures: readonly FailureOutcome[]): { requests: boolean; data: boolean } {
  const isAboutData = failures.flatMap(({ missed }) => missed.map((metric) => DATA_METRICS.includes(metric)));
  const areAllMet = isAboutData.length === 0;
  return {
    requests: areAllMet || isAboutData.includes(false),
    data: areAllMet || isAboutData.includes(true),
  };
}
