import { capitalised } from "../../base/words.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import type { FailureOutcome } from "../../outages/types.js";
import { REQUIREMENT_REMEDIES } from "../../remedies/list/capacity.js";
import type { Remedy } from "../../remedies/list/remedy.js";
import type { Judgement } from "../judgement/judge.js";
import { REASONS, type Reason } from "../judgement/reasons.js";
import { fails } from "../label.js";

/** Whether failed requests and lost data deserve a remedy. If objectives are missed, a harm that misses none does not. */
export function harmsToRemedy(failures: readonly FailureOutcome[]): { requests: boolean; data: boolean } {
  const isAboutData = failures.flatMap(({ missed }) => missed.map((metric) => DATA_METRICS.includes(metric)));
  const areAllMet = isAboutData.length === 0;
  return {
    requests: areAllMet || isAboutData.includes(false),
    data: areAllMet || isAboutData.includes(true),
  };
}

const CAPACITY_REMEDIES: Partial<Record<Reason<"requirement">["harm"]["kind"], Remedy>> =
  REQUIREMENT_REMEDIES;

/** Returns a remedy if only requirements on capacity or Pending pods are missed. A faster failover meets none of them. */
export function capacityRemedy({ reasons }: Judgement) {
  const misses = reasons.filter(({ kind }) => fails(REASONS[kind]));
  const remedies = misses.map((one) => "harm" in one && CAPACITY_REMEDIES[one.harm.kind]);
  const [[reason], [remedy]] = [misses, remedies];
  return reason?.kind === "requirement" && remedy && remedies.every(Boolean)
    ? { ...reason, remedy: `${capitalised(remedy.text)}.` }
    : undefined;
}
