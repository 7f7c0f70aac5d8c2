/** Decides which harms a report gives advice for, when it has not simulated any fix. */

import { capitalised } from "../../base/words.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import { REQUIREMENT_REMEDIES } from "../../remedies/list/capacity.ts";
import type { Remedy } from "../../remedies/list/remedy.ts";
import type { Judgement } from "../judgement/judge.ts";
import { REASONS, type Reason } from "../judgement/reasons.ts";
import { fails } from "../label.ts";

/** Whether failed requests and lost data deserve a remedy. If objectives are missed, a harm that misses none does not. */
export function harmsToRemedy(failures: readonly FailureOutcome[]): { requests: boolean; data: boolean } {
  const missedMetrics = failures.flatMap(({ missed }) => missed);
  if (missedMetrics.length === 0) return { requests: true, data: true };
  return {
    requests: missedMetrics.some((metric) => !DATA_METRICS.includes(metric)),
    data: missedMetrics.some((metric) => DATA_METRICS.includes(metric)),
  };
}

const CAPACITY_REMEDIES: Partial<Record<Reason<"requirement">["harm"]["kind"], Remedy>> =
  REQUIREMENT_REMEDIES;

/**
 * If only requirements on capacity or Pending pods are missed, it returns the first miss with its remedy. The remedies for the
 * outage's causes would mislead, because a faster failover meets none of these requirements.
 */
export function capacityRemedy({ reasons }: Judgement) {
  const misses = reasons.filter(({ kind }) => fails(REASONS[kind]));
  const [first] = misses;
  if (first?.kind !== "requirement") return undefined;
  const remedy = capacityRemedyFor(first);
  const areAllOnCapacity = misses.every((miss) => capacityRemedyFor(miss) !== undefined);
  return remedy && areAllOnCapacity ? { ...first, remedy: `${capitalised(remedy.text)}.` } : undefined;
}

function capacityRemedyFor(miss: Reason): Remedy | undefined {
  return "harm" in miss ? CAPACITY_REMEDIES[miss.harm.kind] : undefined;
}
