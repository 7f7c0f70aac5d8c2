import * as fc from "fast-check";
import { expect, it } from "vitest";
import { majority, majorityIndex, voteResult } from "../../src/raft/quorum.ts";

it.each([
  [1, 1],
  [2, 2],
  [3, 2],
  [4, 3],
  [5, 3],
  [7, 4],
])("a majority of %d is %d", (size, expected) => {
  expect(majority(size)).toBe(expected);
});

it("majorityIndex returns the highest index that a majority has reached", async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(20), { minLength: 1, maxLength: 9 }), (indexes) => {
      const reached = (index: number) =>
        indexes.filter((match) => match >= index).length >= majority(indexes.length);
      const index = majorityIndex(indexes.slice());
      expect(reached(index)).toBe(true);
      expect(reached(index + 1)).toBe(false);
    }),
  );
});

it("a vote is won with a majority of grants, lost when that becomes impossible, and otherwise pending", () => {
  for (let size = 1; size <= 7; size++) {
    for (let granted = 0; granted <= size; granted++) {
      for (let rejected = 0; rejected <= size - granted; rejected++) {
        const isWon = granted > size / 2;
        const canBeWon = size - rejected > size / 2;
        const expected = isWon ? "won" : canBeWon ? "pending" : "lost";
        expect(voteResult(granted, rejected, size)).toBe(expected);
      }
    }
  }
});
