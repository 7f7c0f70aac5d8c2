import { expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { newOmission, unmodelledAmong } from "../../src/base/problem.ts";
import {
  omissionsIn,
  uncheckedRecord,
  unmodelledIn,
  unmodelledRecord,
} from "../../src/base/released-problems.ts";

const WARNING: Problem = {
  file: "apps/a.yaml",
  path: "kind",
  message: "m",
  severity: "warning",
  warning: "noEffect",
};

it("stores only what is not simulated, with the released keys in their order and without the folder", () => {
  const problem: Problem = { ...WARNING, line: 3, column: 1, isMiss: true, topic: "t", isUnmodelled: true };
  expect(JSON.stringify(unmodelledAmong([WARNING, problem]).map(unmodelledRecord))).toBe(
    '[{"text":"m","topic":"t","isMiss":true,"file":"a.yaml","line":3}]',
  );
});

it("reads stored records of what is not simulated without loss", () => {
  const unmodelled = [
    { text: "m", topic: "t", isMiss: true, file: "a.yaml", line: 3 },
    { text: "n", file: "b.yaml" },
  ] as const;
  expect(JSON.stringify(unmodelledIn({ unmodelled }).map(unmodelledRecord))).toBe(JSON.stringify(unmodelled));
  expect(unmodelledIn({})).toEqual([]);
});

it.each([
  '{"type":"feature","subject":"cluster","reason":"r","affectsVerdict":true}',
  '{"type":"feature","subject":"q/a/b","kind":"Q","reason":"r","topic":"t","affectsVerdict":true,"file":"f","line":2}',
  '{"type":"source","subject":"","reason":"r","affectsVerdict":true,"file":"","isOfProduction":true}',
  '{"type":"service","subject":"s","kind":"Service","reason":"r","affectsVerdict":false,"file":"f","line":2,"backends":[],"service":"s"}',
  '{"type":"service","subject":"s","kind":"Service","reason":"r","affectsVerdict":true,"file":"f","line":2}',
])("reads and writes an entry of findings.json without changing it: %s", (json) => {
  const records = omissionsIn({ unchecked: [JSON.parse(json)] }).map(uncheckedRecord);
  expect(JSON.stringify(records)).toBe(`[${json}]`);
});

it("repeats the subject of a Service under its released key", () => {
  const omission = newOmission({ type: "service", subject: "s", message: "m", affectsVerdict: true });
  expect(uncheckedRecord(omission).service).toBe("s");
});
