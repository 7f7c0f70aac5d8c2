/** Leader election (§5.2, §5.4.1) with PreVote (dissertation §9.6) and CheckQuorum. */
import { assert } from "../base/assert.ts";
import { isVoter } from "./configuration.ts";
import type { RaftCore } from "./core.ts";
import { broadcastHeartbeat } from "./heartbeat.ts";
import type { PreVote, RequestVote } from "./messages.ts";
import type { VoteResult } from "./quorum.ts";
import { appendAsLeader, broadcastAppend } from "./replication.ts";
import { EMPTY_DATA, type MemberId, NONE } from "./state.ts";

/** Handles a tick on a member that is not the leader, and campaigns if the election timeout has expired. */
export function tickElection(core: RaftCore): void {
  core.electionElapsed += 1;
  if (core.electionElapsed < core.randomizedElectionTicks || !isVoter(core.configuration, core.id)) return;
  core.electionElapsed = 0;
  campaign(core);
}

/**
 * Handles a tick on the leader and sends heartbeats when they are due. Once per election timeout, it checks
 * the quorum and aborts any leadership transfer.
 */
export function tickHeartbeat(core: RaftCore): void {
  core.heartbeatElapsed += 1;
  core.electionElapsed += 1;
  if (core.electionElapsed >= core.config.electionTicks) {
    core.electionElapsed = 0;
    if (core.config.checkQuorum && !quorumWasActive(core)) {
      core.becomeFollower(core.term, NONE);
      return;
    }
    core.leadTransferee = NONE;
  }
  if (core.heartbeatElapsed >= core.config.heartbeatTicks) {
    core.heartbeatElapsed = 0;
    broadcastHeartbeat(core);
  }
}

/** Starts an election or a pre-vote round. It does nothing on a leader or on a member that is not a voter. */
export function campaign(core: RaftCore): void {
  if (core.role === "leader" || !isVoter(core.configuration, core.id)) return;
  if (core.config.preVote) becomePreCandidate(core);
  else becomeCandidate(core);
}

/**
 * Campaigns at the leader's request, skipping the pre-vote round (dissertation §3.10). A member that is
 * already campaigning continues that campaign.
 */
export function handleTimeoutNow(core: RaftCore): void {
  if (core.role === "follower" && isVoter(core.configuration, core.id)) becomeCandidate(core, true);
}

/**
 * Makes a follower forget its leader, so that it is free to vote. This is not allowed with lease-based reads,
 * because the leader relies on its followers not voting during the lease.
 */
export function forgetLeader(core: RaftCore): void {
  if (core.role === "follower" && core.config.readOnlyOption !== "lease-based") core.leader = NONE;
}

/**
 * Returns true if CheckQuorum is on and this member has heard from a leader within the election timeout. It
 * then ignores campaigns in higher terms (dissertation §4.2.3). On a leader, the time is counted from the
 * last quorum check.
 */
export function isInLease(core: RaftCore): boolean {
  return core.config.checkQuorum && core.leader !== NONE && core.electionElapsed < core.config.electionTicks;
}

/**
 * Responds to a vote request in this member's term, or to a PreVote for a later term.
 *
 * Learners vote too. The candidate's configuration may already list this member as a voter, although this
 * member has not yet applied its own promotion. If it did not respond, a group that needs its vote could
 * never elect a leader, and so could never send it that entry. See MsgVote in etcd's raft.go and the
 * learner-must-vote transcript.
 */
export function handleVoteRequest(core: RaftCore, request: PreVote | RequestVote): void {
  const { from, term } = request;
  const mayVote =
    core.votedFor === from ||
    (core.votedFor === NONE && core.leader === NONE) ||
    (request.type === "PreVote" && term > core.term);
  const voteGranted = mayVote && core.log.isUpToDate(request.lastLogTerm, request.lastLogIndex);
  if (request.type === "PreVote") {
    // A pre-vote is not binding, so granting one resets no timer and records nothing.
    const responseTerm = voteGranted ? term : core.term;
    core.sendAfterHardState({
      type: "PreVoteResponse",
      from: core.id,
      to: from,
      term: responseTerm,
      voteGranted,
    });
    return;
  }
  if (voteGranted) {
    core.electionElapsed = 0;
    if (core.votedFor !== from) core.setTermAndVote(core.term, from);
  }
  core.sendAfterHardState({
    type: "RequestVoteResponse",
    from: core.id,
    to: from,
    term: core.term,
    voteGranted,
  });
}

