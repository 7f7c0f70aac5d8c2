import type { RaftCore } from "./core.ts";
import type { Heartbeat } from "./messages.ts";

/**
 * Sends a heartbeat to every other member. Its `context` is the number of the latest pending ReadIndex
 * request, so that the responses confirm the leadership for that read.
 */
export function broadcastHeartbeat(core: RaftCore): void {
  const { commitIndex } = core.log;
  const context = core.reads.latestRound;
  for (const progress of core.progress) {
    const { id: to, matchIndex } = progress;
    if (to === core.id) continue;
    // A follower must not commit beyond the index through which its log is known to match.
    const leaderCommit = Math.min(matchIndex, commitIndex);
    core.send({ type: "Heartbeat", from: core.id, to, term: core.term, leaderCommit, context });
  }
}

export function handleHeartbeat(core: RaftCore, message: Heartbeat): void {
  core.log.commitTo(message.leaderCommit);
  core.sendAfterHardState({
    type: "HeartbeatResponse",
    from: core.id,
    to: message.from,
    term: core.term,
    context: message.context,
  });
}
