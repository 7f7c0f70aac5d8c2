/** Log compaction (§7): taking snapshots, and sending them to followers that are behind the compacted log. */
import { assert } from "../base/assert.ts";
import { membersOf } from "./configuration.ts";
import type { RaftCore } from "./core.ts";
import type { InstallSnapshot } from "./messages.ts";
import type { Progress } from "./progress.ts";
import type { MemberId, Snapshot } from "./state.ts";

/**
 * Records that the caller has saved its state machine at `index`, and discards the log entries through
 * `compactThrough`. `compactThrough` may be lower than `index`, so that slightly lagging followers can still
 * catch up from the log.
 */
export function takeSnapshot(core: RaftCore, index: number, compactThrough: number, isSaved: boolean): void {
  const { log } = core;
  const before = core.snapshot?.index ?? 0;
  assert(
    index > before && index <= core.deliveredIndex,
    `no snapshot at ${index} is possible: the last one is at ${before} and the applied index is ${core.deliveredIndex}`,
  );
  assert(compactThrough <= index, `compaction through ${compactThrough} is beyond the snapshot at ${index}`);
  const snapshot: Snapshot = {
    index,
    term: log.termAt(index),
    configuration: core.configurationAt(index),
  };
  core.snapshot = snapshot;
  if (isSaved) core.wal.writeSnapshot(core.term, core.votedFor, log.commitIndex, snapshot, false);
  if (compactThrough >= log.firstIndex) log.compact(compactThrough);
}

/**
 * Sends a snapshot to a follower that is behind the compacted log, provided that the follower is active. As
 * in etcd's server, the snapshot is of the currently applied state, not the one taken at the last compaction.
 * Returns whether it was sent.
 */
export function sendSnapshot(core: RaftCore, progress: Progress): boolean {
  if (!progress.recentActive) return false;
  const { deliveredIndex: index, log } = core;
  const configuration = core.configurationAt(index);
  // A follower ignores a snapshot whose configuration does not include it.
  if (!membersOf(configuration).includes(progress.id)) return false;
  const snapshot: Snapshot = { index, term: log.termAt(index), configuration };
  progress.becomeSnapshot(index);
  core.send({ type: "InstallSnapshot", from: core.id, to: progress.id, term: core.term, snapshot });
  return true;
}

/**
 * Replaces a follower's log with the leader's snapshot. The log is kept if it already contains the snapshot's
 * last entry or has committed beyond it, or if the snapshot's configuration does not include this member.
 */
export function handleInstallSnapshot(core: RaftCore, message: InstallSnapshot): void {
  const { log } = core;
  const { snapshot } = message;
  if (snapshot.index > log.commitIndex && membersOf(snapshot.configuration).includes(core.id)) {
    if (log.termAt(snapshot.index) === snapshot.term) log.commitTo(snapshot.index);
    else {
      core.install(snapshot);
      core.acknowledge(message.from, log.lastIndex);
      return;
    }
  }
  core.acknowledge(message.from, log.commitIndex);
}

/**
 * Handles the transport's report on a snapshot. Whether or not it was delivered, the leader resumes probing
 * at the next heartbeat.
 */
export function handleSnapshotReport(core: RaftCore, member: MemberId, isDelivered: boolean): void {
  const progress = core.progressOf(member);
  if (progress?.state !== "snapshot") return;
  if (!isDelivered) progress.pendingSnapshot = 0;
  progress.becomeProbe();
  progress.probeSent = true;
}