/** Counts a response in the current election or pre-vote round. */
export function handleVoteResponse(core: RaftCore, from: MemberId, voteGranted: boolean): void {
  const wasPreCandidate = core.role === "pre-candidate";
  switch (recordBallot(core, from, voteGranted)) {
    case "pending":
      return;
    case "lost":
      core.becomeFollower(core.term, NONE);
      return;
    case "won":
      if (wasPreCandidate) becomeCandidate(core);
      else becomeLeader(core);
  }
}

/**
 * Counts a candidate's vote for itself, but only once that vote is on disk. Otherwise the only member of a
 * group could become leader, crash, and become leader again in the same term.
 */
export function countOwnVote(core: RaftCore): void {
  if (core.role === "candidate" && core.isHardStateDurable) handleVoteResponse(core, core.id, true);
}

function becomePreCandidate(core: RaftCore): void {
  // Do not call `reset`: the term, the vote and the randomised election timeout all stay the same.
  core.role = "pre-candidate";
  core.leader = NONE;
  core.ballots.fill("none");
  if (recordBallot(core, core.id, true) === "won") becomeCandidate(core);
  else requestVotes(core, false);
}

function becomeCandidate(core: RaftCore, isTransfer = false): void {
  core.reset(core.term + 1);
  core.setTermAndVote(core.term, core.id);
  core.role = "candidate";
  requestVotes(core, isTransfer);
}

function becomeLeader(core: RaftCore): void {
  assert(core.role === "candidate", `${core.role} ${core.id} cannot become leader`);
  core.reset(core.term);
  core.role = "leader";
  core.leader = core.id;
  for (const progress of core.progress) progress.reset(core.log.lastIndex);
  const own = core.progressOf(core.id);
  if (own !== undefined) own.matchIndex = core.log.stableIndex;
  // Any entry that is not known to be committed may be a configuration change, so new changes must wait until
  // the whole current log is committed.
  core.pendingChangeIndex = core.log.lastIndex;
  // Append an empty entry, because a new leader cannot tell which entries of earlier terms are committed
  // until one of its own is (§5.4.2, §8).
  appendAsLeader(core, [EMPTY_DATA]);
  broadcastAppend(core);
}

function recordBallot(core: RaftCore, from: MemberId, granted: boolean): VoteResult {
  const { ballots } = core;
  const i = core.progress.findIndex((progress) => progress.id === from);
  // Only a voter's first response counts.
  if (ballots[i] === "none") ballots[i] = granted ? "granted" : "refused";
  return core.quorumVote((position) => ballots[position] ?? "none");
}

/**
 * Sends vote requests to the voters in this member's configuration. Some may still consider themselves
 * learners (see {@link handleVoteRequest}).
 */
function requestVotes(core: RaftCore, isTransfer: boolean): void {
  const from = core.id;
  const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = core.log;
  for (const { id: to, isVoter, isOutgoing } of core.progress) {
    if (to === from || !(isVoter || isOutgoing)) continue;
    core.sendAfterHardState(
      core.role === "pre-candidate"
        ? { type: "PreVote", from, to, term: core.term + 1, lastLogIndex, lastLogTerm }
        : { type: "RequestVote", from, to, term: core.term, lastLogIndex, lastLogTerm, isTransfer },
    );
  }
}

/**
 * Returns whether a majority, including this leader, was active since the last call, and clears the activity
 * flags.
 */
function quorumWasActive(core: RaftCore): boolean {
  const { progress, id } = core;
  const result = core.quorumVote((i) =>
    progress[i]?.recentActive || progress[i]?.id === id ? "granted" : "refused",
  );
  for (const one of progress) one.recentActive = false;
  return result === "won";
}
