import { expect, it } from "vitest";
import { keepingRules, type RuleRecord } from "../../../src/assessment/choice/kept-rules.ts";
import { chooseByCriteria } from "../../../src/experiments/statistics/choice.ts";

const record = (broken: string, kept: string): RuleRecord => ({ broken: [...broken], kept: [...kept] });

it.each<[string, Record<string, RuleRecord>, string[], boolean]>([
  ["a rule that another candidate keeps", { x: record("r", ""), y: record("", "r") }, ["y"], true],
  ["a rule that all break", { x: record("r", ""), y: record("r", "") }, ["x", "y"], true],
  ["a rule that the other does not have", { x: record("r", ""), y: record("", "") }, ["x", "y"], true],
  ["two rules that are traded", { x: record("r", "s"), y: record("s", "r") }, ["x", "y"], false],
])("chooses by %s", (_, records, chosen, passes) => {
  const entries = Object.entries(records);
  const choice = chooseByCriteria(entries, [keepingRules(entries, ([, rules]) => rules)], []);
  expect({ chosen: choice.chosen.map(([name]) => name), passes: choice.passes }).toEqual({ chosen, passes });
});
