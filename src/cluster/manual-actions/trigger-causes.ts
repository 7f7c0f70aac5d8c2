/**
 * Decides whether a failure has triggered a runbook, which determines what its `restoreData` is meant to achieve.
 *
 * The blame for an outage is known only after the run, from runs without each failure. During the run, only the order of events
 * is known. A failure explains a condition that began while it lasted, or soon after. However, a rollout or a step can also take
 * a Service or pods down, so for the triggers on those, a later change takes precedence.
 *
 * For example, a node fails at 3m, a rollout begins at 15m, and the Service is down from 16m on. The rollout has triggered a
 * runbook with `serviceDown`, and the failure has triggered one with `nodeNotReadyFor`.
 */
import { present } from "../../base/assert.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import type { ActorModel } from "../model/manual-actions.ts";

/** The assumed time for which a repaired failure still has effects, while its nodes boot and its pods start. */
const AFTERMATH_US = 5 * MINUTE;

interface NumberedFailurePeriod {
  readonly failure: number;
  readonly beganUs: Micros;
  endedUs: Micros;
}

export class TriggerCauses {
  readonly #periods: NumberedFailurePeriod[] = [];
  readonly #changesUs: Micros[];

  constructor(rolloutsUs: readonly Micros[]) {
    this.#changesUs = [...rolloutsUs];
  }

  failureBegan(failure: number, nowUs: Micros): void {
    this.#periods.push({ failure, beganUs: nowUs, endedUs: Infinity });
  }

  failureEnded(failure: number, nowUs: Micros): void {
    const open = this.#periods.findLast(
      (period) => period.failure === failure && period.endedUs === Infinity,
    );
    present(open, "a failure ends after it has begun").endedUs = nowUs;
  }

  /** Notes a step that can interrupt a Service, of a runbook that no failure has triggered. */
  changeBegan(nowUs: Micros): void {
    this.#changesUs.push(nowUs);
  }

  /** `sinceUs` is when the trigger's condition began to hold. */
  isFailure(trigger: ActorModel["trigger"], sinceUs: Micros): boolean {
    if (trigger.kind === "at" || trigger.kind === "rolloutFailed") return false;
    const latest = this.#periods.findLast(
      ({ beganUs, endedUs }) => beganUs <= sinceUs && sinceUs - endedUs <= AFTERMATH_US,
    );
    if (latest === undefined) return false;
    const isAfterFailure = (changeUs: Micros): boolean => latest.beganUs < changeUs && changeUs <= sinceUs;
    return !(watchesWorkloads(trigger) && this.#changesUs.some(isAfterFailure));
  }
}

function watchesWorkloads(trigger: ActorModel["trigger"]): boolean {
  if (trigger.kind === "outage") return trigger.state.kind === "serviceDown";
  return trigger.kind === "podPending" || trigger.kind === "podTerminating";
}
