import { expect, it } from "vitest";
import type { FailureOutcome, RecoveryRow } from "../../src/outages/types.ts";
import { failureCount } from "../../src/report/failure-groups.ts";
import { hiddenText } from "../../src/report/recovery-text.ts";

it("does not count a hidden row that is at risk as met", () => {
  const rows = [{ result: "met" }, { result: "met", atRisk: true }, { result: "missed", atRisk: true }];
  expect(hiddenText(rows as RecoveryRow[], "failure")).toBe(
    "… and 3 more failures: 1 missed, 1 at risk, 1 met.",
  );
});

it("counts the equivalent machines for which a hidden failure stands", () => {
  const failures = [{ result: "met", standsFor: 3 }, { result: "met" }, { result: "missed", standsFor: 2 }];
  expect(hiddenText(failures as FailureOutcome[], "failure", failureCount)).toBe(
    "… and 6 more failures: 2 missed, 4 met.",
  );
});
