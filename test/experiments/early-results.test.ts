import { expect, it } from "vitest";
import { EarlyResults } from "../../src/experiments/execution/early-results.ts";

function recorded() {
  const lines: string[] = [];
  const early = new EarlyResults(({ verdict, isFinal, pending }) =>
    lines.push(`${isFinal ? "final" : "so far"} ${verdict.headline} (${pending})`),
  );
  const result = (headline: string, isFinal: boolean): void =>
    early.result(() => ({ verdict: { status: "pass", headline }, isFinal }), ["placements"]);
  return { lines, early, result };
}

it("states one FAIL, and after it only the final verdict", () => {
  const { lines, early, result } = recorded();
  early.fail("first", ["runs"]);
  early.fail("second", ["runs"]);
  result("hopeful", false);
  result("whole", true);
  expect(lines).toEqual(["final first (runs)", "final whole (placements)"]);
});

it("holds the FAIL of the last run back until it knows that more work follows", () => {
  const { lines, early, result } = recorded();
  early.fail("last", []);
  expect(lines).toEqual([]);
  result("hopeful", false);
  expect(lines).toEqual(["final last (placements)"]);
});
