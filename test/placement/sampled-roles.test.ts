import { expect, it } from "vitest";
import { type ApplicationModel, ROLES } from "../../src/cluster/applications/rules/model.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import {
  type AssignedRoles,
  firstRoles,
  type RoleMember,
  rolesAfterAbsence,
} from "../../src/placement/sampling/roles.ts";
import { type Partly, partly } from "../hand-made.ts";

const member = (key: string): RoleMember => ({
  key,
  traits: key === "w" ? ROLES.arbiter : ROLES.member,
  startsFirst: key === "c",
});
const [A, B] = [member("a"), member("b")];

/** Each member has a centre of its own, and the centres lie on a line. */
const centreOf = ({ key }: RoleMember): number => "abcw".indexOf(key);

/** The primary a has the synchronous standby b. Returns the distinct results of eight seeds, with the primary first. */
function resultsOf(fields: Partly<ApplicationModel>, change: typeof firstRoles): string[] {
  const application = { election: "lease", primaryIn: [], replication: {}, ...fields } as const;
  const roles = partly<AssignedRoles>({
    group: { application, members: [A, B, member("c"), member("w")] },
    primary: A,
    synchronous: [B],
  });
  const results = Array.from({ length: 8 }, (_, seed) => {
    const random = new RandomStreams(String(seed)).stream("roles");
    const { primary, synchronous } = change(roles, {
      random,
      centreOf,
      distanceUs: (from, to) => Math.abs(centreOf(from) - centreOf(to)),
    });
    return [primary, ...synchronous].map(({ key }) => key).join("");
  });
  return [...new Set(results)];
}

it.each([
  [[], "cb"],
  [[0, 2], "ab"],
  [[3, 0], "ab"],
])("a new store that prefers the centres %j has the roles %s", (primaryIn, expected) => {
  expect(resultsOf({ primaryIn }, firstRoles)).toEqual([expected]);
});

it.each<[string, Partly<ApplicationModel>, string]>([
  ["c", {}, "ab"],
  ["b", { replication: { promoteAsync: true } }, "ac"],
  ["a", { primaryIn: [2], replication: { promoteAsync: true } }, "bc"],
  ["a", { election: "none" }, "ab"],
  ["a", { election: "members" }, "bc"],
  ["aw", { election: "members" }, "ab"],
  ["aw", { election: "members", shards: {} }, "bc"],
  ["ab", {}, "ac"],
  ["ab", { replication: { promoteAsync: true } }, "ca"],
])("after the absence of %s, a store with %j has the roles %s", (away, fields, expected) => {
  expect(resultsOf(fields, (roles, around) => rolesAfterAbsence(roles, new Set(away), around))).toEqual([
    expected,
  ]);
});
