/**
 * Where the time of a recovery went, in two ledgers: users are often served again long before all that was lost is
 * replaced. A ledger is a way of causes from the fault to an end; its spans follow each other without a gap, so they add
 * up to it exactly. A new stage is a new name on its shelf, and a milestone where it is reached.
 */
import { assert } from "../assert.js";
import type { Micros } from "../units/time.js";

/** Until users are served again. Each span ends when: */
export const USER_STAGES = {
  repaired: "the fault itself is repaired",
  controlPlane: "etcd and the controller manager have leaders again",
  noticed: "the lost pods are marked not Ready",
  endpointsOut: "the lost pods are out of the EndpointSlices",
  podsReady: "a pod that can take their place is Ready",
  endpointsIn: "that pod is in the EndpointSlices",
  proxies: "the proxies have the new endpoints",
  clients: "the users have found another way in",
  checks: "the front door's checks have noticed",
  name: "the name leads the users to another centre",
  door: "the users' address leads to a living host",
  balancer: "the balancers send elsewhere",
  routes: "the container network uses the lines again",
  names: "the pods find a service by its name",
  load: "the pods can answer as many requests again",
} as const;

/** Until the workload has all its replicas again. Each span ends when: */
export const CAPACITY_STAGES = {
  repaired: "the fault itself is repaired",
  controlPlane: "etcd and the controller manager have leaders again",
  noticed: "the lost pod is marked not Ready",
  decided: "the lost pod is marked for deletion",
  created: "its replacement exists",
  scheduled: "the pod has a node",
  started: "its containers run",
  ready: "it is Ready",
  endpointsIn: "the proxies send requests to it",
} as const;

export type UserStage = keyof typeof USER_STAGES;
export type CapacityStage = keyof typeof CAPACITY_STAGES;

/** Something on the way, at a time after the fault. */
export interface Milestone<Stage extends string> {
  readonly stage: Stage;
  readonly atUs: Micros;
}

/** What one stage took of the whole, in µs after the fault. */
export interface LedgerSpan<Stage extends string = string> {
  readonly stage: Stage;
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/**
 * The spans between milestones, in order of time, from the fault to `endUs`; what lies outside that costs nothing. The
 * last milestone is not before the end, so the lengths add up to `endUs`.
 */
export function spansUpTo<Stage extends string>(
  milestones: readonly Milestone<Stage>[],
  endUs: Micros,
): LedgerSpan<Stage>[] {
  const spans: LedgerSpan<Stage>[] = [];
  let fromUs = 0;
  for (const { stage, atUs } of [...milestones].sort((a, b) => a.atUs - b.atUs)) {
    const toUs = Math.min(atUs, endUs);
    if (toUs <= fromUs) continue;
    spans.push({ stage, fromUs, toUs });
    fromUs = toUs;
  }
  assert(fromUs === endUs, "a ledger's last milestone is its end");
  return spans;
}
