/**
 * Law 10: harm is no gain. A policy does not rank higher because it lost nodes, pods or requests.
 *
 * Each combination is compared under three policies: without failures, and with its own and the loss of a centre. A policy
 * that is clearly behind another in some metric must not be ahead of it once the failures are added.
 */
import { resolve } from "node:path";
import { cross } from "d3-array";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.js";
import { present } from "../../src/base/assert.js";
import type { Ranking } from "../../src/base/metrics/ranking.js";
import { withUnwritten } from "../../src/experiments/input/files.js";
import { runPlan } from "../../src/experiments/runner/runner.js";
import { combinationOf } from "../cluster/fuzz/combinations/features.js";
import { type Finding, testLaw } from "./law.js";

const METRICS = [
  ...["nodesUsed", "nodesUsedMax", "nodesUsedAtEnd", "podsPlaced"].map((metric) => ({ metric })),
  ...["fragmentation", "imbalance", "utilisationAtEnd"].map((metric) => ({ metric, of: "resource/cpu" })),
];
/** Arrivals make the time before a failure differ a little from the whole run. */
const SPREAD = 0.1;

testLaw("harm is no gain", { seeds: [1, 2], decidedFractionMin: 0.5, check });

async function check(seed: number): Promise<Finding> {
  const [calm, harmed] = [await rankingsOf(seed, false), await rankingsOf(seed, true)];
  const pairs = calm.flatMap((ranking, index) => {
    const names = ranking.rows.map(({ name }) => name);
    const after = present(harmed[index], "both comparisons have the same metrics");
    return cross(names, names, (a, b) => ({
      text: `${ranking.metric} of ${a} against ${b}`,
      was: leadOf(ranking, a, b),
      is: leadOf(after, a, b),
    }));
  });
  return {
    isDecided: pairs.some(({ was }) => was < -SPREAD),
    violations: pairs.filter(({ was, is }) => is > 0 && is > Math.max(0, was) + 2 * SPREAD),
  };
}

/** How much better `a` is than `b`, as a fraction of the larger mean. */
function leadOf({ rows, better }: Ranking, a: string, b: string): number {
  const [first = 0, second = 0] = [a, b].map((one) => rows.find(({ name }) => name === one)?.mean ?? 0);
  return ((better === "lower" ? 1 : -1) * (second - first)) / (Math.max(first, second) || 1);
}

async function rankingsOf(seed: number, hasFailures: boolean): Promise<readonly Ranking[]> {
  const { files } = combinationOf(seed);
  const scenario = JSON.parse(present(files["scenario.yaml"], "a combination has a scenario"));
  const { spec } = scenario;
  const loss = { name: "added", kind: "power", scope: { centre: "east" }, at: `${200 + (seed % 7) * 50}s` };
  spec.failures = hasFailures ? [...(spec.failures ?? []), loss] : [];
  [spec.primary, ...spec.also] = METRICS;
  const texts = Object.entries({ ...files, "scenario.yaml": JSON.stringify(scenario) });
  const from = withUnwritten(new Map(texts.map(([path, text]) => [resolve(path), text])));
  const options = { policy: ["default", "FirstFit", "BestFit"], replications: 1, playback: false };
  const { kind, plan, setup, head } = await openScenarioExperiment(
    resolve("scenario.yaml"),
    options,
    "all",
    undefined,
    from,
  );
  const { result, answer } = kind.evaluate(setup, await runPlan(plan, { workers: 0 }), head).details;
  if (result.failed[0]) throw new Error(result.failed[0].error);
  return answer.rankings;
}
