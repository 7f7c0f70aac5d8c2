/** Table tests of Raft configuration changes (Raft paper §6; Ongaro's dissertation §4). */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  applySimpleChange,
  type ChangeResult,
  changeConfiguration,
  describeConfiguration,
  enterJoint,
  isJoint,
  leaveJoint,
  membersOf,
  simpleConfiguration,
} from "../../src/raft/configuration.ts";
import type { Configuration, MemberChange } from "../../src/raft/state.ts";

const REFUSED = "refused";

/** Parses changes. For example, "+2 ~3 -1 =4" adds voter 2, adds learner 3, removes 1 and updates 4. */
function changes(text: string): MemberChange[] {
  const types = { "+": "add-voter", "~": "add-learner", "-": "remove", "=": "update" } as const;
  return text
    .split(" ")
    .filter((word) => word !== "")
    .map((word) => ({ type: types[word[0] as keyof typeof types], member: Number(word.slice(1)) }));
}

/**
 * Applies the steps in order, and returns the resulting configuration or the rejection of each. A step is
 * "simple", "joint" or "auto joint" followed by member changes, or "leave". A rejected step changes nothing,
 * and its reason is compared with the recorded wording.
 */
function run(start: Configuration, steps: readonly string[]): string[] {
  let current = start;
  const refusals: string[] = [];
  const results = steps.map((step) => {
    const result = stepOf(current, step);
    if (result.configuration === undefined) {
      refusals.push(`${step}: ${result.refusal}`);
      return REFUSED;
    }
    current = result.configuration;
    return describeConfiguration(current);
  });
  if (refusals.length > 0) expect(refusals).toMatchSnapshot();
  return results;
}

function stepOf(current: Configuration, step: string): ChangeResult {
  if (step === "leave") return leaveJoint(current);
  if (step.startsWith("joint")) return enterJoint(current, changes(step.slice("joint".length)), false);
  if (step.startsWith("auto joint"))
    return enterJoint(current, changes(step.slice("auto joint".length)), true);
  return applySimpleChange(current, changes(step.slice("simple".length)));
}

const EMPTY = simpleConfiguration([]);

describe("sequences of changes from an empty configuration", () => {
  it.each<[string, [string, string][]]>([
    [
      "auto-leave is recorded, and a nested joint configuration is rejected",
      [
        ["simple +1", "1"],
        ["auto joint +2 +3", "1 2 3 with 1 (auto-leave)"],
        ["joint", REFUSED],
        ["leave", "1 2 3"],
      ],
    ],
    [
      "repeated changes and removals of non-members have no effect",
      [
        ["simple +1", "1"],
        ["joint -1 -2 -9 +2 +3 +4 +2 +3 +4 ~2 ~2 -4 -4 ~1 ~1", "3 with 1; learners 2; learners next 1"],
        ["leave", "3; learners 1 2"],
      ],
    ],
    [
      "a demoted voter becomes a learner only when the joint configuration is left",
      [
        ["simple +1", "1"],
        ["joint +2 ~1", "2 with 1; learners next 1"],
        ["leave", "2; learners 1"],
      ],
    ],
    [
      "invalid changes are rejected and have no effect",
      [
        ["leave", REFUSED],
        ["joint", REFUSED],
        ["joint +1", REFUSED],
        ["simple +1", "1"],
        ["leave", REFUSED],
        ["joint", "1 with 1"],
        ["joint", REFUSED],
        ["leave", "1"],
        ["joint -1 +2 +3 ~4", "2 3 with 1; learners 4"],
        ["joint +12", REFUSED],
        ["simple ~15", REFUSED],
        ["leave", "2 3; learners 4"],
        ["simple ~9", "2 3; learners 4 9"],
      ],
    ],
    [
      "simple changes add, remove and demote voters",
      [
        ["simple +1", "1"],
        ["simple +1", "1"],
        ["simple +2", "1 2"],
        ["simple ~1", "2; learners 1"],
        ["simple ~1", "2; learners 1"],
        ["simple -1", "2"],
        ["simple -1", "2"],
        ["simple +3", "2 3"],
        ["simple -3", "2"],
        ["simple -4", "2"],
      ],
    ],
    [
      "members can be promoted and demoted, even both in one change",
      [
        ["simple +1", "1"],
        ["simple +2", "1 2"],
        ["simple +3", "1 2 3"],
        ["simple ~1 +1", "1 2 3"],
        ["simple ~2", "1 3; learners 2"],
        ["simple +2 ~2", "1 3; learners 2"],
        ["simple +2", "1 2 3"],
      ],
    ],
    [
      "a simple change may affect at most one voter and must leave at least one",
      [
        ["simple ~1", REFUSED],
        ["simple +1", "1"],
        ["simple +2 ~3", "1 2; learners 3"],
        ["simple -1 +5", REFUSED],
        ["simple -1 -2", REFUSED],
        ["simple +3 +4", REFUSED],
        ["simple ~1 +5", REFUSED],
        ["simple ~1 ~2", REFUSED],
        ["simple ~2 ~3 ~4 ~5", "1; learners 2 3 4 5"],
        ["simple -1", REFUSED],
        ["simple -2 -3 -4 -5", "1"],
      ],
    ],
    [
      "updates and changes to member 0 are ignored",
      [
        ["simple +1 -0 +0 ~0", "1"],
        ["simple +2 =1", "1 2"],
        ["simple =1 =2 =3 =1 =2 =3", "1 2"],
      ],
    ],
  ])("%s", (_, table) => {
    expect(
      run(
        EMPTY,
        table.map(([step]) => step),
      ),
    ).toEqual(table.map(([, expected]) => expected));
  });
});

