/** Formats a member's full state as text, for test failures and for comparing two runs. */
import { describeConfiguration } from "./configuration.ts";
import type { RaftCore } from "./core.ts";
import type { Progress } from "./progress.ts";

/**
 * Describes the member's own state, and then its replication progress for each member of the group. The log
 * is summarised by its indexes.
 */
export function describeCore(core: RaftCore): string {
  const { id, role, term, votedFor, leader, log, wal, reads } = core;
  const lines = [
    `${id} ${role} term ${term} vote ${votedFor} leader ${leader} transferee ${core.leadTransferee}`,
    `elapsed ${core.electionElapsed} of ${core.randomizedElectionTicks}, heartbeat ${core.heartbeatElapsed}`,
    `log ${log.firstIndex}..${log.lastIndex} of term ${log.lastTerm}, stable ${log.stableIndex}, commit ${log.commitIndex}, delivered ${core.deliveredIndex}`,
    `writes ${wal.durableSequence} of ${wal.writeSequence}, reads ${reads.isEmpty ? "none" : reads.latestRound}`,
    `configuration at ${core.configuredIndex} (pending ${core.pendingChangeIndex}): ${describeConfiguration(core.configuration)}`,
    ...core.progress.map((progress, i) => `${describeProgress(progress)}, ballot ${core.ballots[i]}`),
  ];
  return lines.join("\n  ");
}

function describeProgress(progress: Progress): string {
  const { id, state, matchIndex, nextIndex, inflights } = progress;
  const flags = [
    progress.recentActive ? "active" : "inactive",
    progress.probeSent ? ", probe sent" : "",
    progress.pendingSnapshot > 0 ? `, snapshot at ${progress.pendingSnapshot}` : "",
  ];
  return `member ${id}: ${state} match ${matchIndex} next ${nextIndex} in flight ${inflights.count} round ${progress.readRound} ${flags.join("")}`;
}
