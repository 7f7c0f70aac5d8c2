import { describe, expect, it } from "vitest";
import { spansUpTo } from "../../../src/base/metrics/recovery-breakdown.ts";

describe("the spans of a recovery breakdown", () => {
  it("are consecutive and add up to the total, ignoring milestones outside it", () => {
    const spans = spansUpTo(
      [
        { stage: "noticed", atUs: 50 },
        { stage: "before the fault", atUs: -3 },
        { stage: "leaders", atUs: 20 },
        { stage: "end", atUs: 70 },
        { stage: "later", atUs: 90 },
      ],
      70,
    );
    expect(spans).toEqual([
      { stage: "leaders", fromUs: 0, toUs: 20 },
      { stage: "noticed", fromUs: 20, toUs: 50 },
      { stage: "end", fromUs: 50, toUs: 70 },
    ]);
    expect(spansUpTo([{ stage: "end", atUs: 0 }], 0)).toEqual([]);
  });

  it("reject milestones that stop before the end", () => {
    expect(() => spansUpTo([{ stage: "noticed", atUs: 5 }], 6)).toThrow("last milestone");
  });
});
