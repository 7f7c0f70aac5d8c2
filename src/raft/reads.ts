/**
 * Linearizable reads without a log entry (§8; dissertation §6.4). The leader notes its commit index, makes sure that it
 * still leads, and lets the read be served once that index is applied. Nothing of this touches a disk.
 */
import type { RaftCore } from "./core.js";
import { broadcastHeartbeat } from "./heartbeat.js";
import type { Progress } from "./progress.js";
import type { MemberId } from "./types.js";
import { NONE } from "./types.js";

/** A read is asked for, here (`from` is this member) or by the host of another. Where no leader is known it is lost; the host asks again. */
export function handleReadIndex(core: RaftCore, from: MemberId, context: number): void {
  if (core.role === "leader") {
    if (hasCommittedInTerm(core)) startRead(core, from, context);
    // Until then a new leader does not know what is committed (§8).
    else core.reads.hold(from, context);
  } else if (core.role === "follower" && core.leader !== NONE) {
    core.send({ type: "ReadIndex", from, to: core.leader, term: 0, context });
  }
}

/** The leader has committed something: reads that came before the first commit of its term may start. */
export function releaseEarlyReads(core: RaftCore): void {
  if (!hasCommittedInTerm(core)) return;
  for (const { from, context } of core.reads.takeEarly()) startRead(core, from, context);
}

/** A follower answered a heartbeat that carried `round`, so this leader still led when the round began. */
export function acknowledgeReads(core: RaftCore, progress: Progress, round: number): void {
  if (round <= progress.readRound) return;
  progress.readRound = round;
  const confirmed = core.quorumIndex((member) =>
    member.id === core.id ? core.reads.latestRound : member.readRound,
  );
  for (const read of core.reads.takeThrough(confirmed)) answer(core, read.from, read.context, read.index);
}

function startRead(core: RaftCore, from: MemberId, context: number): void {
  const index = core.log.commitIndex;
  if (core.config.readOnlyOption === "lease-based" || core.isOnlyVoter) {
    answer(core, from, context, index);
    return;
  }
  core.reads.begin(from, context, index);
  broadcastHeartbeat(core);
}

function answer(core: RaftCore, to: MemberId, context: number, index: number): void {
  if (to === core.id) core.effects.readStates.push({ context, index });
  else core.send({ type: "ReadIndexResponse", from: core.id, to, term: core.term, context, index });
}

function hasCommittedInTerm(core: RaftCore): boolean {
  return core.log.termAt(core.log.commitIndex) === core.term;
}
