import { describe, expect, it } from "vitest";
import { fittedTableLines, listLines, shortenedRows, tableLines } from "../../src/base/text-table.ts";

const TABLE = {
  header: ["zone", "pool", "nodes", "pods", "note"],
  rows: [["a", "web", "3", "120", "ok"]],
  labelColumns: 2,
  endsWithText: true,
};

describe("a text table", () => {
  it("aligns labels and a final text to the left, and values to the right", () => {
    expect(tableLines(TABLE)).toEqual([
      "zone   pool   nodes   pods   note",
      "a      web        3    120   ok",
    ]);
  });

  it("repeats the label columns in each block when it is too wide", () => {
    expect(fittedTableLines(TABLE, 26)).toEqual([
      "zone   pool   nodes   pods",
      "a      web        3    120",
      "",
      "zone   pool   note",
      "a      web    ok",
    ]);
  });

  it("aligns a list to the left, whatever the length of its rows", () => {
    expect(listLines([["a", "bb", "c"], ["ddd"], ["e", "f"]])).toEqual(["a     bb   c", "ddd", "e     f"]);
  });
});

describe("a shortened table", () => {
  it.each([
    [5, [], "a b c d e f"],
    [2, [4], "a b c d e f"],
    [3, [], "a b c ..."],
    [1, [4], "a ... e f"],
  ])("with %d rows and %j kept hides only three or more rows at once: %s", (count, kept, expected) => {
    const rows = [..."abcdef"].map((name) => [name]);
    expect(shortenedRows({ header: ["name"], rows, kept }, count).join(" ")).toBe(expected);
  });
});
