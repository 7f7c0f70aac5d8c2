/**
 * A recovery breakdown (ledgers.csv) splits a recovery time into consecutive stages that start at the fault.
 * The stages have no gaps, so they add up exactly to the total.
 *
 * There are two breakdowns for each failure and workload. One ends when the success rate has recovered, and
 * the other when all lost pods are replaced, which is often much later. To add a stage, add its name to one
 * of the tables below and record a milestone where it is reached.
 */
import { assert } from "../assert.ts";
import type { Micros } from "../units/time.ts";

/** The stages until the success rate has recovered, each with the event that ends it. */
export const USER_STAGES = {
  repaired: "the fault is repaired",
  controlPlane: "etcd and the controller manager have leaders again",
  noticed: "the lost pods are marked not Ready",
  endpointsOut: "the lost pods are removed from the EndpointSlices",
  failover: "the application has failed over",
  podsReady: "a new or restarted pod is Ready",
  endpointsIn: "that pod is added to the EndpointSlices",
  proxies: "the proxies have the new endpoints",
  clients: "the clients have failed over to another entry point",
  checks: "the entry point's health checks detect the change",
  name: "DNS sends the users to another centre",
  door: "the virtual IP or route leads to a healthy host",
  balancer: "the load balancers switch to other backends",
  rerouted: "the routers have rerouted the traffic",
  reconnected: "the routers use a repaired link again",
  retransmitted: "TCP retransmits on the new route",
  routes: "the container network has restored its routes",
  names: "the pods can resolve the service's name",
  connections: "the clients give up their dead connections",
  recycled: "the clients replace their connections to the former primary",
  shifted: "an operator has shifted the traffic",
  inFlight: "the requests in progress have ended",
  load: "the pods can handle the load again",
  triggered: "the runbook is triggered",
  reacted: "the operators have decided to act",
  step: "a step of the runbook is done",
} as const;

/** The stages until the workload has all its replicas again, each with the event that ends it. */
export const CAPACITY_STAGES = {
  repaired: "the fault is repaired",
  controlPlane: "etcd and the controller manager have leaders again",
  noticed: "the lost pod is marked not Ready",
  decided: "the lost pod is marked for deletion",
  created: "the replacement is created",
  scheduled: "the replacement is scheduled",
  started: "the replacement's containers have started",
  ready: "the replacement is Ready",
  endpointsIn: "the proxies send requests to the replacement",
  takenOver: "the other clusters had enough Ready pods",
  notNeeded:
    "the workload has all the pods that it wants without a replacement, for example after a scale-down",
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

export interface UserSpan extends StageSpan<UserStage> {
  /** The name of the actor, for the stages of a runbook. */
  readonly runbook?: string;
  /** For the stage `step`, which alone can be empty: what the step does. */
  readonly step?: string;
}

/**
 * Converts the end times of recovery stages (milestones) into consecutive spans from the fault to `endUs`.
 * Times outside that range are clamped, and empty spans are dropped. The last milestone must not be before
 * `endUs`, so that the spans cover the whole range.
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
  assert(fromUs === endUs, "the last milestone of a recovery breakdown is not before its end");
  return spans;
}
