/** Finds the same run before and after a change of the failures that take turns. */
import { describe, expect, it } from "vitest";
import { continuedRun, pairedRun, type Turn, turnsOf } from "../../../src/app/web/turns.ts";

const added = (name: string, atUs = 180): Turn => ({
  name,
  isAdded: true,
  occurrence: { kind: "at", timesUs: [atUs] },
});
const BEFORE = [{ name: "outage" }, added("b"), added("c")];
const AFTER = [{ name: "outage and manual-1" }, added("b")];

describe("the turns of a what-if", () => {
  it("pair the file's runs by round, whatever they are called", () => {
    expect([0, 1, 2, 3].map((run) => pairedRun(run, AFTER, BEFORE))).toEqual([0, 1, 3, 4]);
    expect(pairedRun(3, BEFORE, turnsOf([]))).toBe(1);
  });

  it("pair no added failure that has moved or gone", () => {
    expect(pairedRun(1, [{ name: "outage" }, added("b", 60)], BEFORE)).toBeUndefined();
    expect(pairedRun(2, BEFORE, AFTER)).toBeUndefined();
  });

  it("pair several turns of the file by name", () => {
    const [east, west] = [{ name: "east" }, { name: "west" }];
    expect([0, 1].map((run) => pairedRun(run, [east, west], [west]))).toEqual([undefined, 0]);
  });

  it("continue in a run that has the change", () => {
    expect([3, 4, 5].map((run) => continuedRun(run, BEFORE, AFTER, true))).toEqual([2, 2, 2]);
    expect([3, 4, 5].map((run) => continuedRun(run, BEFORE, BEFORE, false))).toEqual([3, 4, 5]);
    expect(continuedRun(1, turnsOf([]), BEFORE, true)).toBe(3);
  });
});
