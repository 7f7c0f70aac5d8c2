/** Tests the causes that an EtcdStudy records for periods without a leader and for an operator's failed requests. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { CONSTANT_STUDY, runStudy } from "./support.ts";

const conditionsOf = (events: string) => runStudy(`${CONSTANT_STUDY}  events: [${events}]`).conditions;

describe("a period without a leader", () => {
  it.each([
    ["kind: power, scope: { members: [a-0, b-0] }", "quorumLost", /2 of 3.*a, b/],
    ["kind: isolate, scope: { eachMember: true }", "cutOff", /2 of 3/],
  ])("after { %s } has the cause %s", (event, cause, detail) => {
    const rows = conditionsOf(`{ name: fault, ${event}, at: 15s }`);
    expect(rows).toMatchObject([
      {
        of: "etcd",
        condition: "noLeader",
        cause,
        detail: expect.stringMatching(detail),
        fromUs: 15 * SECOND,
        untilUs: null,
      },
    ]);
    expect(rows?.[0]?.detail).toMatchSnapshot();
    expect(rows?.[0]?.facts?.failures?.[0]).toMatch(/^fault/);
  });

  it("is blamed on slow disks if they keep an election from ending", () => {
    const rows = conditionsOf(
      "{ name: disks, kind: slow, scope: { members: [a-0, b-0, c-0] }, fsync: 30s, at: 12s }, { kind: crash, scope: { leader: true }, at: 15s }",
    );
    expect(rows).toMatchObject([{ cause: "slowDisk", facts: { failures: ["disks", "kill-leader"] } }]);
  });

  it("is not reported for an ordinary election", () => {
    expect(conditionsOf("{ kind: crash, scope: { leader: true }, at: 15s }")).toBeUndefined();
  });
});

describe("adding a member before the dead one is removed", () => {
  const replace = (isStrict: boolean) =>
    runStudy(`${CONSTANT_STUDY.replace("40s", "80s").replace(/members: .*/, "members: [{ name: m1, centre: a }, { name: m2, centre: b }, { name: m3, centre: c }, { name: new, centre: c, joinsLater: true }]")}
  etcd: { strictReconfigCheck: ${isStrict} }
  events:
  - { name: dies, kind: crash, scope: { member: m3 }, at: 12s }
  - { name: cannot-join, kind: isolate, scope: { member: new }, at: 13s }
  - { name: add, kind: addMember, scope: { member: new }, at: 40s }
  - { name: remove, kind: removeMember, scope: { member: m3 }, at: 60s }`).conditions;

  it("raises the quorum without the strict check, so that the removal is never answered", () => {
    expect(replace(false)).toMatchObject([
      {
        condition: "noLeader",
        cause: "quorumRaised",
        detail: "new raised the quorum to 3 of 4 members",
        untilUs: null,
        facts: { addedBy: "add", failures: ["dies", "cannot-join"] },
      },
      { of: "event/remove", condition: "requestFailed", cause: "notAnswered", untilUs: null },
    ]);
  });

  it("is refused by the strict check until the removal", () => {
    const rows = replace(true);
    expect(rows).toMatchObject([{ of: "event/add", cause: "strictReconfigCheck", fromUs: 40 * SECOND }]);
    expect((rows?.[0]?.untilUs ?? 0) / SECOND).toBeCloseTo(61, -0.5);
  });
});
