/**
 * Ends a run as soon as nothing more can change. A cluster at rest still renews its leases, monitors its nodes and
 * collects garbage, and those timers are most of the events of a long run.
 *
 * Whatever one of them does to the cluster takes an event of another kind, such as an API request. If there has been
 * none for longer than their timeouts, and none is scheduled, they have nothing left to find. The results then equal
 * those of the whole run, except for the number of events.
 */
import type { Micros } from "../base/units/time.js";
import type { Cluster } from "./cluster.js";
import { QUARANTINE_US } from "./controllers/pod-gc.js";
import type { EventName } from "./events.js";
import type { Model } from "./model/model.js";

const TIMERS: readonly EventName[] = [
  "controller-elector-tick",
  "scheduler-elector-tick",
  "monitor-pass",
  "monitor-pass-end",
  "pod-gc",
];

export function endWhenAtRest({ sim, leases, core }: Cluster): void {
  const { controlPlane } = core.model;
  // The members of etcd keep their events in a list of their own.
  if (controlPlane.etcd.members.length > 0) return;
  // With so short a grace period, a healthy node can be marked NotReady at any time.
  if (controlPlane.controllerManager.nodeMonitorGracePeriodUs < leases.longestGapUs) return;
  const timers = new Set(TIMERS.map((name) => sim.kinds[name]));
  const isTimer = (kind: number): boolean => timers.has(kind);
  const waitUs = longestTimeoutUs(controlPlane);
  let restsFromUs = waitUs;
  sim.observe((name) => {
    if (!TIMERS.includes(name)) restsFromUs = sim.now + waitUs;
    if (sim.now < restsFromUs) return;
    restsFromUs = sim.nextTimeExcept(isTimer);
    if (restsFromUs > sim.until) sim.skipToEnd();
  });
}

/** An upper bound on the time from a change until one of the timers acts on it. */
function longestTimeoutUs({ controllerManager, scheduler }: Model["controlPlane"]): Micros {
  const { nodeMonitorGracePeriodUs, nodeMonitorPeriodUs, podGcPeriodUs } = controllerManager;
  return Math.max(
    nodeMonitorGracePeriodUs + 4 * nodeMonitorPeriodUs,
    QUARANTINE_US + 3 * podGcPeriodUs,
    ...[controllerManager, scheduler].map(
      ({ leaderElection: { leaseDurationUs, renewDeadlineUs, retryPeriodUs } }) =>
        2 * (leaseDurationUs + renewDeadlineUs + 2 * retryPeriodUs),
    ),
  );
}
