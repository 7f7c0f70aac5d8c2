/**
 * Recovery breakdowns (ledgers.csv) split a recovery time into stages. Each failure and workload has two,
 * because users are often served again long before all lost pods are replaced. A breakdown is a chain of
 * causes that starts at the fault. Its spans have no gaps, so they add up exactly to the total. To add a
 * stage, add its name to one of the tables below and record a milestone where it is reached.
 */
import { assert } from "../assert.js";
import type { Micros } from "../units/time.js";

/** The stages until the success rate has recovered, each with the event that ends it. */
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

/** The stages until the workload has all its replicas again, each with the event that ends it. */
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

/** The end of a stage, in µs after the fault. */
export interface Milestone<Stage extends string> {
  readonly stage: Stage;
  readonly atUs: Micros;
}

/** The period that one stage took, in µs after the fault. */
export interface StageSpan<Stage extends string = string> {
  readonly stage: Stage;
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/**
 * Converts milestones into consecutive spans from the fault to `endUs`. Times outside that range are clamped,
 * and empty spans are dropped. The last milestone must not be before `endUs`, so that the lengths add up to
 * it.
 */
export function spansUpTo<Stage extends string>(
  milestones: readonly Milestone<Stage>[],
  endUs: Micros,
): StageSpan<Stage>[] {
  const spans: StageSpan<Stage>[] = [];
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
