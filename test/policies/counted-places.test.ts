import { expect, it } from "vitest";
import { setBit } from "../../src/base/units/bits.js";
import { RandomStreams } from "../../src/engine/random.js";
import { PositionSet } from "../../src/policies/fast/position-set.js";

const POOLS = [0, 1, 2];

it.each([1, 32, 257, 4096, 12_288, 20_001])("counts and finds among %i places as a walk does", (total) => {
  const chance = new RandomStreams("places").stream("steps");
  const order = Int32Array.from({ length: total }, (_, place) => place);
  const poolOf = order.map(() => chance.below(POOLS.length));
  const words = Math.ceil(total / 32);
  const members = POOLS.map(() => new Int32Array(words));
  const of = (pool: number) => members[pool] as Int32Array;
  for (const place of order) setBit(of(poolOf[place] as number), place);
  const counted = new PositionSet({ order, words, of }, POOLS.length);
  const plain = new Set<number>();
  for (let step = 0; step < 60; step++) {
    for (let changes = 1 + (total >> chance.below(14)); changes > 0; changes--) {
      const place = chance.below(total);
      if (plain.delete(place)) counted.delete(place, poolOf[place] as number);
      else {
        plain.add(place);
        counted.add(place, poolOf[place] as number);
      }
    }
    const cleared = chance.below(2 * POOLS.length);
    if (cleared < POOLS.length) counted.clear(cleared);
    for (const place of plain) if (poolOf[place] === cleared) plain.delete(place);

    const chosen = POOLS.filter(() => chance.below(3) > 0);
    counted.chooseNone();
    for (const pool of chosen) counted.choose(pool);
    const isOne = (place: number) => plain.has(place) && chosen.includes(poolOf[place] as number);
    // Often where a word, a block or a span begins.
    const anywhere = () => chance.below(total) & (-1 << chance.below(13));
    const start = anywhere();
    const walk = order.map((i) => (start + i) % total);
    for (const length of [0, anywhere(), total - start, total])
      expect(counted.countIn(start, length)).toBe(walk.subarray(0, length).filter(isOne).length);
    const met = walk.filter(isOne);
    expect(met.findIndex((place, k) => counted.nth(k, start) !== place)).toBe(-1);
    expect(counted.poolAt(start)).toBe(isOne(start) ? poolOf[start] : -1);
  }
});
