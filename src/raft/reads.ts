/**
 * Linearizable reads without a log entry (§8; dissertation §6.4). The leader records its commit index,
 * confirms that it is still the leader, and lets the read be served once that index is applied. No disk
 * access is needed.
 */
import type { RaftCore } from "./core.ts";
import { broadcastHeartbeat } from "./heartbeat.ts";
import type { Progress } from "./progress.ts";
import { type MemberId, NONE } from "./state.ts";

/**
 * Handles a ReadIndex request that was made on member `from`, which may be this member. If no leader is
 * known, the request is dropped and the caller must retry.
 */
export function handleReadIndex(core: RaftCore, from: MemberId, context: number): void {
  if (core.role === "leader") {
    if (hasCommittedInTerm(core)) startRead(core, from, context);
    // A new leader does not know the commit index until it commits an entry of its own term (§8).
    else core.reads.hold(from, context);
  } else if (core.role === "follower" && core.leader !== NONE) {
    core.send({ type: "ReadIndex", from, to: core.leader, term: 0, context });
  }
}

/** Starts the reads that waited for the leader's first commit in its term. It is called after each commit. */
export function releaseEarlyReads(core: RaftCore): void {
  if (!hasCommittedInTerm(core)) return;
  for (const { from, context } of core.reads.takeEarly()) startRead(core, from, context);
}

/**
 * Records a follower's response to the heartbeats of read round `round`, and answers the reads that a
 * majority has now confirmed. The response shows that the follower still accepted this leader after the read
 * was requested.
 */
export function acknowledgeReads(core: RaftCore, progress: Progress, round: number): void {
  if (round <= progress.readRound) return;
  progress.readRound = round;
  const confirmed = core.quorumIndex((member) =>
    member.id === core.id ? core.reads.latestRound : member.readRound,
  );
  for (const read of core.reads.takeThrough(confirmed)) respond(core, read.from, read.context, read.index);
}

function startRead(core: RaftCore, from: MemberId, context: number): void {
  const index = core.log.commitIndex;
  if (core.config.readOnlyOption === "lease-based" || core.isOnlyVoter) {
    respond(core, from, context, index);
    return;
  }
  core.reads.begin(from, context, index);
  broadcastHeartbeat(core);
}

function respond(core: RaftCore, to: MemberId, context: number, index: number): void {
  if (to === core.id) core.effects.readStates.push({ context, index });
  else core.send({ type: "ReadIndexResponse", from: core.id, to, term: core.term, context, index });
}

function hasCommittedInTerm(core: RaftCore): boolean {
  return core.log.termAt(core.log.commitIndex) === core.term;
}
