/** Simulates the start of the workloads, to find out whether their pods fit on the nodes and how long they take. */
import { lacksCapacity } from "../../base/metrics/pending-reasons.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { simulate } from "../../cluster/simulate.ts";

/** The simulated duration of a trial, which is long enough for most pods to become Ready. */
export const TRIAL_US = 15 * MINUTE;
const PENDING_PODS_SHOWN = 5;

export interface StartupResult {
  /** Whether a pod stayed Pending that more nodes would help. */
  readonly lacksCapacity: boolean;
  /** When the last pod became Ready. Pods that never did are ignored. */
  readonly readyUs: Micros;
  readonly warnings: readonly string[];
}

/** A scenario that did not compile has no pods. Its errors appear when the finished scenario is compiled. */
export function runTrial(scenario: ScenarioModel | undefined): StartupResult {
  const policy = scenario?.policies[0];
  const pods = scenario && policy ? simulate(scenario.model, policy, 0, { pendingReasons: true }).pods : [];
  const pending = pods.filter(({ scheduledUs, endedUs }) => scheduledUs === null && endedUs === null);
  const hidden = pending.length - PENDING_PODS_SHOWN;
  return {
    lacksCapacity: pending.some(({ reasons }) => reasons !== undefined && lacksCapacity(reasons)),
    readyUs: pods.reduce((latest, { readyUs }) => Math.max(latest, readyUs ?? 0), 0),
    warnings: [
      ...pending
        .slice(0, PENDING_PODS_SHOWN)
        .map(({ pod, message }) => `warning: ${pod} stays Pending: ${message}`),
      ...(hidden > 0 ? [`warning: and ${hidden} more pods`] : []),
    ],
  };
}
