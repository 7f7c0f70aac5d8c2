/** The harms that count only if a recovery is required. */
import type { OutageRun } from "../recovery-time.js";
import type { Outage } from "../survivals.js";
import type { TrialFacts } from "../trial-facts.js";
import type { MeasuredFailure } from "../types.js";
import type { Outcome } from "./judge.js";
import type { Reason } from "./reasons.js";
import type { Requirements } from "./requirements.js";

export type Harm = Outage;

export function harmsIn(
  _runs: readonly OutageRun[],
  _measured: MeasuredFailure | undefined,
  _facts: TrialFacts,
): Harm[] {
  return [];
}

export function unmetRequirements(_outcome: Outcome, _requirements: Requirements): Reason[] {
  return [];
}
