import { deserialize, serialize } from "node:v8";
import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { csvChunks } from "../../../src/experiments/results/csv.js";
import { renderRun } from "../../../src/experiments/results/rendered-runs.js";
import type { WritableRun } from "../../../src/experiments/results/run-table.js";
import { runTablesOf } from "../../../src/experiments/results/scenario-tables.js";
import { app, company } from "../../outages/company.js";

it("a run of a large cluster is held in a fraction of its tables' size, and writes the same text", () => {
  const { model, policies } = company(500, app("web", 3), { controlPlane: { managed: true } });
  const run = simulate(model, { ...present(policies[0], "a policy"), name: "größte" }, 0);
  const textOf = (one: WritableRun): string =>
    runTablesOf([one], false)
      .flatMap((table) => [...csvChunks(table)])
      .join("");
  const stored = serialize(renderRun(run));
  expect(textOf(deserialize(stored))).toBe(textOf(run));
  expect(stored.length).toBeLessThan(textOf(run).length / 4);
});
