import { describe, expect, it } from "vitest";
import type { ApplicationModel, Role } from "../../src/cluster/applications/rules/model.ts";
import type { NamedLoss } from "../../src/outages/survivals.ts";
import { domainsNeeded, exposuresOf, gatheringOf, outagesOf } from "../../src/placement/pools/gathering.ts";
import { type ReplicaRule, replicaRules } from "../../src/placement/pools/replica-rules.ts";

const DB = "statefulset/shop/db";
const ZONES: NamedLoss[] = ["a", "b", "c"].map((of) => ({
  name: `centre ${of}`,
  scope: "centre",
  of,
  nodes: [of],
}));
const ASYNC = { confirmations: 0, timeoutUs: 0, lagUs: 0, promoteAsync: true };

function rulesOf(
  fields: Partial<ApplicationModel>,
  replicas = 3,
  others: [Role, number][] = [],
): ReplicaRule[] {
  const timeUs = { kind: "constant", value: 0 } as const;
  const application: ApplicationModel = {
    name: DB,
    members: [
      { workload: DB, role: "member", replicas },
      ...others.map(([role, count]) => ({ workload: `statefulset/shop/${role}`, role, replicas: count })),
    ],
    serves: "primary",
    election: "lease",
    operators: [],
    detectionUs: timeUs,
    promotionUs: timeUs,
    stepDownUs: timeUs,
    handover: false,
    failsafe: false,
    primaryIn: [],
    replication: ASYNC,
    reportsData: true,
    services: [],
    ...fields,
  };
  return replicaRules({ objects: [], applications: [application] });
}

/** Each placement is written as the zones of the pods, such as `aab`. */
function exposures(rules: readonly ReplicaRule[], placements: string) {
  const layoutOf = (zones: string) =>
    [...zones].map((node, index) => ({ pod: `db-${index}`, workload: DB, node }));
  return exposuresOf(
    rules,
    ZONES,
    placements.split(" ").map((zones) => ({ layout: layoutOf(zones) })),
  );
}

const patroni = rulesOf({});
const raft = rulesOf({ serves: "majority", election: "members" });
const synchronous = rulesOf({ replication: { ...ASYNC, confirmations: 1, promoteAsync: false } });
const shards = rulesOf(
  { shards: { needsAll: true, pods: [0, 1, 2].map((n) => [`db-${n}`, `db-${n + 3}`]) } },
  6,
);
const plain: ReplicaRule[] = [{ of: DB, keeps: "spread", workloads: [DB], size: 3, needed: 1 }];

describe("the rules for replicas", () => {
  it("count an arbiter as a voter, but not as a copy", () => {
    const rules = rulesOf({ election: "members" }, 2, [["arbiter", 1]]);
    expect(rules.filter(({ size, needed }) => needed < size)).toMatchObject([
      { keeps: "quorum", size: 3, needed: 2 },
      { keeps: "copy", size: 2, needed: 1 },
      { keeps: "candidate", size: 2, needed: 1 },
    ]);
  });

  it("need a replica beside the primary if writes wait for it forever", () => {
    const rules = rulesOf({ replication: { ...ASYNC, confirmations: 1, timeoutUs: Infinity } });
    expect(rules).toContainEqual(expect.objectContaining({ keeps: "confirmations", needed: 2 }));
  });
});

describe("planned nodes, compared with today's", () => {
  it.each([
    ["keep a copy in two zones", patroni, "abc", "aab", undefined],
    ["lose every copy in one zone", patroni, "abc", "ccc", "copy"],
    ["lose a quorum in two zones", raft, "abc", "aab", "quorum"],
    ["may lose a primary with its synchronous replica", synchronous, "abc", "aab", "syncCopy"],
    ["lose a shard", shards, "abcbca", "abcacb", "copy"],
    ["lose most masters", shards, "abcbca", "aabbca", "quorum"],
    ["gather a StatefulSet without a profile", plain, "abc", "aab", "spread"],
    ["keep the zones of a StatefulSet without a profile", plain, "aab", "bcc", undefined],
    ["cannot spread a StatefulSet that has shrunk", plain, "abc", "ab", undefined],
    ["need no quorum that today's nodes lose", raft, "aab", "aab", undefined],
    ["still need a copy then", raft, "aab", "aaa", "copy"],
    ["fail if one placement in four does", raft, "abc cba bac acb", "abc abc aab abc", "quorum"],
    ["may be as unlucky as today's", raft, "abc aab abc abc", "aab abc abc abc", undefined],
    [
      "must not always fail where today's seldom do",
      raft,
      `${"abc ".repeat(15)}aab`,
      "aab aab aab aab",
      "quorum",
    ],
    ["must not trade one zone for another", raft, "aab aab aab aab", "abb abb abb abb", "quorum"],
    ["may lose either zone if today's do", raft, "aab abb aab aab", "abb abb abb abb", undefined],
  ])("%s", (_, rules, today, planned, broken) => {
    expect(gatheringOf(exposures(rules, today), exposures(rules, planned))?.keeps).toBe(broken);
  });

  it.each([
    [patroni, "abc", 2],
    [raft, "abc", 3],
    [raft, "aab", 2],
    [plain, "abc aab", 2],
  ])("need a least number of zones: case %#", (rules, today, zones) => {
    expect(Math.max(...exposures(rules, today).map(domainsNeeded))).toBe(zones);
  });

  it("name the application that a loss stops", () => {
    expect(outagesOf(exposures(raft, "aab abb"))).toEqual([{ kind: "quorum", of: DB, lost: "centre a" }]);
    expect(outagesOf(exposures(patroni, "aab"))).toEqual([]);
  });
});
