/** A gain holds for the worst of the alike failures, and a pod that only moves has no effect. */

import { afterAll, expect, it } from "vitest";
import { effectsBetween } from "../../../src/assessment/fixes/effects.ts";
import type { VersionResults } from "../../../src/assessment/version-results.ts";
import { openScenario } from "../../../src/experiments/input/open-scenario.ts";
import { compileWithFailures } from "../../../src/outages/compile-failures.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { partly } from "../../hand-made.ts";
import { nodePool, workloadOf, writeScenario } from "../../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const WEB = "deployment/default/web";
const loss = (name: string, scope: object, fields: object = {}) => ({
  name,
  kind: "power",
  scope,
  at: "1m",
  separateRuns: true,
  ...fields,
});
const ZONES = ["a", "b", "c"].map((centre) => loss(centre, { centre }));
const rto = (atMost: string, under?: string[]) => ({ metric: "rto", of: WEB, atMost, over: "worst", under });

/** The numbers are the RTO under each failure. Each effect is returned as its measure, failure and values. */
async function effectsOf(spec: object, before: readonly number[], after: readonly number[]) {
  const pools = [nodePool("app", 2)];
  const file = writeScenario(workspace, { a: pools, b: pools, c: pools }, [workloadOf("web", 1)], spec);
  const { compiled, objectives } = await compileWithFailures(await openScenario(file, {}, "first"));
  const { model } = compiled;
  const resultsOf = (values: readonly number[]): VersionResults => {
    const outcomes = model.failures.map(({ name }, index) => ({
      failure: name,
      value: Number(values[index]),
    }));
    const failures = outcomes.map(({ failure, value }) => ({
      failure,
      rows: [{ of: WEB, rto: { value }, rpo: null }],
      noQuorum: null,
      manualAction: "no" as const,
    }));
    const verdicts = objectives.flatMap((objective) =>
      outcomes.map(({ failure, value }) => ({
        objective,
        of: WEB,
        failure,
        met: value <= Number(objective.atMost),
      })),
    );
    return { ...partly<VersionResults>({ table: { failures }, verdicts, runs: [] }), model };
  };
  const { better, worse } = effectsBetween(resultsOf(before), resultsOf(after));
  return [...better, ...worse].map((one) => [one.measure, one.failure, one.before.value, one.after.value]);
}

it.each([
  ["each zone", { failures: [loss("lost", { eachCentre: true })] }],
  ["zones that are written one by one", { failures: ZONES }],
  ["nodes", { failures: ["a-app-0", "a-app-1", "b-app-0"].map((node) => loss(node, { node })) }],
  ["zones with equal objectives", { failures: ZONES, objectives: [rto("2m")] }],
  [
    "zones with equal objectives of their own",
    { failures: ZONES, objectives: [rto("9m", ["a"]), rto("9m", ["b"])] },
  ],
])("an outage that moves is neither a gain nor a harm under the loss of %s", async (_, spec) => {
  expect(await effectsOf(spec, [360, 0, 0], [0, 360, 0])).toEqual([]);
});

it.each([
  ["the worst gets better", [360, 0, 0], [45, 0, 0], [["rto", "a", 360, 45]]],
  ["the worst gets better and moves", [360, 0, 0], [0, 45, 0], [["rto", "a", 360, 45]]],
  ["the worst gets worse and moves", [45, 0, 0], [0, 360, 0], [["rto", "b", 45, 360]]],
  ["another one gets better", [360, 45, 0], [360, 0, 0], []],
  ["another one gets worse", [360, 0, 0], [360, 45, 0], [["rto", "b", 0, 45]]],
  ["one outage moves and another is new", [360, 0, 0], [0, 360, 45], [["rto", "c", 0, 45]]],
])("compares the zones if %s", async (_, before, after, expected) => {
  expect(await effectsOf({ failures: ZONES }, before, after)).toEqual(expected);
});

it.each([
  ["level", { failures: [ZONES[0], loss("b", { node: "b-app-0" })] }],
  ["kind", { failures: [ZONES[0], loss("b", { centre: "b" }, { kind: "isolate" })] }],
  ["duration", { failures: [ZONES[0], loss("b", { centre: "b" }, { for: "7m" })] }],
  ["objective", { failures: ZONES.slice(0, 2), objectives: [rto("9m", ["b"])] }],
])("keeps the gain and the harm if the failures differ in their %s", async (_, spec) => {
  expect(await effectsOf(spec, [360, 0], [0, 360])).toEqual([
    ["rto", "a", 360, 0],
    ["rto", "b", 0, 360],
  ]);
});
