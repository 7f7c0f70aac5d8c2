/**
 * Follows the primary and the synchronous standbys of a store while its members move. The rules restate those of
 * `cluster/applications` without time. A sample that they give is simulated before it is reported.
 */
import type { ApplicationModel, ROLES } from "../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { type RandomStream, shuffled } from "../../engine/random.ts";

export interface RoleMember {
  /** `namespace/name` */
  readonly key: string;
  readonly traits: (typeof ROLES)[keyof typeof ROLES];
  /** Whether it can be the first primary of a new cluster. */
  readonly startsFirst: boolean;
}

/** The members that elect one primary: those of a store, or of one of its shards. */
export interface RoleGroup {
  readonly application: ApplicationModel;
  readonly members: readonly RoleMember[];
}

export interface AssignedRoles {
  readonly group: RoleGroup;
  readonly primary: RoleMember;
  /** It is empty unless the primary chooses the replicas that confirm its writes. */
  readonly synchronous: readonly RoleMember[];
}

export interface RoleContext {
  readonly random: RandomStream;
  centreOf(member: RoleMember): number;
  distanceUs(from: RoleMember, to: RoleMember): number;
}

/** In a new cluster, the primary is in its preferred centre, and the nearest replicas confirm its writes. */
export function firstRoles(usual: AssignedRoles, around: RoleContext): AssignedRoles {
  const { group } = usual;
  const members = shuffled(group.members, around.random);
  const earlyFirst = members.toSorted((a, b) => Number(b.startsFirst) - Number(a.startsFirst));
  const primary = preferred(earlyFirst, group, around) ?? usual.primary;
  const nearestFirst = members.sort((a, b) => around.distanceUs(primary, a) - around.distanceUs(primary, b));
  return withStandbys(usual, primary, nearestFirst);
}

/** Returns the roles after these pods were away at the same time. No role moves back when they return. */
export function rolesAfterAbsence(
  roles: AssignedRoles,
  away: ReadonlySet<string>,
  around: RoleContext,
): AssignedRoles {
  const { group, synchronous } = roles;
  const { election, replication, quorum, shards } = group.application;
  const stays = ({ key }: RoleMember): boolean => !away.has(key);
  if ([roles.primary, ...synchronous].every(stays)) return roles;
  const voters = group.members.filter(({ traits }) => traits.votes);
  const lacksQuorum =
    election === "members" && !shards && voters.filter(stays).length < (quorum ?? majorityOf(voters.length));
  const staying = shuffled(group.members.filter(stays), around.random);
  const inStep = synchronous.filter(stays);
  const promotesAny = inStep.length === 0 && (synchronous.length === 0 || replication.promoteAsync);
  const primary =
    stays(roles.primary) || election === "none" || lacksQuorum
      ? roles.primary
      : (preferred(promotesAny ? staying : inStep, group, around) ?? roles.primary);
  return withStandbys(roles, primary, [...new Set([...inStep, ...staying, ...group.members])]);
}

/** Nothing changes if the primary is there already, or if no member there can lead. */
export function rolesWithPrimaryIn(
  roles: AssignedRoles,
  centres: readonly number[],
  around: RoleContext,
): AssignedRoles {
  const { group, primary, synchronous } = roles;
  const isThere = (member: RoleMember): boolean => centres.includes(around.centreOf(member));
  const members = [...new Set([...synchronous, ...shuffled(group.members, around.random)])];
  const successor = isThere(primary) ? undefined : preferred(members.filter(isThere), group, around);
  return successor ? withStandbys(roles, successor, members) : roles;
}

/** Ties go to the first member. */
function preferred(
  members: readonly RoleMember[],
  { application }: RoleGroup,
  around: RoleContext,
): RoleMember | undefined {
  const { primaryIn } = application;
  const rank = (member: RoleMember): number => {
    const index = primaryIn.indexOf(around.centreOf(member));
    return index < 0 ? primaryIn.length : index;
  };
  return members.filter(({ traits }) => traits.canLead).sort((a, b) => rank(a) - rank(b))[0];
}

function withStandbys(
  { group, synchronous }: AssignedRoles,
  primary: RoleMember,
  bestFirst: readonly RoleMember[],
): AssignedRoles {
  const replicas = bestFirst.filter((one) => one !== primary && one.traits.holdsData);
  return { group, primary, synchronous: replicas.slice(0, synchronous.length) };
}
