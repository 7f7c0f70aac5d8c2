/** Compares the scheduling queue's heap with a list that is sorted before each removal. */
import { expect, it } from "vitest";
import { Heap } from "../../src/cluster/scheduler/heap.js";
import { RandomStreams } from "../../src/engine/random.js";

interface Entry {
  readonly rank: number;
  readonly id: number;
}

it.each([
  0, 0.02, 0.5,
])("pops the smallest entry first if a fraction %d of the entries arrives out of order", (fraction) => {
  const random = new RandomStreams(`order/${fraction}`).stream("entries");
  let isReversed = false;
  const compare = (a: Entry, b: Entry): number =>
    (isReversed ? b.rank - a.rank : a.rank - b.rank) || a.id - b.id;
  const heap = new Heap<Entry>((a, b) => compare(a, b) < 0);
  const expected: Entry[] = [];
  for (let id = 0; id < 12_000; id++) {
    const rank = random.uniform() < fraction ? random.below(id + 1) : id;
    heap.push({ rank, id });
    expected.push({ rank, id });
    if (id === 7_000) {
      isReversed = true;
      heap.reorder();
    }
    // Pop 0.5 entries per push on average in the first half of the test and 1.5 in the second, so that the
    // heap first grows and then shrinks.
    for (let i = random.below(id < 6_000 ? 2 : 4); i > 0; i--) {
      expected.sort(compare);
      expect(heap.peek()).toEqual(expected[0]);
      expect(heap.pop()).toEqual(expected.shift());
    }
  }
  expected.sort(compare);
  for (const entry of expected) expect(heap.pop()).toEqual(entry);
  expect(heap.pop()).toBeUndefined();
});
