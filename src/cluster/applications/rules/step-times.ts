/** Upper bounds for the time that the steps on data need by themselves. */
import { type Micros, SECOND } from "../../../base/units/time.ts";
import { linkBetween, type Topology } from "../../../topology/topology.ts";
import type { ApplicationModel, DataStep, RecoveryModel } from "./model.ts";
import { storeOf } from "./places.ts";

/**
 * How long a replica takes to copy a store whose damaged data was restored, if the scenario gives no size or no rate. It
 * moves the same data as the restore of a backup does. Without a backup, only the time for the delayed replica is known.
 */
export function assumedCopyUs({ backups = [], delayedReplica }: RecoveryModel): Micros {
  const timesUs = backups.map(({ restoreUs }) => restoreUs);
  return timesUs.length > 0 ? Math.min(...timesUs) : (delayedReplica?.restoreUs ?? 0);
}

function longestRestoreUs({ backups = [], delayedReplica }: RecoveryModel): Micros {
  const timesUs = backups.map(({ restoreUs, pointInTime }) => restoreUs + (pointInTime?.replayUs ?? 0));
  return Math.max(delayedReplica?.restoreUs ?? 0, ...timesUs);
}

/** Returns how long writes can wait for the replicas after a step `restoreData` has restored damaged data. */
export function longestReplicaWaitUs(
  step: DataStep,
  applications: readonly ApplicationModel[],
  topology: Topology,
): Micros {
  const { recovery = {}, acrossClusters } = storeOf(step.of, applications) ?? {};
  const copyUs = longestCopyUs({ ...step, kind: "rebuildReplica" }, applications, topology);
  // One member of a standby cluster copies the store first, and the others copy it from that one.
  return (acrossClusters ? 2 : 1) * Math.max(copyUs, assumedCopyUs(recovery));
}

/** Returns the time of a step `restoreData` or `rebuildReplica`. */
export function longestCopyUs(
  { kind, of }: DataStep,
  applications: readonly ApplicationModel[],
  topology: Topology,
): Micros {
  const owner = storeOf(of, applications);
  const { recovery = {}, members = [], writesPerSecond = 0 } = owner ?? {};
  const { sizeBytes = 0, writeBytes = 0, copyBytesPerSecond = Infinity } = recovery;
  if (kind === "restoreData") return longestRestoreUs(recovery);
  // At worst, all replicas share the slowest link.
  const podCount = members.reduce((sum, { replicas }) => sum + replicas, 0);
  const replicaCount = Math.max(1, owner?.acrossClusters ? podCount : podCount - 1);
  const rates = topology.centres.flatMap((from) =>
    topology.centres.flatMap((to) =>
      from === to ? [] : (linkBetween(topology, from.id, to.id).bytesPerSecond ?? []),
    ),
  );
  const gain = Math.min(copyBytesPerSecond, Math.min(...rates) / replicaCount) - writesPerSecond * writeBytes;
  return gain > 0 ? Math.ceil((sizeBytes / gain) * SECOND) : 0;
}
