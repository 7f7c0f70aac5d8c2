/** What the actors of a run did. The times are measured from the start of the run. */

import { isStep } from "../step-kinds.ts";
import type { Micros } from "../units/time.ts";
import type { CauseName, ConditionRow } from "./conditions.ts";

/** One execution of an actor's steps. */
export interface RunbookRun {
  readonly actor: string;
  /** When the condition of its trigger began to hold. With `at`, it equals `triggeredUs`. */
  readonly sinceUs: Micros;
  /** The reaction time (`after`) lasts from here until the first step. */
  readonly triggeredUs: Micros;
  /** The steps that began. An execution that ended without any was called off, because its condition had cleared. */
  readonly steps: readonly RunbookStep[];
  /** It is null if the execution lasted beyond the run. */
  readonly endUs: Micros | null;
}

export interface RunbookStep {
  /** The step's key in the scenario file. */
  readonly kind: string;
  /** For example `scale shop/web to 6`. */
  readonly text: string;
  /** The workload on which the step acts, as `NAMESPACE/NAME`, if it names one. */
  readonly of?: string;
  /** With several clusters: the one whose API or etcd the step uses. */
  readonly cluster?: string;
  /** The step's `duration` begins here. */
  readonly startUs: Micros;
  /** When the step acted, after its `duration`. It is undefined if the run ended first. */
  readonly actedUs?: Micros;
  readonly endUs: Micros | null;
  /** Set if its goal held already, so that it changed nothing. The runbook continues. */
  readonly isNotNeeded?: true;
  /** Why the step could not work. No further step follows it. */
  readonly refusal?: CauseName;
  /** Says more than the text of the refusal's cause. */
  readonly reason?: string;
}

/** The end of an outage of a Service, of etcd or of an application. */
export type EndedOutage = Pick<ConditionRow, "of" | "cluster" | "untilUs">;

/** Returns null if the run ended before the step. */
export function outcomeOfStep({ endUs, refusal, isNotNeeded }: RunbookStep) {
  if (endUs === null) return null;
  return refusal ? "refused" : isNotNeeded ? "notNeeded" : "acted";
}

export function interventionTimesUs(runbooks: readonly RunbookRun[]): Micros[] {
  return runbooks
    .flatMap(({ steps }) =>
      steps.flatMap(({ kind, actedUs }) => (isStep(kind, "passive") ? [] : (actedUs ?? []))),
    )
    .sort((a, b) => a - b);
}

/** Returns undefined if the runbook is still at work. To wait for a state is no work, because it may need a repair. */
export function idleSinceUs({ steps, endUs }: RunbookRun): Micros | undefined {
  const last = steps.at(-1);
  return endUs ?? (last?.kind === "waitUntil" ? last.startUs : undefined);
}

/** Returns the row with which a step on data changed an application, or undefined if it changed none. */
export function interventionOf(
  { kind, endUs }: RunbookStep,
  conditions: readonly ConditionRow[],
): ConditionRow | undefined {
  return conditions.find(
    ({ condition, detail, untilUs }) => condition === "intervention" && detail === kind && untilUs === endUs,
  );
}
