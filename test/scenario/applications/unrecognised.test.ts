import { expect, it } from "vitest";
import { compile } from "../../../src/scenario/compile/compile.ts";
import { parseScenario } from "../../../src/scenario/scenario.ts";
import { specOf, textOf } from "../../assessment/challenge/support.ts";
import { DB, store } from "./stores.ts";

const COPIES = { data: [{ of: DB, writes: "1/s", copies: { from: "a", to: "b", mode: "async" } }] };

it.each([
  ["that no profile recognises", 3, {}, true],
  ["with one pod", 1, {}, false],
  ["with a rule", 3, { applications: { rules: [{ of: DB, serves: "majority" }] } }, false],
  ["with copies", 3, COPIES, false],
  ["without detection", 3, { applications: { detect: false } }, false],
])("the assumption that any pod serves, for a StatefulSet %s", (_, replicas, spec, isListed) => {
  const text = textOf(specOf(store("example/ledger:2", [], replicas), spec));
  const files = { readFile: () => text, list: () => undefined };
  const { scenario } = parseScenario("scenario.yaml", files);
  const assumptions = scenario && compile(scenario, files).problems.assumptions();
  expect(assumptions?.some((one) => one.text.includes("any one pod"))).toBe(isListed);
});
