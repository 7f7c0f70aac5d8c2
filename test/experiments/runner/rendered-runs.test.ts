import { deserialize, serialize } from "node:v8";
import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { csvChunks } from "../../../src/experiments/results/csv.ts";
import { renderRun } from "../../../src/experiments/results/rendered-runs.ts";
import type { WritableRun } from "../../../src/experiments/results/run-table.ts";
import { runTablesOf } from "../../../src/experiments/results/scenario-tables.ts";
import { app, company } from "../../outages/company.ts";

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
