/** Makes the label of every answer about a scenario. Only one that had its whole challenge is a PASS. */
import { type Judgement, type Status, statusOf } from "../outages/judgement/judge.js";
import type { Omission } from "../outages/risks.js";

export interface Label {
  /** Without the challenge, it is that of the scenario's own runs. */
  readonly status: Status;
  /** Replaces the status where it is shown. */
  readonly label?: string;
  /** False if a placement that was not tried could change the status. */
  readonly challenged: boolean;
}

const MET = "MET";

export function labelOf(judgement: Pick<Judgement, "result">, omission: Omission | undefined): Label {
  const status = statusOf(judgement);
  const challenged = omission === undefined;
  return { status, ...(status === "pass" && !challenged && { label: MET }), challenged };
}

/** What can keep a plan from a PASS. An earlier row outranks a later one. */
const PLAN_LIMITS = {
  isStopped: { result: "untested", label: "INTERRUPTED" },
  isRefuted: { result: "missed", label: "NOT CONFIRMED" },
  isInfeasible: { result: "missed", label: "NOT ENOUGH" },
  hasUncountedPods: { result: "warn", label: "MAY BE TOO SMALL" },
  hasBlockedDrain: { result: "warn", label: "DRAIN BLOCKED" },
  isUnsimulated: { result: "untested", label: "NOT SIMULATED" },
  isInDoubt: { result: "warn" },
} as const satisfies Record<string, Pick<Judgement, "result"> & Pick<Label, "label">>;

export type PlanLimits = Readonly<Partial<Record<keyof typeof PLAN_LIMITS, boolean>>>;

export function planLabelOf(limits: PlanLimits, omission: Omission | undefined): Label {
  const applying = Object.entries(limits).flatMap(([name, applies]) => (applies ? name : []));
  const [, first] = Object.entries(PLAN_LIMITS).find(([name]) => applying.includes(name)) ?? [];
  if (first === undefined) return { label: "CONFIRMED", ...labelOf({ result: "met" }, omission) };
  return { ...labelOf(first, omission), ...("label" in first && { label: first.label }) };
}
