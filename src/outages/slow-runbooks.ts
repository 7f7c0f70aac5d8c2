/**
 * Finds the runbooks that do not wait for a repair, but take so long that some of their steps come after it.
 *
 * Such steps are a way back like those that the repair starts (way-back.ts), so a run that ends before them is incomplete.
 *
 * For example, the city is lost at 5m for 30m. Its runbook begins at 8m, waits for 40m and then restarts `web`. A run of 40m has
 * not tried the restart. Without `for`, the same run is complete.
 */

import { failureNameOf } from "../base/failures/occurrence-names.ts";
import { type InjectedFailure, isOfStep } from "../base/metrics/replication.ts";
import type { RunbookRun } from "../base/metrics/runbooks.ts";
import { isStep } from "../base/step-kinds.ts";
import { MINUTE, type Micros } from "../base/units/time.ts";
import { longestUs } from "../cluster/horizon/settling.ts";
import { statedDuration } from "../cluster/model/failures.ts";
import type { ActorModel, ActorStep } from "../cluster/model/manual-actions.ts";
import type { Model } from "../cluster/model/model.ts";
import type { OutageRun } from "./recovery-time.ts";
import type { TrialFacts } from "./trial-facts.ts";
import type { UntriedWayBack } from "./way-back.ts";

/** The runbooks that react to an outage, and the failures that have an end. It is plain data, which a shard stores. */
export interface RunbookTimes {
  readonly failures: readonly string[];
  /** `stepsUs` has the stated time of each step, up to the last one that changes something. */
  readonly runbooks: readonly { readonly name: string; readonly stepsUs: readonly Micros[] }[];
}

export function runbookTimesIn({ actors, failures }: Model): RunbookTimes | undefined {
  const runbooks = actors
    .filter(({ trigger }) => trigger.kind === "outage")
    .map(({ name, steps }) => ({ name, stepsUs: timesUntil(steps, isWork) }))
    .filter(({ stepsUs }) => stepsUs.length > 0);
  const ending = failures.filter(statedDuration).map(({ name }) => name);
  return runbooks.length > 0 && ending.length > 0 ? { failures: ending, runbooks } : undefined;
}

/** Returns the failures that are over before a runbook reaches a step that returns something, by its stated times. */
export function failuresBeforeReturningSteps({ actors, failures }: Model): string[] {
  const latestUs = Math.max(0, ...actors.map(timeToReturnUs));
  return failures
    .filter((failure) => statedDuration(failure) && longestUs(statedDuration(failure)) < latestUs)
    .map(({ name }) => name);
}

export function untriedLateSteps(run: OutageRun, facts: TrialFacts): UntriedWayBack[] {
  const { runbookTimes, horizonUs, graceUs = 0 } = facts;
  if (runbookTimes === undefined) return [];
  const endUs = run.endUs ?? horizonUs;
  const occurrences = [...run.failures.filter((row) => !isOfStep(row)), ...(run.unfelt ?? [])];
  const hasEnd = ({ failure }: InjectedFailure): boolean =>
    runbookTimes.failures.includes(failureNameOf(failure));
  const hasEndlessFailure = occurrences.some((failure) => !hasEnd(failure) && failure.endedUs === null);
  return runbookTimes.runbooks.flatMap(({ name: runbook, stepsUs }) => {
    const late = (run.runbooks ?? []).flatMap((execution) => {
      const triggers = execution.actor === runbook ? triggersOf(execution, occurrences) : [];
      const [failure] = triggers;
      if (failure === undefined || !triggers.every(hasEnd)) return [];
      const repairUs = failure.endedUs ?? failure.repairDueUs ?? Infinity;
      // A repair during the reaction time calls the runbook off.
      if (execution.steps.length === 0 && failure.endedUs !== null) return [];
      const doneUs = workDoneUs(execution, stepsUs, endUs);
      const last = execution.steps.at(-1);
      const waitsAt = doneUs >= endUs && last?.kind === "waitUntil" ? last.text : undefined;
      // The wait may be for a repair that never comes.
      if (doneUs <= repairUs || (waitsAt !== undefined && hasEndlessFailure)) return [];
      return { after: failureNameOf(failure.failure), repairUs, doneUs, waitsAt };
    });
    // The harm of the last step needs time to show. A failure that repeats needs to be followed to its end only once.
    const tried = late.filter(({ doneUs }) => doneUs + graceUs < endUs).map(({ after }) => after);
    return late
      .filter(({ after }) => !tried.includes(after))
      .map(({ after, repairUs, waitsAt }) => {
        const settlingUs = facts.failures?.find(({ name }) => name === after)?.settlingUs ?? 0;
        const hasSettled = repairUs + settlingUs <= endUs;
        const horizonMinutes = Math.ceil(((hasSettled ? endUs : repairUs) + settlingUs) / MINUTE);
        return { runbook, after, horizonMinutes, ...(hasSettled && waitsAt && { stuckAt: waitsAt }) };
      });
  });
}

/** Returns the failures that began last among those that lasted when the runbook's condition began to hold. */
function triggersOf({ sinceUs }: RunbookRun, occurrences: readonly InjectedFailure[]): InjectedFailure[] {
  const lasting = occurrences.filter(
    ({ atUs, endedUs }) => atUs <= sinceUs && sinceUs <= (endedUs ?? Infinity),
  );
  const latestUs = lasting.reduce((latest, { atUs }) => Math.max(latest, atUs), 0);
  return lasting.filter(({ atUs }) => atUs === latestUs);
}

/** Returns when the last step that changes something has ended or is due to. It is 0 if the runbook stopped before that step. */
function workDoneUs({ steps, endUs }: RunbookRun, stepsUs: readonly Micros[], runEndUs: Micros): Micros {
  const lastWork = steps[stepsUs.length - 1];
  if (lastWork?.refusal !== undefined) return 0;
  const endedUs = lastWork?.endUs ?? undefined;
  if (endedUs !== undefined) return endedUs;
  if (endUs !== null) return 0;
  const [currentUs = 0, ...furtherUs] = stepsUs.slice(Math.max(0, steps.length - 1));
  return Math.max(runEndUs, (steps.at(-1)?.startUs ?? runEndUs) + currentUs) + sumOf(furtherUs);
}

function timeToReturnUs({ trigger, afterUs, steps }: ActorModel): Micros {
  const stepsUs = timesUntil(steps, (step) => isWork(step) && isStep(step.kind, "returning"));
  if (trigger.kind !== "outage" || stepsUs.length === 0) return 0;
  return trigger.forUs + longestUs(afterUs) + sumOf(stepsUs);
}

function timesUntil(steps: readonly ActorStep[], isLast: (step: ActorStep) => boolean): Micros[] {
  return steps
    .slice(0, steps.findLastIndex(isLast) + 1)
    .map((step) => (step.kind === "wait" ? step.forUs : longestUs(step.takesUs)));
}

function isWork({ kind }: ActorStep): boolean {
  return !isStep(kind, "passive");
}

function sumOf(timesUs: readonly Micros[]): Micros {
  return timesUs.reduce((sum, us) => sum + us, 0);
}
