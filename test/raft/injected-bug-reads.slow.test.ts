/** Injects a bug: the leader serves reads without confirming that it is still the leader. */
import { expect, it, vi } from "vitest";
import { fuzzRaft } from "./fuzzer.ts";
import { Group } from "./group.ts";

vi.mock("../../src/raft/reads.ts", async (importOriginal) => {
  const original = await importOriginal<typeof import("../../src/raft/reads.ts")>();
  return {
    ...original,
    handleReadIndex: (...[core, from, context]: Parameters<typeof original.handleReadIndex>) => {
      if (core.role !== "leader" || from !== core.id) original.handleReadIndex(core, from, context);
      else core.effects.readStates.push({ context, index: core.log.commitIndex });
    },
  };
});

it("a stale read from a deposed leader is detected", () => {
  const group = new Group([1, 2, 3]);
  group.campaign(1);
  group.settle();
  group.isolate(1);
  for (const id of [2, 3]) group.forgetLeader(id);
  group.campaign(2);
  group.settle();
  expect(group.node(2).role).toBe("leader");
  expect(() => group.readIndex(1, 7)).toThrow("a read answered with 1, 2 was committed");
});

it("the fuzzer finds the stale read too", () => {
  const found = new Set<string>();
  for (let seed = 1; seed <= 60 && found.size === 0; seed++) {
    try {
      fuzzRaft({ seed, steps: 3000 });
    } catch (error) {
      found.add((error as Error).message);
    }
  }
  expect([...found].join()).toMatch(/^a read answered with \d+, \d+ was committed$/);
});
