import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { writeTables } from "../../../src/experiments/results/csv.ts";
import { readStudyRuns, runRowOf, runTables } from "../../../src/experiments/results/study-runs.ts";
import { heldRun, resultsOf } from "../../../src/experiments/runner/runs.ts";

const folder = mkdtempSync(join(tmpdir(), "seatrial-"));
afterAll(() => rmSync(folder, { recursive: true }));

describe("the stored runs of a study", () => {
  it("are read back unchanged, including quotes, commas, line breaks and spaces", async () => {
    const text = fc.string({ unit: fc.constantFrom(...'a," \r\né'), minLength: 1, maxLength: 5 });
    const property = fc.property(text, text, text, (label, of, warning) => {
      const names = { axes: ["axis"], labels: [[label]], policies: ["default"] };
      const metrics = [{ metric: "lost", of, value: 1, unit: "count" }];
      const result = { metrics, digest: "abc", steps: 3, warnings: [warning], warmUpUs: 0 };
      const runs = [0, 1].map((replication) => heldRun({ variant: 0, policyIndex: 0, replication }, result));
      const rows = runs.map((run) => runRowOf(run, result));
      writeTables(folder, runTables(names, runs, rows), () => ({}));
      expect(resultsOf(readStudyRuns(folder, names))).toEqual([result, result]);
    });
    await fc.assert(property, { seed: 1, numRuns: 60 });
  });
});
