/**
 * Group membership and its changes (Raft paper §6; Ongaro's dissertation §4), as plain data and pure
 * functions.
 */
import {
  type Configuration,
  type ConfigurationChange,
  type MemberChange,
  type MemberId,
  NONE,
} from "./state.ts";

const NO_MEMBERS: readonly MemberId[] = Object.freeze([]);

/** Returns a configuration that is not joint. */
export function simpleConfiguration(
  voters: readonly MemberId[],
  learners: readonly MemberId[] = NO_MEMBERS,
): Configuration {
  return {
    voters: sorted(voters),
    votersOutgoing: NO_MEMBERS,
    learners: sorted(learners),
    learnersNext: NO_MEMBERS,
    autoLeave: false,
  };
}

/** Whether the configuration is joint, so that decisions need a majority of both sets of voters (§6). */
export function isJoint(configuration: Configuration): boolean {
  return configuration.votersOutgoing.length > 0;
}

/** Returns all voters and learners without duplicates, sorted by id. */
export function membersOf(configuration: Configuration): readonly MemberId[] {
  const { voters, votersOutgoing, learners } = configuration;
  return sorted([...new Set([...voters, ...votersOutgoing, ...learners])]);
}

/** Whether the member is an incoming or outgoing voter. */
export function isVoter(configuration: Configuration, id: MemberId): boolean {
  return configuration.voters.includes(id) || configuration.votersOutgoing.includes(id);
}

/** The new configuration, or the reason why the change was rejected. */
export type ChangeResult =
  | { readonly configuration: Configuration; readonly refusal?: undefined }
  | { readonly configuration?: undefined; readonly refusal: string };

/** Applies `change` to a configuration. */
export function changeConfiguration(before: Configuration, change: ConfigurationChange): ChangeResult {
  const { transition, changes } = change;
  if (transition === "auto" && changes.length === 0) return leaveJoint(before);
  if (transition !== "auto" || changes.length > 1)
    return enterJoint(before, changes, transition !== "explicit");
  return applySimpleChange(before, changes);
}

/**
 * Makes a change in one step. It may affect any number of learners but at most one voter, so that the old and
 * new majorities overlap (dissertation §4.1).
 */
export function applySimpleChange(before: Configuration, changes: readonly MemberChange[]): ChangeResult {
  if (isJoint(before)) return { refusal: "a joint configuration must be left first" };
  const after = applyChanges(before, changes);
  if (after.voters.length === 0) return { refusal: "no voter would be left" };
  const joining = after.voters.filter((id) => !before.voters.includes(id)).length;
  const leaving = before.voters.filter((id) => !after.voters.includes(id)).length;
  if (joining + leaving > 1)
    return { refusal: "more than one voter changes, which requires a joint configuration" };
  return { configuration: after };
}

/** Enters a joint configuration, in which both the old and the new voters must agree (§6). */
export function enterJoint(
  before: Configuration,
  changes: readonly MemberChange[],
  autoLeave: boolean,
): ChangeResult {
  if (isJoint(before)) return { refusal: "the configuration is already joint" };
  if (before.voters.length === 0) return { refusal: "a configuration without voters cannot be made joint" };
  const after = applyChanges({ ...before, votersOutgoing: before.voters, autoLeave }, changes);
  if (after.voters.length === 0) return { refusal: "no voter would be left" };
  return { configuration: after };
}

/**
 * Leaves a joint configuration, so that only the new voters remain. The members in `learnersNext` become
 * learners.
 */
export function leaveJoint(before: Configuration): ChangeResult {
  if (!isJoint(before)) return { refusal: "the configuration is not joint" };
  return {
    configuration: simpleConfiguration(before.voters, [...before.learners, ...before.learnersNext]),
  };
}

/**
 * Formats a configuration, for example "1 2 3", "2 3 4 with 1 2 3 (auto-leave)" or "1 2; learners 3; learners
 * next 1".
 */
export function describeConfiguration(configuration: Configuration): string {
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = configuration;
  const joint = isJoint(configuration) ? ` with ${votersOutgoing.join(" ")}` : "";
  const leaving = autoLeave ? " (auto-leave)" : "";
  const learning = learners.length > 0 ? `; learners ${learners.join(" ")}` : "";
  const next = learnersNext.length > 0 ? `; learners next ${learnersNext.join(" ")}` : "";
  return `${voters.join(" ")}${joint}${leaving}${learning}${next}`;
}

/** Applies the changes in order to the incoming voters and the learners. Each change is idempotent. */
function applyChanges(before: Configuration, changes: readonly MemberChange[]): Configuration {
  const voters = new Set(before.voters);
  const learners = new Set(before.learners);
  const learnersNext = new Set(before.learnersNext);
  for (const { type, member } of changes) {
    // etcd sets the member id to 0 to cancel a change that is already in the log.
    if (member === NONE || type === "update") continue;
    if (type === "add-learner" && (learners.has(member) || learnersNext.has(member))) continue;
    voters.delete(member);
    learners.delete(member);
    learnersNext.delete(member);
    if (type === "add-voter") voters.add(member);
    // A member cannot be both voter and learner. So an outgoing voter is put in `learnersNext`, and becomes a
    // learner when the joint configuration ends.
    else if (type === "add-learner")
      (before.votersOutgoing.includes(member) ? learnersNext : learners).add(member);
  }
  return {
    ...before,
    voters: sorted([...voters]),
    learners: sorted([...learners]),
    learnersNext: sorted([...learnersNext]),
  };
}

function sorted(ids: readonly MemberId[]): readonly MemberId[] {
  return ids.slice().sort((a, b) => a - b);
}
