/**
 * Tests the order in which the kubelet evicts pods and the kernel kills them when a node is low on memory.
 */
import { describe, expect, it } from "vitest";
import { evictionOrder, type ResourceUser } from "../../../src/cluster/load/rules/eviction.ts";
import {
  type MemoryUser,
  oomScoreAdjustment,
  oomVictim,
} from "../../../src/cluster/load/rules/node-memory.ts";

const GIB = 2 ** 30;

interface Named extends MemoryUser, ResourceUser {
  readonly name: string;
}

const user = (name: string, used: number, request: number, more: Partial<Named> = {}): Named => {
  const qos = request === 0 ? "BestEffort" : "Burstable";
  const rest = { of: name, ageBytes: 0, queueBytes: 0, isCritical: false };
  return { ...rest, name, usedBytes: used * GIB, requestBytes: request * GIB, priority: 0, qos, ...more };
};
const names = (users: readonly Named[]): string[] => users.map(({ name }) => name);

describe("the kubelet evicts", () => {
  it("pods above their requests first, then by ascending priority, then by the largest excess", () => {
    const users = [
      user("modest", 1, 2, { priority: -5 }),
      user("important and greedy", 4, 1, { priority: 1_000 }),
      user("greedy", 3, 1),
      user("greedier", 4, 1),
      user("without requests", 1, 0),
    ];
    expect(names(evictionOrder(users))).toEqual([
      "greedier",
      "greedy",
      "without requests",
      "important and greedy",
      "modest",
    ]);
  });

  it("a large BestEffort pod before a pod slightly above its request, and never a critical pod", () => {
    const users = [
      user("dns", 9, 0, { isCritical: true }),
      user("burstable", 2, 1),
      user("best effort", 3, 0),
    ];
    expect(names(evictionOrder(users))).toEqual(["best effort", "burstable"]);
  });
});

describe("the kernel", () => {
  it.each([
    ["Guaranteed", 1, 0, -997],
    ["BestEffort", 0, 0, 1_000],
    ["Burstable", 1, 0, 900],
    // The score of a Burstable pod is clamped to the range 3 to 999, so that it stays between those of
    // Guaranteed and BestEffort pods.
    ["Burstable", 0.001, 0, 999],
    ["Burstable", 10, 0, 3],
    ["Burstable", 1, 2_000_001_000, -997],
  ] as const)(
    "gives %s pods with a request of %s of 10 GiB and priority %s an oom_score_adj of %s",
    (qos, request, priority, score) => {
      expect(oomScoreAdjustment({ qos, priority, requestBytes: request * GIB }, 10 * GIB)).toBe(score);
    },
  );

  it("kills a pod far above a small request before a larger pod that is within its request", () => {
    const guaranteed = user("guaranteed", 5, 5, { qos: "Guaranteed" });
    const large = user("large", 3, 3);
    const greedy = user("greedy", 2, 1);
    expect(oomVictim([guaranteed, large, greedy], 10 * GIB)?.name).toBe("greedy");
    expect(oomVictim([guaranteed, large], 10 * GIB)?.name).toBe("large");
    expect(oomVictim([], GIB)).toBeUndefined();
  });
});
