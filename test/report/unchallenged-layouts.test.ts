import { describe, expect, it } from "vitest";
import { searchedText } from "../../src/report/layouts.ts";
import { partly } from "../hand-made.ts";

describe("the table of layouts", () => {
  it("names those that were not tried at the peak, even if no placement was sampled", () => {
    const placements = { samples: 0, states: [{ name: "peak" as const }] };
    const large = { name: "large", cells: [{ result: { placements } }] };
    const small = { name: "small", cells: [{ result: {} }] };
    expect(searchedText(partly({ layouts: [large, small] }))).toMatch(/peak.* not tried for small,/);
    expect(searchedText(partly({ layouts: [large] }))).toBe("");
  });
});
