/** The one source of advice on the places of a quorum's members, so that no remedy asks for a placement that cannot exist. */
import type { PlacementCause } from "../../base/metrics/cause-facts.ts";
import type { Cause } from "../../base/metrics/causes.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { subjectText } from "../../base/words.ts";
import type { Root } from "../../outages/diagnosis/types.ts";
import { fix, type Remedies, worded } from "./remedy.ts";

/** The causes of all failed requests of the run. */
export type RunCauses = readonly Pick<Cause, "object" | "facts">[];

/** `of` is etcd or an application. */
export function quorumAdvice(of: string, causes: RunCauses): string {
  const members = parseSubject(of).kind === "etcd" ? "the etcd members" : `the members of ${subjectText(of)}`;
  if (causes.some(({ facts }) => facts?.lostOneOfTwoSites))
    return `run ${members} in at least three sites, because in two, one site is always needed for a quorum`;
  const limit = causes
    .map(({ object, facts }) => (object === of ? facts?.placement : undefined))
    .find((placement) => placement?.kind === "tooFewMembers");
  return limit
    ? moreMembersAdvice(limit, subjectText(of))
    : `place ${members} so that a quorum survives this failure`;
}

export function etcdQuorum(causes: RunCauses): Remedies {
  return worded(quorumAdvice("etcd", causes), [
    fix("etcdLayout", "", "etcd"),
    fix("thirdPlaceForEtcd", "", "etcd"),
  ]);
}

export function moreMembersAdvice(
  { over }: Extract<PlacementCause, { kind: "tooFewMembers" }>,
  object: string,
): string {
  return over !== undefined && over.count < 3
    ? `run the members of ${object} in at least three ${over.domain}s`
    : `run an odd number of members of ${object}, at least 3, and spread them evenly`;
}

/** The fixes that `moreMembersAdvice` stands for. */
export function moreMembersFixes({ over }: Extract<Root, { kind: "tooFewMembers" }>): Remedies {
  return [
    // A selector can be what confines the members to fewer than three places.
    (over?.count ?? 3) < 3 ? fix("unpin") : [],
    over?.domain === "site" ? [] : fix("members"),
    over?.domain === "node" && over.count < 3 ? fix("nodes") : fix("thirdPlace"),
  ];
}
