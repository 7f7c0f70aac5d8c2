/** Records the executions of actors and their steps. */
import type { RunbookRun, RunbookStep } from "../../base/metrics/runbooks.ts";
import type { StepKind } from "../../base/step-kinds.ts";
import type { Micros } from "../../base/units/time.ts";
import type { StepOutcome } from "./step-outcomes.ts";

export class RunbookLog implements RunbookRun {
  readonly actor: string;
  readonly sinceUs: Micros;
  readonly triggeredUs: Micros;
  readonly steps: RunbookStep[] = [];
  endUs: Micros | null = null;

  constructor(actor: string, sinceUs: Micros, triggeredUs: Micros) {
    this.actor = actor;
    this.sinceUs = sinceUs;
    this.triggeredUs = triggeredUs;
  }

  beginStep(kind: StepKind, text: string, startUs: Micros, cluster?: string): void {
    this.steps.push({ kind, text, ...(cluster !== undefined && { cluster }), startUs, endUs: null });
  }

  act(actedUs: Micros, of: string | undefined): void {
    const step = this.steps.pop();
    if (step !== undefined) this.steps.push({ ...step, actedUs, ...(of !== undefined && { of }) });
  }

  endStep(endUs: Micros, outcome: StepOutcome): void {
    const step = this.steps.pop();
    if (step === undefined) return;
    const { cause: refusal, reason } = outcome.kind === "refused" ? outcome : {};
    this.steps.push({
      ...step,
      endUs,
      ...(outcome.kind === "notNeeded" && { isNotNeeded: true }),
      ...(refusal && { refusal }),
      ...(reason && { reason }),
    });
  }

  /** Returns plain data, which does not change if the simulation continues. */
  toRun(): RunbookRun {
    const { actor, sinceUs, triggeredUs, steps, endUs } = this;
    return { actor, sinceUs, triggeredUs, steps: [...steps], endUs };
  }
}
