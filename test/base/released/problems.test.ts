import { expect, it } from "vitest";
import type { Problem } from "../../../src/base/problem.js";
import { unmodelledIn, unmodelledRecords } from "../../../src/base/released/problems.js";

const WARNING: Problem = { file: "apps/a.yaml", path: "kind", message: "m", severity: "warning" };

it("stores only what is not simulated, with the released keys in their order and without the folder", () => {
  const problem: Problem = { ...WARNING, line: 3, column: 1, isMiss: true, topic: "t", isUnmodelled: true };
  expect(JSON.stringify(unmodelledRecords([WARNING, problem]))).toBe(
    '[{"text":"m","topic":"t","isMiss":true,"file":"a.yaml","line":3}]',
  );
});

it("reads stored records of what is not simulated without loss", () => {
  const unmodelled = [
    { text: "m", topic: "t", isMiss: true, file: "a.yaml", line: 3 },
    { text: "n", file: "b.yaml" },
  ] as const;
  expect(JSON.stringify(unmodelledRecords(unmodelledIn({ unmodelled })))).toBe(JSON.stringify(unmodelled));
  expect(unmodelledIn({})).toEqual([]);
});
