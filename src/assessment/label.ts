/** Makes the label of every answer about a scenario or a plan. Only one that had its whole challenge is a PASS. */

import { type Judgement, statusOf, type VerdictStatus } from "./judgement/judge.js";
import type { Reason, ReasonKind } from "./judgement/reasons.js";

export interface Label {
  /** Without the challenge, it is that of the scenario's own runs. */
  readonly status: VerdictStatus;
  /** Replaces the status where it is shown. */
  readonly label?: string;
  /** False if a placement that was not tried could change the status. */
  readonly challenged: boolean;
}

const MET = "MET";

export function labelOf(
  judgement: Pick<Judgement, "result">,
  omission: Reason<"unchallenged"> | undefined,
): Label {
  const status = statusOf(judgement);
  const challenged = omission === undefined;
  return { status, ...(status === "pass" && !challenged && { label: MET }), challenged };
}

/** An earlier row outranks a later one. */
const PLAN_LABELS: readonly (readonly [ReasonKind, string])[] = [
  ["interrupted", "INTERRUPTED"],
  ["refuted", "NOT CONFIRMED"],
  ["infeasible", "NOT ENOUGH"],
  ["uncountedPods", "MAY BE TOO SMALL"],
  ["blockedDrain", "DRAIN BLOCKED"],
  ["unsimulated", "NOT SIMULATED"],
];

/** The label that the library and needs.csv give a plan. */
export function planLabelOf({ result, reasons }: Judgement, challenged = true): string | undefined {
  if (result === "met") return challenged ? "CONFIRMED" : MET;
  return PLAN_LABELS.find(([kind]) => reasons.some((one) => one.kind === kind))?.[1];
}
