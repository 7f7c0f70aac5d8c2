import { expect, it } from "vitest";
import { runBatch } from "../../../tools/fuzz/task.ts";

// The slow tests run other seeds.
it("the etcd fuzzer finds no violation in eight runs", () => {
  const result = runBatch({}, { from: 61, to: 69 });
  expect(result.findings).toEqual([]);
  expect(result.undecided).toBe(0);
  expect(result.operationsFewest).toBeGreaterThanOrEqual(200);
});
