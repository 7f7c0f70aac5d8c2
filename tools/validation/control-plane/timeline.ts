/** Simulates a recording of node crashes and logs the run as the recording's watching client would. */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import { Cluster } from "../../../src/cluster/cluster.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { alignedStartMs, type PassSchedule } from "./passes.ts";
import { horizonUs, type Rebuilt } from "./rebuild.ts";
import type { Recording, TimelineRow } from "./recording.ts";
import { watchRows } from "./watcher.ts";

/**
 * The uncertainty of the inferred start times of the controller's node health checks. Each simulation shifts
 * them by a random amount of up to this much.
 */
const PHASE_KNOWN_TO_MS = 100;

/**
 * Simulates the model of the recorded cluster once. Returns the simulated timeline, which includes the
 * creation of the initial objects.
 */
export function simulateTimeline(
  recording: Recording,
  { model, policy }: Rebuilt,
  schedule: PassSchedule,
  replication: number,
): readonly TimelineRow[] {
  const streams = new RandomStreams(`${model.seed}/${replication}`);
  const cluster = new Cluster(
    { ...model, horizonUs: horizonUs(recording) },
    policy,
    registryWith(),
    streams,
    {},
  );
  pinHeartbeats(recording, cluster);
  pinPasses(cluster, schedule, (2 * streams.stream("validation/phase").uniform() - 1) * PHASE_KNOWN_TO_MS);
  const rows = watchRows(cluster);
  cluster.start();
  cluster.sim.run(Math.ceil(recording.endMs * MILLISECOND));
  return rows;
}

/** Pins the last lease renewal and status report of each crashed node to the recorded times. */
export function pinHeartbeats(recording: Recording, cluster: Cluster): void {
  const ids = new Map(cluster.core.model.topology.nodes.map((node) => [node.name, node.id]));
  for (const crash of recording.crashes) {
    const node = ids.get(crash.node);
    if (node === undefined) continue;
    const silentUntilUs = Math.round(crash.ms * MILLISECOND);
    cluster.leases.pinLease(node, { atUs: Math.round(crash.lastRenewMs * MILLISECOND), silentUntilUs });
    cluster.leases.pinReport(node, { atUs: Math.round(crash.lastStatusMs * MILLISECOND), silentUntilUs });
  }
}

export function pinPasses(cluster: Cluster, recorded: PassSchedule, shiftMs: number): void {
  const periodMs = cluster.core.model.controlPlane.controllerManager.nodeMonitorPeriodUs / MILLISECOND;
  const schedule = { ...recorded, startsMs: recorded.startsMs.map((at) => at + shiftMs) };
  let pinned = false;
  cluster.controllerManager.nodeLifecycle.adjustPassStart = (naturalUs) => {
    if (pinned) return Math.round(alignedStartMs(schedule, naturalUs / MILLISECOND, periodMs) * MILLISECOND);
    // Delay the first simulated node health check until the next recorded one.
    pinned = true;
    const naturalMs = naturalUs / MILLISECOND;
    return Math.round((schedule.startsMs.find((at) => at >= naturalMs) ?? naturalMs) * MILLISECOND);
  };
}
