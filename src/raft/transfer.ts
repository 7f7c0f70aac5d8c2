/**
 * Leadership transfer (dissertation §3.10). The leader lets a chosen follower catch up, then asks it to
 * campaign immediately.
 */
import { isVoter } from "./configuration.ts";
import type { RaftCore } from "./core.ts";
import { sendAppend } from "./replication.ts";
import { type MemberId, NONE } from "./state.ts";

/**
 * Starts a leadership transfer to `transferee`, replacing any transfer to another member. The leader accepts
 * no proposals until it steps down or one election timeout has passed. A follower forwards the request to its
 * leader.
 */
export function handleTransferLeadership(core: RaftCore, transferee: MemberId): void {
  if (core.role !== "leader") {
    if (core.role !== "follower" || core.leader === NONE) return;
    const { id: from, term, leader: to } = core;
    core.send({ type: "TransferLeadership", from, to, term, transferee });
    return;
  }
  const progress = core.progressOf(transferee);
  if (
    progress === undefined ||
    !isVoter(core.configuration, transferee) ||
    core.leadTransferee === transferee
  )
    return;
  core.leadTransferee = NONE;
  if (transferee === core.id) return;
  // Restart the timer, because the leader aborts the transfer after one election timeout.
  core.electionElapsed = 0;
  core.leadTransferee = transferee;
  if (progress.matchIndex === core.log.lastIndex) sendTimeoutNow(core, transferee);
  else sendAppend(core, progress, true);
}

/** Sends TimeoutNow once the transferee has acknowledged the whole log. */
export function continueTransfer(core: RaftCore, from: MemberId): void {
  if (core.leadTransferee !== from) return;
  if (core.progressOf(from)?.matchIndex === core.log.lastIndex) sendTimeoutNow(core, from);
}

function sendTimeoutNow(core: RaftCore, to: MemberId): void {
  core.send({ type: "TimeoutNow", from: core.id, to, term: core.term });
}
