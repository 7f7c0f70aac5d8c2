/** Log replication (§5.3), commitment (§5.4.2) and the leader's flow control for each follower. */
import type { RaftCore } from "./core.ts";
import type { AppendEntries, AppendEntriesResponse, HeartbeatResponse } from "./messages.ts";
import type { Progress } from "./progress.ts";
import { acknowledgeReads, releaseEarlyReads } from "./reads.ts";
import { sendSnapshot } from "./snapshots.ts";
import { type Entry, type MemberId, NONE } from "./state.ts";

/**
 * A shared empty list. It is not frozen, because one frozen array would make V8 use a slow path for the
 * entries of all messages.
 */
const NO_ENTRIES: readonly Entry[] = [];

/**
 * Handles proposals. A leader appends them, and a follower forwards them to the leader. They are dropped if
 * no leader is known, or if the leader is transferring leadership or has been removed from the group. A
 * leader reports only its own dropped proposals, so forwarded ones are lost without notice.
 */
export function handlePropose(core: RaftCore, data: readonly number[], isForwarded: boolean): void {
  if (core.role === "leader") {
    if (!core.acceptsProposals) {
      if (!isForwarded) for (const item of data) core.effects.dropped.push(item);
      return;
    }
    appendAsLeader(core, data);
    broadcastAppend(core);
  } else if (core.leader !== NONE) {
    core.send({ type: "Propose", from: core.id, to: core.leader, term: 0, data });
  } else {
    for (const item of data) core.effects.dropped.push(item);
  }
}

/**
 * Appends entries of the leader's term to its own log. They count towards a majority once they are durable.
 */
export function appendAsLeader(core: RaftCore, data: readonly number[]): void {
  const lastKept = core.log.lastIndex;
  const entries = data.map((item, i): Entry => ({ term: core.term, index: lastKept + 1 + i, data: item }));
  core.writeEntries(lastKept, entries);
}

export function broadcastAppend(core: RaftCore): void {
  for (const progress of core.progress) {
    if (progress.id !== core.id) sendAppend(core, progress, true);
  }
}

/** Counts the stable part of the leader's own log towards the majority (§5.3), after its fsync completes. */
export function handleOwnPersisted(core: RaftCore): void {
  const own = core.progressOf(core.id);
  if (own?.maybeUpdate(core.log.stableIndex)) commitAndBroadcast(core);
}

/**
 * Appends the leader's entries on a follower, or rejects them with a hint of how far back the leader must go.
 */
export function handleAppendEntries(core: RaftCore, message: AppendEntries): void {
  const { prevLogIndex, prevLogTerm, entries } = message;
  const { log } = core;
  if (prevLogIndex < log.commitIndex) {
    // The message is stale, because this member has already committed beyond `prevLogIndex`. Reply with the
    // commit index.
    core.acknowledge(message.from, log.commitIndex);
    return;
  }
  if (log.termAt(prevLogIndex) !== prevLogTerm) {
    rejectAppend(core, message);
    return;
  }
  const lastNew = prevLogIndex + entries.length;
  const commitIndex = Math.max(log.commitIndex, Math.min(message.leaderCommit, lastNew));
  const firstNew = log.firstNew(entries);
  if (firstNew < entries.length) {
    const added = firstNew === 0 ? entries : entries.slice(firstNew);
    core.writeEntries(prevLogIndex + firstNew, added, commitIndex);
  }
  log.commitTo(commitIndex);
  core.acknowledge(message.from, lastNew);
}

/**
 * Updates the leader's progress for a follower from its response. Returns true if the follower's match index
 * advanced or it left the probe state.
 */
export function handleAppendEntriesResponse(core: RaftCore, message: AppendEntriesResponse): boolean {
  const progress = core.progressOf(message.from);
  if (progress === undefined) return false;
  progress.recentActive = true;
  if (message.success) return handleAcknowledgement(core, progress, message.index);
  handleRejection(core, progress, message);
  return false;
}

/**
 * Marks the follower as active and allows another probe. If the limit of in-flight appends is reached, it
 * also frees one slot, so that a lost message cannot block replication permanently.
 */
export function handleHeartbeatResponse(core: RaftCore, message: HeartbeatResponse): void {
  const progress = core.progressOf(message.from);
  if (progress === undefined) return;
  progress.recentActive = true;
  progress.probeSent = false;
  if (progress.state === "replicate" && progress.inflights.isFull) progress.inflights.freeFirst();
  // In the replicate state this append may be empty. Its rejection reveals that an earlier one was lost.
  if (progress.matchIndex < core.log.lastIndex || progress.state === "probe")
    sendAppend(core, progress, true);
  if (message.context > 0) acknowledgeReads(core, progress, message.context);
}

/**
 * Goes back to probing an unreachable follower, because entries that were sent optimistically may be lost.
 */