describe("a change in the log", () => {
  const three = simpleConfiguration([1, 2, 3]);
  it.each([
    ["auto", "+4", "1 2 3 4"],
    ["auto", "+4 -1", "2 3 4 with 1 2 3 (auto-leave)"],
    ["implicit", "+4", "1 2 3 4 with 1 2 3 (auto-leave)"],
    ["explicit", "+4", "1 2 3 4 with 1 2 3"],
    ["explicit", "", "1 2 3 with 1 2 3"],
  ] as const)("with transition %s and changes %s", (transition, text, expected) => {
    const { configuration } = changeConfiguration(three, { transition, changes: changes(text) });
    expect(configuration && describeConfiguration(configuration)).toBe(expected);
  });

  it("with transition auto and no changes leaves a joint configuration", () => {
    const leave = { transition: "auto", changes: [] } as const;
    expect(changeConfiguration(three, leave).refusal).toBe(leaveJoint(three).refusal ?? expect.fail());
    const joint = enterJoint(three, changes("-3"), false).configuration ?? expect.fail();
    expect(changeConfiguration(joint, leave).configuration).toEqual(simpleConfiguration([1, 2]));
  });
});

it("any sequence of changes keeps voters and learners disjoint, next learners outgoing, and at least one voter", async () => {
  const someChange = fc.record({
    type: fc.constantFrom("add-voter", "add-learner", "remove", "update"),
    member: fc.nat(5),
  });
  const someStep = fc.record({
    transition: fc.constantFrom("auto", "implicit", "explicit"),
    changes: fc.array(someChange, { maxLength: 5 }),
  });
  await fc.assert(
    fc.property(fc.array(someStep, { maxLength: 12 }), (steps) => {
      let current = simpleConfiguration([1, 2, 3], [4]);
      for (const step of steps) current = changeConfiguration(current, step).configuration ?? current;
      const { voters, votersOutgoing, learners, learnersNext, autoLeave } = current;
      expect(voters.length).toBeGreaterThan(0);
      for (const id of learners) expect(voters.includes(id) || votersOutgoing.includes(id)).toBe(false);
      for (const id of learnersNext)
        expect([votersOutgoing.includes(id), voters.includes(id)]).toEqual([true, false]);
      if (!isJoint(current)) expect([learnersNext, autoLeave]).toEqual([[], false]);
      expect(membersOf(current)).toEqual([...new Set(membersOf(current))].sort((a, b) => a - b));
    }),
  );
});

it("the majorities before and after a simple change always overlap", async () => {
  const someChange = fc.record({
    type: fc.constantFrom("add-voter", "add-learner", "remove"),
    member: fc.integer({ min: 1, max: 6 }),
  });
  const voters = fc.uniqueArray(fc.integer({ min: 1, max: 6 }), { minLength: 1 });
  await fc.assert(
    fc.property(voters, fc.array(someChange, { maxLength: 3 }), (before, some) => {
      const after = applySimpleChange(simpleConfiguration(before), some).configuration;
      if (after === undefined) return;
      const common = after.voters.filter((id) => before.includes(id)).length;
      const outside = before.length - common + (after.voters.length - common);
      // The old and the new majority must overlap if their sizes add up to more than the number of distinct
      // voters in the two configurations.
      const needed = Math.floor(before.length / 2) + 1 + Math.floor(after.voters.length / 2) + 1;
      expect(needed).toBeGreaterThan(common + outside);
    }),
  );
});
