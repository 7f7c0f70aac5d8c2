import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { resultCell } from "../../src/report/recovery-text.ts";
import { inputOf, runOf } from "./hand-made-runs.ts";

describe("the result of a failure", () => {
  const { recovery } = inputOf([runOf(0, [{ name: "db", seconds: 60 }])]);
  const outcome = present(recovery?.[0]?.failures[0], "an outcome");

  it.each([
    ["rto", "met"],
    ["podsPendingAtEnd", "no objective"],
  ])("with a met objective on %s is '%s' beside its RTO", (metric, text) => {
    expect(resultCell({ ...outcome, result: "met", bounded: [metric] })).toBe(text);
  });
});
