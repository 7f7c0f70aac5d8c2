import { describe, expect, it } from "vitest";
import { Confirmations } from "../../../src/cluster/applications/confirmations.ts";
import type { Member } from "../../../src/cluster/applications/members.ts";
import type { ReplicationModel, StoreModel } from "../../../src/cluster/applications/rules/model.ts";
import { partly, seconds } from "../../hand-made.ts";
import { threeMembers } from "./hand-made-members.ts";

const TIMEOUT = { timeoutUs: seconds(10) };
const REPLACEMENT = { replacementUs: seconds(30) };

/** It is 100s, and a has acknowledged writes with the replicas b and c. By default, one must confirm. */
function ruleOf(fields: Partial<ReplicationModel>, model: Partial<StoreModel> = {}) {
  const store = threeMembers({ heartbeats: { hasTimedOut: () => false, hasLostMembership: () => false } });
  const rule = new Confirmations<Member>(
    partly({ sim: store.sim }),
    partly({ serves: "primary", election: "operator", ...model }),
    partly({ confirmations: 1, timeoutUs: Infinity, ...fields }),
    store.members,
  );
  const follow = (replicas: Member[], situation = {}): boolean =>
    rule.follow(store.a, replicas, {
      isNewLeader: false,
      isRelaxed: false,
      isStarting: false,
      congested: [],
      ...situation,
    });
  follow([store.b, store.c]);
  rule.acknowledged();
  store.sim.now = seconds(100);
  return { ...store, rule, follow };
}

describe("after the loss of the nearest replica at 100s, writes", () => {
  it.each<[string, Partial<ReplicationModel>, object, number]>([
    ["continue with the other", {}, {}, 100],
    ["continue with a majority", { confirmations: "majority" }, {}, 100],
    ["wait until a named one is replaced", REPLACEMENT, {}, 130],
    ["stop if both must confirm", { confirmations: 2 }, {}, Infinity],
    ["stop if its centre must confirm", { centre: 1 }, {}, Infinity],
    ["do not wait for the primary's own centre", { centre: 0 }, {}, 100],
    ["wait for the timeout", { confirmations: 2, ...TIMEOUT }, {}, 110],
    ["do not wait under a new primary", { confirmations: 2, ...TIMEOUT }, { isNewLeader: true }, 100],
    ["do not wait under a relaxed rule", { confirmations: 2, ...REPLACEMENT }, { isRelaxed: true }, 100],
  ])("%s", (_, fields, situation, resumes) => {
    const { rule, follow, b, c, cutOff, sim } = ruleOf(fields);
    cutOff.add(b);
    expect(follow([c], situation) ? sim.now : rule.waitsUntilUs).toBe(seconds(resumes));
    sim.now = seconds(Math.min(resumes, 1000));
    expect(follow([c], situation)).toBe(resumes < Infinity);
  });
});

it.each([
  [{}, [2, 1]],
  [{ commit: { awaits: "first" } }, [1]],
] as const)("a store with %j awaits one of the centres %j once c is nearer", (model, to) => {
  const { rule, follow, b, c } = ruleOf({}, model);
  follow([c, b]);
  expect(rule.waitFrom(0, [c, b])).toEqual({ from: 0, to, count: 1 });
});

it.each([
  [{}, 1],
  [TIMEOUT, 0],
])("a rule with %j keeps %d congested replicas", (fields, count) => {
  const { rule, follow, b } = ruleOf(fields);
  expect(follow([b], { congested: [b] })).toBe(true);
  expect(rule.confirming).toHaveLength(count);
  expect([rule.canBeMetBy([b]), rule.canBeMetBy([])]).toEqual([true, count === 0]);
});

it.each([false, true])(
  "a primary without its lock gives up its standby only with promoteAsync (%s)",
  (promoteAsync) => {
    const { follow, a, cutOff } = ruleOf({ timeoutUs: 0, promoteAsync }, { election: "lease" });
    cutOff.add(a);
    expect(follow([])).toBe(promoteAsync);
  },
);

it.each([
  [{}, [true, false, false]],
  [{ confirmations: 2 }, [true, true, false]],
  [REPLACEMENT, [false, false, false]],
  [{ confirmations: 0 }, [true, true, true]],
])(
  "with %j, c is safe to promote beside b, without b, and after another promotion: %j",
  (fields, [beside, alone, later]) => {
    const { rule, b, c, stopped } = ruleOf(fields);
    expect(rule.isRecorded(c)).toBe(beside);
    stopped.add(b);
    expect(rule.isRecorded(c)).toBe(alone);
    rule.promoted();
    expect(rule.isRecorded(c)).toBe(later);
  },
);
