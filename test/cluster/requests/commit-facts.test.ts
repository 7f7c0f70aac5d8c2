import { expect, it } from "vitest";
import type { ApplicationModel } from "../../../src/cluster/applications/rules/model.ts";
import { commitFacts } from "../../../src/cluster/requests/commit-facts.ts";
import { DB, modelWith, type Partly, partly, podRecord, WEB } from "../../hand-made.ts";

/** Each centre has a member, and the primary in a has waited for b. `slow` lists pairs of centres. */
function factsOf(
  slow: readonly string[],
  fields: Partly<ApplicationModel>,
  callerNodes: readonly number[] = [],
) {
  const model = modelWith({
    applications: [
      {
        name: DB,
        serves: "primary",
        primaryIn: [],
        replication: { confirmations: 1 },
        members: [{ workload: DB, role: "member", replicas: 3 }],
        services: [{ namespace: "shop", name: "db" }],
        ...fields,
      },
    ],
    discovery: { calls: [{ from: WEB, namespace: "shop", service: "db" }] },
  });
  const livePods = new Set([
    ...[0, 2, 4].map((node) => podRecord(node, { node, workload: DB })),
    ...callerNodes.map((node) => podRecord(node, { node })),
  ]);
  const slowedPaths = new Set(slow.map((pair) => [...pair].map((name) => "abc".indexOf(name)).join("/")));
  return commitFacts(
    partly({
      of: DB,
      link: { from: 0, to: 1 },
      slowedPaths,
      plan: [{ kind: "confirmed", stages: [[{ from: 2 }], [{ from: 0 }]] }],
    }),
    partly({ model, store: { livePods }, network: { isNodePowered: () => true, connected: () => true } }),
  );
}

it.each<[string[], Partly<ApplicationModel>, object]>([
  [[], {}, { delayedBy: "distance", from: "a", to: "b", isLossy: false, setting: "replication" }],
  [["ab"], {}, { delayedBy: "member", centre: "b" }],
  [["ab"], { replication: { confirmations: 1, replacementUs: 1 } }, { delayedBy: "standby", centre: "b" }],
  [["ab"], { replication: { confirmations: 2 } }, { delayedBy: "everyPath" }],
  [["ab"], { serves: "majority", removal: {} }, { delayedBy: "anyMember", centre: "b" }],
  [["ab"], { serves: "majority", quorum: 3 }, { delayedBy: "everyPath" }],
  [["ab", "ac"], {}, { delayedBy: "primary", centre: "a", successor: "b" }],
  [["ab", "ac"], { primaryIn: [0, 2] }, { delayedBy: "primary", successor: "c" }],
  [["ab", "ac"], { serves: "quorum" }, { delayedBy: "member", centre: "a" }],
  [["ab", "ac", "bc"], { replication: { confirmations: "majority" } }, { delayedBy: "everyPath" }],
])("a commit with the slow links %j and the rule %j has the facts %j", (slow, store, expected) => {
  expect(factsOf(slow, store)).toMatchObject(expected);
});

it.each([
  [[0, -1], "everyPath"],
  [[0, 2], "primary"],
])("moving a primary helps only if it has callers elsewhere (nodes %j)", (nodes, expected) => {
  expect(factsOf(["ab", "ac"], {}, nodes).delayedBy).toBe(expected);
});
