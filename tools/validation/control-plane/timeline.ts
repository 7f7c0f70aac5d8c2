/** One simulated run of a recording, noted down as a watching client of the same kind would note it. */

import { MILLISECOND } from "../../../src/base/units/time.js";
import { Cluster } from "../../../src/cluster/cluster.js";
import { RandomStreams } from "../../../src/engine/random.js";
import { registryWith } from "../../../src/policies/registry.js";
import { movedTo, type PassRhythm } from "./passes.js";
import { horizonUs, type Rebuilt } from "./rebuild.js";
import type { Recording, TimelineRow } from "./recording.js";
import { watchRows } from "./watcher.js";

/** The beginnings of passes are known to about so much: steps between them and their first word are noisy. */
const PHASE_KNOWN_TO_MS = 100;

/** Simulates replication `replication` of the rebuilt cluster; rows in ms, initial objects included. */
export function simulateTimeline(
  recording: Recording,
  { model, policy }: Rebuilt,
  rhythm: PassRhythm,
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
  pinPasses(cluster, rhythm, (2 * streams.stream("validation/phase").uniform() - 1) * PHASE_KNOWN_TO_MS);
  const rows = watchRows(cluster);
  cluster.start();
  cluster.sim.run(Math.ceil(recording.endMs * MILLISECOND));
  return rows;
}

/** Crashed nodes keep to the last renewal and the last report that the recording gives. */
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

export function pinPasses(cluster: Cluster, recorded: PassRhythm, shiftMs: number): void {
  const periodMs = cluster.core.model.controlPlane.controllerManager.nodeMonitorPeriodUs / MILLISECOND;
  const rhythm = { ...recorded, startsMs: recorded.startsMs.map((at) => at + shiftMs) };
  let pinned = false;
  cluster.controllerManager.nodeLifecycle.adjustPassStart = (naturalUs) => {
    if (pinned) return Math.round(movedTo(rhythm, naturalUs / MILLISECOND, periodMs) * MILLISECOND);
    // The first pass waits for the first recorded one.
    pinned = true;
    const naturalMs = naturalUs / MILLISECOND;
    return Math.round((rhythm.startsMs.find((at) => at >= naturalMs) ?? naturalMs) * MILLISECOND);
  };
}
