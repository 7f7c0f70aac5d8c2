import { describe, expect, it } from "vitest";
import { findLimit } from "../../../src/assessment/margins/limit.ts";
import { expectNear } from "../../remedies/near.ts";

describe("the search for a limit", () => {
  it("does not try a load far above the limit", async () => {
    const tried: number[] = [];
    const start = { value: 0, holds: true, used: 0.5 };
    const { holdsAt } = await findLimit(
      { unit: "share", start, missed: undefined, estimate: 0.4, max: 1 },
      async (value) => {
        tried.push(value);
        return value <= 0.6 ? start : { holds: false, used: Infinity };
      },
    );
    expectNear(holdsAt, 0.6);
    expect(Math.max(...tried)).toBeLessThan(0.75);
  });

  it.each([
    ["a straight line", (value: number) => value / 400, 2],
    ["a masked delay", (value: number) => Math.max(0.8, value / 400), 8],
    ["a cliff", (value: number) => (value > 400 ? Infinity : 0.5), 10],
  ])("encloses that of %s", async (_, usedAt, readsMax) => {
    let reads = 0;
    const start = { value: 50, holds: true, used: usedAt(50) };
    const range = {
      unit: "s",
      start,
      missed: undefined,
      estimate: 50 + 400 * (1 - start.used),
      max: 850,
    } as const;
    const { holdsAt, missedAt } = await findLimit(range, async (value) => {
      reads++;
      return { holds: usedAt(value) <= 1, used: usedAt(value) };
    });
    expectNear(holdsAt, 400);
    expectNear(holdsAt, missedAt ?? 0);
    expect(reads).toBeLessThanOrEqual(readsMax);
  });
});
