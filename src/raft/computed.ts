/**
 * The Raft side of computed commits. While a leader and its followers are in step, replicating an entry can have only one
 * outcome, so a host may compute it instead of passing messages. Before anything else happens to these members, the host
 * must record what it has computed:
 *
 * 1. {@link storeComputed} on each member, with the entries that have reached it.
 * 2. {@link commitComputed} on each member, with the last entry that it has applied. A majority must have stored that.
 * 3. {@link resumeReplication} on the leader, which sends whatever was still on its way.
 */
import { assert, present } from "../base/assert.ts";
import { isJoint } from "./configuration.ts";
import type { RaftCore } from "./core.ts";
import { hasWholeLog, isLeaderIdle } from "./idle.ts";
import { broadcastAppend, commitAndBroadcast } from "./replication.ts";
import type { Entry, MemberId } from "./state.ts";

/** How far a follower has applied the log. */
export interface AppliedBy {
  readonly id: MemberId;
  readonly index: number;
}

/**
 * Whether the leader would replicate a new entry to `followers` and to no other member, and they would commit it. The
 * leader sends no entries to a member that it is probing, until that member responds.
 */
export function isInStep(leader: RaftCore, followers: readonly RaftCore[]): boolean {
  if (!isLeaderIdle(leader) || !leader.acceptsProposals || isJoint(leader.configuration)) return false;
  if (leader.log.commitIndex < leader.log.lastIndex) return false;
  if (!followers.every((one) => hasWholeLog(leader, one))) return false;
  const absent = leader.progress.filter(
    ({ id }) => id !== leader.id && !followers.some((one) => one.id === id),
  );
  const absentVoters = absent.filter(({ isVoter }) => isVoter).length;
  return (
    absent.every(({ state }) => state === "probe") && 2 * absentVoters < leader.configuration.voters.length
  );
}

/** Appends entries that are already on the member's disk. None may change the configuration. */
export function storeComputed(core: RaftCore, entries: readonly Entry[]): void {
  core.wal.appendDurable(core.log.lastIndex, entries);
  core.log.appendStable(entries);
}

/** Commits the entries through `index`. The host has applied them, so no effects will contain them. */
export function commitComputed(core: RaftCore, index: number): void {
  assert(core.deliveredIndex <= index, `member ${core.id} has already applied more than ${index}`);
  core.log.commitTo(index);
  core.deliveredIndex = index;
  core.configuredIndex = index;
}

/** Sends no message if every follower has applied the whole log. */
export function resumeReplication(leader: RaftCore, followers: readonly AppliedBy[]): void {
  if (leader.role !== "leader") return;
  const { lastIndex } = leader.log;
  for (const { id, index } of [{ id: leader.id, index: lastIndex }, ...followers])
    present(leader.progressOf(id), "a member that is in step has a progress").maybeUpdate(index);
  if (!commitAndBroadcast(leader) && followers.some(({ index }) => index < lastIndex))
    broadcastAppend(leader);
}
