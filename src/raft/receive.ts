/**
 * Handles an incoming message: first the term rules ("rules for all servers", figure 2), then the handler for
 * its type.
 */
import { AssertionError, unreachable } from "../base/assert.ts";
import type { RaftCore } from "./core.ts";
import { handleTimeoutNow, handleVoteRequest, handleVoteResponse, isInLease } from "./election.ts";
import { handleHeartbeat } from "./heartbeat.ts";
import { handleProposeChange } from "./membership.ts";
import type { AppendEntries, Heartbeat, InstallSnapshot, Message } from "./messages.ts";
import { handleReadIndex } from "./reads.ts";
import {
  handleAppendEntries,
  handleAppendEntriesResponse,
  handleHeartbeatResponse,
  handlePropose,
  notifyStaleLeader,
} from "./replication.ts";
import { handleInstallSnapshot } from "./snapshots.ts";
import { NONE } from "./state.ts";
import { continueTransfer, handleTransferLeadership } from "./transfer.ts";

/** The messages that carry the sender's term. Forwarded proposals and reads do not. */
type TermMessage = Exclude<Message, { type: "Propose" | "ProposeChange" | "ReadIndex" }>;

export function receiveMessage(core: RaftCore, message: Message): void {
  switch (message.type) {
    case "Propose":
      handlePropose(core, message.data, true);
      return;
    case "ProposeChange":
      handleProposeChange(core, message.change, message.data, true);
      return;
    case "ReadIndex":
      handleReadIndex(core, message.from, message.context);
      return;
    default:
      if (applyTermRules(core, message)) dispatch(core, message);
  }
}

/**
 * Applies the "rules for all servers" (figure 2), with the exceptions for PreVote and CheckQuorum. Returns
 * whether the message should be processed further.
 */
function applyTermRules(core: RaftCore, message: TermMessage): boolean {
  if (message.term === core.term) return true;
  if (message.term < core.term) {
    rejectStaleTerm(core, message);
    return false;
  }
  switch (message.type) {
    case "PreVote":
      // A PreVote never changes the term, and a member that recently heard from a leader ignores it.
      return !isInLease(core);
    case "RequestVote":
      if (!message.isTransfer && isInLease(core)) return false;
      core.becomeFollower(message.term, NONE);
      return true;
    case "PreVoteResponse":
      // A granted pre-vote carries the requested future term, which no member has entered yet.
      if (!message.voteGranted) core.becomeFollower(message.term, NONE);
      return true;
    case "AppendEntries":
    case "Heartbeat":
    case "InstallSnapshot":
      core.becomeFollower(message.term, message.from);
      return true;
    default:
      core.becomeFollower(message.term, NONE);
      return true;
  }
}

function rejectStaleTerm(core: RaftCore, message: Message): void {
  const { preVote, checkQuorum } = core.config;
  switch (message.type) {
    case "AppendEntries":
    case "Heartbeat":
    case "InstallSnapshot":
      // With PreVote or CheckQuorum, this member's campaigns would not make the old leader step down. So it
      // responds to the stale message, which tells that leader the newer term.
      if (preVote || checkQuorum) notifyStaleLeader(core, message.from);
      return;
    case "PreVote":
      // Without this rejection, a pre-candidate in an old term would retry forever.
      core.sendAfterHardState({
        type: "PreVoteResponse",
        from: core.id,
        to: message.from,
        term: core.term,
        voteGranted: false,
      });
      return;
    default:
      return;
  }
}

function dispatch(core: RaftCore, message: TermMessage): void {
  switch (message.type) {
    case "PreVote":
    case "RequestVote":
      handleVoteRequest(core, message);
      return;
    case "PreVoteResponse":
      if (core.role === "pre-candidate") handleVoteResponse(core, message.from, message.voteGranted);
      return;
    case "RequestVoteResponse":
      if (core.role === "candidate") handleVoteResponse(core, message.from, message.voteGranted);
      return;
    case "AppendEntries":
      followLeader(core, message);
      handleAppendEntries(core, message);
      return;
    case "Heartbeat":
      followLeader(core, message);
      handleHeartbeat(core, message);
      return;
    case "InstallSnapshot":
      followLeader(core, message);
      handleInstallSnapshot(core, message);
      return;
    case "AppendEntriesResponse":
      if (core.role === "leader" && handleAppendEntriesResponse(core, message))
        continueTransfer(core, message.from);
      return;
    case "HeartbeatResponse":
      if (core.role === "leader") handleHeartbeatResponse(core, message);
      return;
    case "ReadIndexResponse":
      if (core.role === "follower")
        core.effects.readStates.push({ context: message.context, index: message.index });
      return;
    case "TransferLeadership":
      handleTransferLeadership(core, message.transferee);
      return;
    case "TimeoutNow":
      handleTimeoutNow(core);
      return;
    default:
      unreachable(message);
  }
}

/** Accepts the sender as the leader of this term and resets the election timer. */
function followLeader(core: RaftCore, message: AppendEntries | Heartbeat | InstallSnapshot): void {
  if (core.role === "leader")
    throw new AssertionError(`members ${core.id} and ${message.from} both lead in term ${core.term}`);
  if (core.role !== "follower") core.becomeFollower(core.term, message.from);
  core.electionElapsed = 0;
  core.leader = message.from;
}
