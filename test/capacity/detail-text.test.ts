import { describe, expect, it } from "vitest";
import { objectivesText, strandedText } from "../../src/capacity/detail-text.ts";

describe("the reason for a failed simulation of a plan", () => {
  const names = Array.from({ length: 100 }, (_, index) => `w${index}`);

  it("names the workloads that lack the most pods, and counts the others", () => {
    expect(strandedText(names.map((name) => [name, name === "w50" ? 3 : 1]))).toBe(
      "102 lost pods of w50, w0, w1 and 97 more never replaced",
    );
  });

  it("quotes the first objectives, and counts the others", () => {
    expect(objectivesText(names.map((detail) => ({ detail })))).toBe("w0; w1; w2; 97 more such objectives");
  });
});
