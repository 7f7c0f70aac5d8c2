/** Finds when the failures and steps of a run have had their time to settle. */

import { failureNameOf } from "../base/failures/occurrence-names.ts";
import { type InjectedFailure, isOfStep } from "../base/metrics/replication.ts";
import { idleSinceUs } from "../base/metrics/runbooks.ts";
import type { Micros } from "../base/units/time.ts";
import type { OutageRun } from "./recovery-time.ts";
import type { TrialFacts } from "./trial-facts.ts";

/** A step matters to the end of the run only while its outage lasts. */
export function disturbancesIn({ failures, unfelt = [] }: OutageRun): InjectedFailure[] {
  return [...failures.filter((row) => !isOfStep(row) || row.censored), ...unfelt];
}

/** Returns when a failure has settled, and whether help can still come. Runbooks that have stopped need no more time. */
export function prospectOf(
  { runbooks = [], endUs }: OutageRun,
  facts: TrialFacts,
  { failure, kind, atUs, endedUs }: InjectedFailure,
): { readonly settledUs: Micros; readonly getsHelp: boolean } | undefined {
  if (kind === "step" && facts.stepSettlingUs !== undefined) {
    const busyUs = runbooks.reduce(
      (us, one) => Math.max(us, idleSinceUs(one) ?? endUs ?? facts.horizonUs),
      atUs,
    );
    return { settledUs: busyUs + facts.stepSettlingUs, getsHelp: true };
  }
  const own = facts.failures?.find(({ name }) => name === failureNameOf(failure));
  if (own === undefined) return undefined;
  const { settlingUs, getsHelp, unaided } = own;
  const fromUs = endedUs ?? atUs;
  if (unaided === undefined) return { settledUs: fromUs + settlingUs, getsHelp };
  const latest = (facts.runbooks ?? []).map((name) =>
    runbooks.findLast(({ actor, triggeredUs }) => actor === name && triggeredUs >= atUs),
  );
  const idleUs = Math.max(fromUs, ...latest.map((one) => (one && idleSinceUs(one)) ?? Infinity));
  const areAllRefused = latest.every((one) => one?.steps.at(-1)?.refusal !== undefined);
  return {
    settledUs: Math.min(fromUs + settlingUs, idleUs + unaided.settlingUs),
    getsHelp: areAllRefused ? unaided.getsHelp : getsHelp,
  };
}
