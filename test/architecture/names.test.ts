/** Checks that the general names which many folders could claim have one meaning each. */
import { expect, it } from "vitest";
import { SOURCES } from "./sources.js";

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
