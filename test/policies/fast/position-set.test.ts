import { expect, it } from "vitest";
import { setBit } from "../../../src/base/units/bits.js";
import { RandomStreams } from "../../../src/engine/random.js";
import { PositionSet } from "../../../src/policies/fast/position-set.js";

const POOLS = [0, 1, 2];

it.each([
  1, 32, 257, 4096, 12_288, 20_001,
])("counts and selects among %i positions like a linear scan", (total) => {
  const random = new RandomStreams("places").stream("steps");
  const order = Int32Array.from({ length: total }, (_, position) => position);
  const poolOf = order.map(() => random.below(POOLS.length));
  const words = Math.ceil(total / 32);
  const members = POOLS.map(() => new Int32Array(words));
  const of = (pool: number) => members[pool] as Int32Array;
  for (const position of order) setBit(of(poolOf[position] as number), position);
  const positionSet = new PositionSet({ order, words, of }, POOLS.length);
  const plain = new Set<number>();
  for (let step = 0; step < 60; step++) {
    for (let changes = 1 + (total >> random.below(14)); changes > 0; changes--) {
      const position = random.below(total);
      if (plain.delete(position)) positionSet.delete(position, poolOf[position] as number);
      else {
        plain.add(position);
        positionSet.add(position, poolOf[position] as number);
      }
    }
    const cleared = random.below(2 * POOLS.length);
    if (cleared < POOLS.length) positionSet.clear(cleared);
    for (const position of plain) if (poolOf[position] === cleared) plain.delete(position);

    const chosen = POOLS.filter(() => random.below(3) > 0);
    positionSet.chooseNone();
    for (const pool of chosen) positionSet.choose(pool);
    const isMember = (position: number) => plain.has(position) && chosen.includes(poolOf[position] as number);
    // Returns a random position with up to 12 low bits cleared. It then often falls on one of the set's
    // internal boundaries, which are at multiples of 32, 256 and 4,096.
    const anywhere = () => random.below(total) & (-1 << random.below(13));
    const start = anywhere();
    const scanOrder = order.map((i) => (start + i) % total);
    for (const length of [0, anywhere(), total - start, total])
      expect(positionSet.countIn(start, length)).toBe(scanOrder.subarray(0, length).filter(isMember).length);
    const expectedMembers = scanOrder.filter(isMember);
    expect(expectedMembers.findIndex((position, k) => positionSet.nth(k, start) !== position)).toBe(-1);
    expect(positionSet.poolAt(start)).toBe(isMember(start) ? poolOf[start] : -1);
  }
});