export function handleUnreachable(core: RaftCore, member: MemberId): void {
  const progress = core.progressOf(member);
  if (progress?.state === "replicate") progress.becomeProbe();
}

/** Sends the current term to a leader of an older term, so that it steps down. */
export function notifyStaleLeader(core: RaftCore, to: MemberId): void {
  core.sendAfterHardState({
    type: "AppendEntriesResponse",
    from: core.id,
    to,
    term: core.term,
    success: true,
    index: 0,
    hintIndex: 0,
    hintTerm: 0,
  });
}

function handleAcknowledgement(core: RaftCore, progress: Progress, index: number): boolean {
  const wasPaused = progress.isPaused;
  const hasAdvanced = progress.maybeUpdate(index);
  // A response that only confirms the known match index also ends probing, unless that index is 0.
  const endsProbe = progress.state === "probe" && index > 0 && index === progress.matchIndex;
  if (!hasAdvanced && !endsProbe) return false;
  if (progress.state === "replicate") progress.inflights.freeThrough(index);
  // In the snapshot state, resume replication as soon as the follower's log reaches the start of the leader's
  // log. It does not matter whether the follower got there through the pending snapshot or another one.
  else if (progress.state === "probe" || index + 1 >= core.log.firstIndex) progress.becomeReplicate();
  if (!(hasAdvanced && commitAndBroadcast(core)) && wasPaused) {
    // The follower may have missed the latest commit index while it was paused.
    sendAppend(core, progress, true);
  }
  while (sendAppend(core, progress, false)) {
    // Keep sending until there are no more entries or flow control pauses the follower.
  }
  return true;
}

function handleRejection(core: RaftCore, progress: Progress, message: AppendEntriesResponse): void {
  // Refine the follower's hint with the terms in the leader's own log, which may rule out further indexes
  // (§5.3).
  const hint =
    message.hintTerm > 0
      ? core.log.findConflictByTerm(message.hintIndex, message.hintTerm)
      : message.hintIndex;
  if (!progress.maybeDecrease(message.index, hint)) return;
  if (progress.state === "replicate") progress.becomeProbe();
  sendAppend(core, progress, true);
}

/**
 * Sends the entries from `nextIndex` unless flow control prevents it. An empty append is sent only with
 * `evenIfEmpty`. Returns whether a message was sent.
 */
export function sendAppend(core: RaftCore, progress: Progress, evenIfEmpty: boolean): boolean {
  if (progress.isPaused) return false;
  const { log, id: from, term } = core;
  const prevLogIndex = progress.nextIndex - 1;
  if (prevLogIndex < log.firstIndex - 1) return sendSnapshot(core, progress);
  const isEmpty = prevLogIndex >= log.lastIndex;
  if (isEmpty && !evenIfEmpty) return false;
  const entries = isEmpty ? NO_ENTRIES : log.slice(progress.nextIndex, core.config.entriesPerMessageMax);
  if (!isEmpty) {
    if (progress.state === "replicate") {
      progress.nextIndex += entries.length;
      progress.inflights.add(prevLogIndex + entries.length);
    } else {
      progress.probeSent = true;
    }
  }
  core.send({
    type: "AppendEntries",
    from,
    to: progress.id,
    term,
    prevLogIndex,
    prevLogTerm: log.termAt(prevLogIndex),
    entries,
    leaderCommit: log.commitIndex,
  });
  return true;
}

/**
 * Commits the entries that are durable on a majority and notifies the followers. Returns whether the commit
 * index advanced.
 */
export function commitAndBroadcast(core: RaftCore): boolean {
  if (!maybeCommit(core)) return false;
  releaseEarlyReads(core);
  broadcastAppend(core);
  return true;
}

/**
 * Commits the entries that are durable on a majority, provided that the last one is from this term (§5.4.2).
 * Returns whether the commit index advanced.
 */
function maybeCommit(core: RaftCore): boolean {
  if (core.log.commitIndex === core.log.lastIndex) return false;
  const index = core.quorumIndex(matchIndexOf);
  if (index <= core.log.commitIndex || core.log.termAt(index) !== core.term) return false;
  core.log.commitTo(index);
  return true;
}

function matchIndexOf(progress: Progress): number {
  return progress.matchIndex;
}

function rejectAppend(core: RaftCore, message: AppendEntries): void {
  const { log } = core;
  const hintIndex = log.findConflictByTerm(
    Math.min(message.prevLogIndex, log.lastIndex),
    message.prevLogTerm,
  );
  core.sendAfterHardState({
    type: "AppendEntriesResponse",
    from: core.id,
    to: message.from,
    term: core.term,
    success: false,
    index: message.prevLogIndex,
    hintIndex,
    hintTerm: Math.max(log.termAt(hintIndex), 0),
  });
}
