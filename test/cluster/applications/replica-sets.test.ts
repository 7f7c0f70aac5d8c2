import { describe, expect, it } from "vitest";
import { replicaSets } from "../../../src/cluster/applications/rules/replica-sets.ts";

type Racks = readonly (readonly number[])[];

function orders<Item>(items: readonly Item[]): Item[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((first, index) =>
    orders(items.filter((_, other) => other !== index)).map((rest) => [first, ...rest]),
  );
}

function shuffles([first, ...others]: Racks): Racks[] {
  return first === undefined
    ? [[]]
    : orders(first).flatMap((one) => shuffles(others).map((rest) => [one, ...rest]));
}

/** The reference: take a broker from each rack in turn, for every order of the racks and of their brokers. */
function enumerated(racks: Racks, factor: number): Map<string, number> {
  const all = orders(racks).flatMap(shuffles);
  const fractions = new Map<string, number>();
  for (const order of all) {
    const turns = Array.from({ length: factor }, (_, round) => order.flatMap((rack) => rack[round] ?? []));
    const key = turns.flat().slice(0, factor).sort().join();
    fractions.set(key, (fractions.get(key) ?? 0) + 1 / all.length);
  }
  return fractions;
}

describe("the replica sets of partitions", () => {
  it.each(["001122", "00 11", "0001 1", "012 34 5", "0 0 1 1 2", "01 01 221"])(
    "equal an enumeration for the racks %s",
    (text) => {
      const racks = text.split(" ").map((rack) => [...rack].map(Number));
      for (let factor = 1; factor <= racks.flat().length; factor++) {
        const expected = enumerated(racks, factor);
        const sets = replicaSets(racks, factor);
        expect(sets).toHaveLength(expected.size);
        for (const { kinds, fraction } of sets)
          expect(fraction).toBeCloseTo(expected.get(kinds.join()) ?? 0, 9);
      }
    },
  );

  it("stay few for 200 brokers", () => {
    const brokers = Array.from({ length: 200 }, (_, index) => index % 4);
    expect(replicaSets([brokers], 3)).toHaveLength(20);
    expect(
      replicaSets(
        brokers.map((one) => [one]),
        3,
      ),
    ).toHaveLength(20);
  });
});
