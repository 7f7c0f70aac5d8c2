/**
 * Follows the primary and the synchronous standbys of a store while its members move. The rules restate those of
 * `cluster/applications` without time. A sample that they give is simulated before it is reported.
 */
import type { ApplicationModel, ROLES } from "../../cluster/applications/rules/model.js";
import { majorityOf } from "../../cluster/applications/rules/quorum.js";
import { type RandomStream, shuffled } from "../../engine/random.js";

export interface Member {
  /** `namespace/name` */
  readonly key: string;
  readonly traits: (typeof ROLES)[keyof typeof ROLES];
  /** Whether it can be the first primary of a new cluster. */
  readonly startsFirst: boolean;
}

/** The members that elect one primary: those of a store, or of one of its shards. */
export interface RoleGroup {
  readonly application: ApplicationModel;
  readonly members: readonly Member[];
}

export interface Roles {
  readonly group: RoleGroup;
  readonly primary: Member;
  /** It is empty unless the primary chooses the replicas that confirm its writes. */
  readonly synchronous: readonly Member[];
}

export interface Surroundings {
  readonly random: RandomStream;
  centreOf(member: Member): number;
  distanceUs(from: Member, to: Member): number;
}

/** In a new cluster, the primary is in its preferred centre, and the nearest replicas confirm its writes. */
export function firstRoles(usual: Roles, around: Surroundings): Roles {
  const { group } = usual;
  const members = shuffled(group.members, around.random);
  const earlyFirst = members.toSorted((a, b) => Number(b.startsFirst) - Number(a.startsFirst));
  const primary = preferred(earlyFirst, group, around) ?? usual.primary;
  const nearestFirst = members.sort((a, b) => around.distanceUs(primary, a) - around.distanceUs(primary, b));
  return withStandbys(usual, primary, nearestFirst);
}

/** Returns the roles after these pods were away at the same time. No role moves back when they return. */
export function rolesAfterAbsence(roles: Roles, away: ReadonlySet<string>, around: Surroundings): Roles {
  const { group, synchronous } = roles;
  const { election, replication, quorum, shards } = group.application;
  const stays = ({ key }: Member): boolean => !away.has(key);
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

/** Ties go to the first member. */
function preferred(
  members: readonly Member[],
  { application }: RoleGroup,
  around: Surroundings,
): Member | undefined {
  const { primaryIn } = application;
  const rank = (member: Member): number => {
    const index = primaryIn.indexOf(around.centreOf(member));
    return index < 0 ? primaryIn.length : index;
  };
  return members.filter(({ traits }) => traits.canLead).sort((a, b) => rank(a) - rank(b))[0];
}

function withStandbys({ group, synchronous }: Roles, primary: Member, bestFirst: readonly Member[]): Roles {
  const replicas = bestFirst.filter((one) => one !== primary && one.traits.holdsData);
  return { group, primary, synchronous: replicas.slice(0, synchronous.length) };
}
