import { setImmediate as nextTurn } from "node:timers/promises";
import { range } from "d3-array";
import { describe, expect, it } from "vitest";
import { choose } from "../../../src/assessment/choice/choose.ts";
import { concurrently } from "../../../src/experiments/runner/concurrency.ts";

/** Later items end sooner. */
async function afterTurns(item: number): Promise<number> {
  for (let turn = item; turn < 10; turn++) await nextTurn();
  return item;
}

describe("independent work", () => {
  it.each([
    [0, 1],
    [1, 2],
    [3, 6],
  ])("keeps its order with %i workers, and has %i items in progress", async (workers, expected) => {
    let [active, most] = [0, 0];
    const results = await concurrently(range(10), { workers }, async (item) => {
      most = Math.max(most, ++active);
      await afterTurns(item);
      active--;
      return item;
    });
    expect([results, most]).toEqual([range(10), expected]);
  });

  it.each([0, 1, 2])(
    "throws the error of the earliest item once all have ended (%i workers)",
    async (workers) => {
      const [begun, ended]: [number[], number[]] = [[], []];
      const work = concurrently(range(10), { workers }, async (item) => {
        begun.push(item);
        ended.push(await afterTurns(item));
        if (item > 0) throw new Error(`item ${item}`);
      });
      await expect(work).rejects.toThrow("item 1");
      expect(ended.toSorted()).toEqual(begun);
      expect(begun).toEqual(range(Math.max(2, 2 * workers)));
    },
  );

  it("gives a choice its evidence in the order of the contenders", async () => {
    const assessed = await choose(() => [1, 5, 3], afterTurns, { workers: 2 });
    expect([...assessed.keys()]).toEqual([1, 5, 3]);
  });
});
