/** Finds how much of the wait for a restore was spent on other stores, because one runbook restores them in turn. */
import type { DamageFacts } from "../../base/metrics/damage-facts.ts";
import type { RunbookRun } from "../../base/metrics/runbooks.ts";
import type { EarlierRestores } from "./types.ts";

export function earlierRestoresOf(
  { stages }: DamageFacts,
  runbooks: readonly RunbookRun[],
): EarlierRestores | undefined {
  const decision = stages.find(({ stage }) => stage === "decision");
  if (decision === undefined) return undefined;
  for (const { actor, steps } of runbooks) {
    const restores = steps.filter(({ kind }) => kind === "restoreData");
    // A step need not name its store as the damage does, so the time identifies it.
    const index = restores.findLastIndex(({ actedUs }) => actedUs === decision.untilUs);
    const waitedUs = restores
      .slice(0, Math.max(0, index))
      .map(({ startUs, endUs }) => (endUs ?? startUs) - Math.max(startUs, decision.fromUs))
      .reduce((sum, us) => sum + Math.max(0, us), 0);
    if (waitedUs > 0) return { runbook: actor, waitedUs };
  }
  return undefined;
}
