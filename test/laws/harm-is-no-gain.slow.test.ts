/**
 * Law 10: harm is no gain. A policy does not rank higher because it lost nodes, pods or requests.
 *
 * Each combination is compared under three policies: without failures, and with its own and the loss of a centre. No policy
 * may gain on another in any metric once the failures are added.
 */
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parse } from "csv-parse/sync";
import { cross } from "d3-array";
import { afterAll } from "vitest";
import { parse as parseYaml } from "yaml";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.ts";
import { present } from "../../src/base/assert.ts";
import { wholeRunMetric } from "../../src/base/metrics/before-failure.ts";
import type { Ranking } from "../../src/base/metrics/ranking.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { withUnwritten } from "../../src/experiments/input/files.ts";
import { runPlan } from "../../src/experiments/runner/runner.ts";
import { Workspace } from "../app/cli/harness.ts";
import { specOf, textOf } from "../assessment/challenge/support.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { serviceOf, sizedWorkload } from "../small-scenario.ts";
import { type Finding, testLaw } from "./law.ts";

const METRICS = [
  ...["nodesUsed", "nodesUsedMax", "nodesUsedAtEnd", "podsPlaced", "nodeSkew", "zoneSkew"].map((metric) => ({
    metric,
  })),
  ...["fragmentation", "imbalance", "utilisationAtEnd"].map((metric) => ({ metric, of: "resource/cpu" })),
];
/** Only the rounding of floating-point numbers. */
const ROUNDING = 1e-9;

testLaw("harm is no gain", { seeds: [1, 416], decidedFractionMin: 0.5, check });

async function check(seed: number): Promise<Finding> {
  const harmed = await comparisonOf(seed, { hasFailures: true });
  const gainsOver = async (horizonUs?: number) => {
    const calm = await comparisonOf(seed, { hasFailures: false, horizonUs });
    const pairs = calm.rankings.flatMap((ranking) => {
      const names = ranking.rows.map(({ name }) => name);
      // A run can lack a metric, such as the skew if no workload has replicas at its end.
      const after = present(
        harmed.rankings.find(({ metric }) => wholeRunMetric(metric) === ranking.metric),
        "the comparison with failures has every metric",
      );
      return cross(names, names, (a, b) => ({
        text: `${ranking.metric} of ${a} against ${b}`,
        was: leadOf(ranking, a, b),
        is: leadOf(after, a, b),
      }));
    });
    return {
      isDecided: pairs.some(({ was }) => was < -ROUNDING),
      violations: pairs.filter(({ was, is }) => is > was + ROUNDING),
    };
  };
  const whole = await gainsOver();
  // Under a steady load, the time before the first failure stands for the whole run, and has other arrivals than the rest.
  return whole.violations.length === 0 || harmed.firstFailureUs === undefined
    ? whole
    : gainsOver(harmed.firstFailureUs);
}

/** How much better `a` is than `b`, as a fraction of the larger mean. */
function leadOf({ rows, better }: Ranking, a: string, b: string): number {
  const [first = 0, second = 0] = [a, b].map((one) => rows.find(({ name }) => name === one)?.mean ?? 0);
  return ((better === "lower" ? 1 : -1) * (second - first)) / (Math.max(first, second) || 1);
}

async function comparisonOf(
  seed: number,
  { hasFailures, horizonUs }: { hasFailures: boolean; horizonUs?: number | undefined },
) {
  const { files } = combinationOf(seed);
  const scenario = JSON.parse(present(files["scenario.yaml"], "a combination has a scenario"));
  const { spec } = scenario;
  const loss = { name: "added", kind: "power", scope: { centre: "east" }, at: `${200 + (seed % 7) * 50}s` };
  spec.failures = hasFailures ? [...(spec.failures ?? []), loss] : [];
  [spec.primary, ...spec.also] = METRICS;
  const texts = Object.entries({ ...files, "scenario.yaml": JSON.stringify(scenario) });
  const from = withUnwritten(new Map(texts.map(([path, text]) => [resolve(path), text])));
  const options = {
    policy: ["default", "FirstFit", "BestFit"],
    replications: 1,
    playback: false,
    ...(horizonUs && { horizon: horizonUs }),
  };
  const { kind, plan, setup, head } = await openScenarioExperiment(
    resolve("scenario.yaml"),
    options,
    "all",
    undefined,
    from,
  );
  const { result, answer } = kind.evaluate(setup, await runPlan(plan, { workers: 0 }), head).details;
  if (result.failed[0]) throw new Error(result.failed[0].error);
  const { failures, warmUpUs } = setup.scenario.model;
  const firstUs = Math.min(
    ...failures.flatMap(({ occurrence }) => (occurrence.kind === "at" ? occurrence.timesUs : 0)),
  );
  return { rankings: answer.rankings, firstFailureUs: firstUs > warmUpUs ? firstUs : undefined };
}

const workspace = new Workspace();
afterAll(() => workspace.remove());

testLaw("harm is no gain with --survive", { seeds: [1], decidedFractionMin: 0.5, check: checkSurvive });

/** The file's failures must not reach the table, and the plan's losses must not lower the nodes in use. */
async function checkSurvive(seed: number): Promise<Finding> {
  const random = new RandomStreams(`survive/${seed}`).stream("choices");
  const pick = <Item>(...items: Item[]): Item =>
    present(items[random.below(items.length)], "there is an item");
  const objects = [
    sizedWorkload("web", pick(3, 4, 6), pick(1, 2)),
    serviceOf("web"),
    sizedWorkload("large", pick(1, 2), pick(3, 5)),
  ];
  const policies = ["default", { name: "packed", plugin: pick("FirstFit", "BestFit") }];
  const spec = specOf(objects, { policies, replications: 1, primary: { metric: "nodesUsed" } });
  const failures = [{ kind: pick("power", "isolate"), scope: { centre: pick("a", "b", "c") }, at: "3m" }];
  const rowsOf = (file: string) => parse<Record<string, string>>(workspace.read(file), { columns: true });
  const tableOf = async (name: string, more: object) => {
    workspace.write(`${name}.yaml`, textOf({ ...spec, ...more }));
    await workspace.inFolder("compare", `${name}.yaml`, "--survive", "anyCentre", "--out", name);
    return rowsOf(`${name}/policies.csv`);
  };
  const [calm, harmed] = [await tableOf(`calm-${seed}`, {}), await tableOf(`harmed-${seed}`, { failures })];
  const violations: unknown[] = isDeepStrictEqual(calm, harmed) ? [] : [{ calm, harmed }];
  for (const { policy, folder } of rowsOf(`harmed-${seed}/needs.csv`)) {
    const planned = parseYaml(workspace.read(`harmed-${seed}/${folder}/planned.yaml`));
    workspace.write("intact.yaml", textOf({ ...planned.spec, failures: [], requirements: undefined }));
    await workspace.inFolder("run", "intact.yaml", "--replications", "1", "--out", "intact");
    const intact = rowsOf("intact/summary.csv").find(({ metric }) => metric === "nodesUsed")?.mean;
    const shown = harmed.find((row) => row.policy === policy)?.["nodesUsedBeforeFailure.meanNodes"];
    if (shown === undefined || shown !== intact) violations.push({ policy, shown, intact });
  }
  return { isDecided: calm.some(({ chosen }) => chosen === "false"), violations };
}
