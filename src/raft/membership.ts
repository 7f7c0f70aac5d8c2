/**
 * Configuration changes (§6; dissertation §4). The leader appends a change to the log, and each member
 * applies it when it learns that the entry is committed.
 */
import { assert } from "../base/assert.ts";
import { changeConfiguration, isJoint } from "./configuration.ts";
import type { RaftCore } from "./core.ts";
import { appendAsLeader, broadcastAppend, commitAndBroadcast, sendAppend } from "./replication.ts";
import { type ConfigurationChange, EMPTY_DATA, type Entry, LEAVE_JOINT, NONE } from "./state.ts";

/**
 * Handles a proposed configuration change. A leader appends it and a follower forwards it, as with any other
 * proposal. As in etcd, an invalid change is replaced by an empty entry, so the proposer must inspect the
 * configuration to learn the outcome.
 */
export function handleProposeChange(
  core: RaftCore,
  change: ConfigurationChange,
  data: number,
  isForwarded: boolean,
): void {
  if (core.role === "leader") {
    if (core.acceptsProposals) appendChange(core, change, data);
    else if (!isForwarded) core.effects.dropped.push(data);
  } else if (core.leader !== NONE) {
    core.send({ type: "ProposeChange", from: core.id, to: core.leader, term: 0, change, data });
  } else {
    core.effects.dropped.push(data);
  }
}

/**
 * Applies the configuration changes that were committed in this step. On a leader, the new quorum may commit
 * further entries. The leader also proposes leaving a joint configuration that has `autoLeave` set.
 */
export function applyCommittedChanges(core: RaftCore): void {
  const { log } = core;
  while (core.configuredIndex < log.commitIndex) {
    core.configuredIndex += 1;
    const entry = log.entry(core.configuredIndex);
    if (entry.change !== undefined) applyChange(core, entry, entry.change);
  }
  if (core.configuration.autoLeave && core.role === "leader") leaveIfDue(core);
}

function appendChange(core: RaftCore, change: ConfigurationChange, data: number): void {
  if (core.config.checksConfigurationChanges && !isValidChange(core, change)) {
    appendAsLeader(core, [EMPTY_DATA]);
  } else {
    const index = core.log.lastIndex + 1;
    core.pendingChangeIndex = index;
    core.writeEntries(index - 1, [{ term: core.term, index, data, change }]);
  }
  broadcastAppend(core);
}

function isValidChange(core: RaftCore, change: ConfigurationChange): boolean {
  return (
    core.pendingChangeIndex <= core.configuredIndex &&
    changeConfiguration(core.configuration, change).refusal === undefined
  );
}

function applyChange(core: RaftCore, entry: Entry, change: ConfigurationChange): void {
  const { configuration, refusal } = changeConfiguration(core.configuration, change);
  assert(configuration !== undefined, `the change at index ${entry.index} cannot be made: ${refusal}`);
  core.switchToConfiguration(configuration);
  if (core.role !== "leader") return;
  const own = core.progressOf(core.id);
  if (own === undefined || !(own.isVoter || own.isOutgoing)) {
    if (core.config.stepDownOnRemoval) core.becomeFollower(core.term, NONE);
    return;
  }
  if (!commitAndBroadcast(core)) {
    // Probe new members immediately instead of waiting for the next heartbeat.
    for (const progress of core.progress) if (progress.id !== core.id) sendAppend(core, progress, false);
  }
  const transferee = core.progressOf(core.leadTransferee);
  if (transferee === undefined || !(transferee.isVoter || transferee.isOutgoing)) core.leadTransferee = NONE;
}

/**
 * Proposes leaving the joint configuration once no other change is pending. A leader that cannot accept
 * proposals retries on its next step.
 */
function leaveIfDue(core: RaftCore): void {
  if (!isJoint(core.configuration) || core.configuredIndex < core.pendingChangeIndex) return;
  if (core.acceptsProposals) appendChange(core, LEAVE_JOINT, EMPTY_DATA);
}
