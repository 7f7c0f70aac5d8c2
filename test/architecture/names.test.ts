/** Checks that the general names which many folders could claim have one meaning each. */
import { expect, it } from "vitest";
import { SOURCES } from "./sources.ts";

it.each([
  ["Trial", "base/check/result.ts"],
  ["Candidate", "experiments/statistics/ranking.ts"],
  ["Demand", "placement/pools/demand.ts"],
])("defines %s only in %s", (name, home) => {
  const definition = new RegExp(
    `\\b(?:(?:interface|class|enum|function|const) ${name}\\b|type ${name}\\s*[<=])`,
  );
  expect(SOURCES.filter(({ code }) => definition.test(code)).map(({ path }) => path)).toEqual([home]);
});

it("gives each type of assessment, placement, outages and capacity a name that no other type of src has", () => {
  const definition = /^(?:export )?(?:abstract |const )?(?:interface|class|enum|type) (\w+)/gm;
  const types = SOURCES.flatMap(({ path, text }) =>
    [...text.matchAll(definition)].map(([, name]) => ({ name, path })),
  );
  const shared = [...Map.groupBy(types, ({ name }) => name).values()].filter(
    (same) =>
      same.length > 1 && same.some(({ path }) => /^(assessment|placement|outages|capacity)\//.test(path)),
  );
  expect(shared).toEqual([]);
});
