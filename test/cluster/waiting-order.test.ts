/** Compares the scheduling queue's heap with a sorted list. */
import { equal } from "node:assert/strict";
import { expect, it } from "vitest";
import { Heap } from "../../src/cluster/scheduler/heap.ts";
import { RandomStreams } from "../../src/engine/random.ts";

interface Entry {
  readonly rank: number;
  readonly id: number;
}

it.each([0, 0.02, 0.5])(
  "pops the smallest entry first if a fraction %d of the entries arrives out of order",
  (fraction) => {
    const random = new RandomStreams(`order/${fraction}`).stream("entries");
    const compare = (a: Entry, b: Entry): number => a.rank - b.rank || a.id - b.id;
    const heap = new Heap<Entry>((a, b) => compare(a, b) < 0);
    const expected: Entry[] = [];
    for (let id = 0; id < 12_000; id++) {
      const rank = random.uniform() < fraction ? random.below(id + 1) : id;
      const entry = { rank, id };
      heap.push(entry);
      expected.splice(expected.findLastIndex((other) => compare(other, entry) < 0) + 1, 0, entry);
      // Pop 0.5 entries per push on average in the first half of the test and 1.5 in the second, so that the
      // heap first grows and then shrinks.
      for (let i = random.below(id < 6_000 ? 2 : 4); i > 0; i--) {
        equal(heap.peek(), expected[0]);
        equal(heap.pop(), expected.shift());
      }
    }
    for (const entry of expected) equal(heap.pop(), entry);
    expect(heap.pop()).toBeUndefined();
  },
);
