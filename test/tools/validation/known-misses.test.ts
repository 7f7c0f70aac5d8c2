import { existsSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { checkKnownMisses, type Misses, readKnownMisses } from "../../../tools/validation/known-misses.ts";

function check(found: Misses): { code: number; lines: string[] } {
  const lines: string[] = [];
  const known = { "set/a.json": { reason: "noise", checks: { median: 100 } } };
  return {
    code: checkKnownMisses(new Map([["any/set/a.json", found]]), (line) => lines.push(line), known),
    lines,
  };
}

describe("the list of known misses", () => {
  it("accepts exactly the listed misses", () => {
    expect(check({ median: 95 }).code).toBe(0);
    expect(check({ median: 100, count: 3 })).toEqual({
      code: 1,
      lines: ["set/a.json: new miss of 3: count"],
    });
    expect(check({})).toEqual({
      code: 1,
      lines: ["set/a.json: passes now, so remove it from the list: median"],
    });
  });

  it("rejects a miss that has grown, has no size, or is much smaller than listed", () => {
    expect(check({ median: 101 })).toEqual({
      code: 1,
      lines: ["set/a.json: has grown from 100 to 101: median"],
    });
    for (const median of [Number.NaN, Number.POSITIVE_INFINITY, 70]) expect(check({ median }).code).toBe(1);
  });

  it("names only recordings that exist, each with a reason", () => {
    for (const [key, { reason, checks }] of Object.entries(readKnownMisses())) {
      expect(existsSync(new URL(`../../../tools/recordings/${key}`, import.meta.url)), key).toBe(true);
      expect(reason !== "" && Object.keys(checks).length > 0, key).toBe(true);
    }
  });
});
