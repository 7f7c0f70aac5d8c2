/** The two shortcuts of src/cluster/rest.ts, each against the run without it, on combinations without their timed features. */
import { isDeepStrictEqual } from "node:util";
import { vi } from "vitest";
import { restTimesOf } from "../../src/assessment/challenge/trial-length.ts";
import type { Replication } from "../../src/base/metrics/replication.ts";
import { HOUR } from "../../src/base/units/time.ts";
import type { Model, RunOptions, ScenarioModel } from "../../src/cluster/model/model.ts";
import { Rest } from "../../src/cluster/rest.ts";
import { DATA_METRICS } from "../../src/experiments/runner/objectives.ts";
import { simulateCluster } from "../../src/experiments/runner/simulate-cluster.ts";
import { PLAIN_CONTEXT } from "../../src/experiments/runner/worker-messages.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { countWork } from "../work/count-work.ts";
import { testLaw } from "./law.ts";

/** With any of these, a cluster takes neither shortcut, so that the laws would have nothing to decide. */
const TIMED_FEATURES = [
  ...["arrivals", "cronJob", "gang", "job", "kueue", "volcanoJob"],
  ...["horizontalAutoscaler", "nodeAutoscaler", "karpenterNodePool", "nodePoolAlone", "joiningNodes"],
  ...[
    "rollout",
    "brokenRollout",
    "scaling",
    "descheduler",
    "memoryGrowth",
    "diskGrowth",
    "trafficShape",
    "etcdFillsUp",
  ],
];

testLaw("a cluster at rest needs no control run", {
  seeds: [5, 12, 13],
  decidedFractionMin: 0.15,
  async check(seed) {
    const fast = await countWork(() => runOf(untimed(seed), {}));
    const neverAtRest = vi.spyOn(Rest.prototype, "failureBegan").mockImplementation(() => {});
    const reference = await countWork(() => runOf(untimed(seed), {})).finally(() =>
      neverAtRest.mockRestore(),
    );
    return {
      isDecided: fast.simulations < reference.simulations,
      violations: differences(fast.result, reference.result),
    };
  },
});

testLaw("a run that ends at rest has the recovery times and the losses of the whole run", {
  seeds: [5, 10, 12, 24],
  decidedFractionMin: 0.15,
  async check(seed) {
    const compiled = untimed(seed, HOUR);
    const endsAtRest = restTimesOf({ compiled, objectives: [] });
    const short = endsAtRest && (await runOf(compiled, { endsAtRest }));
    if (!short?.facts?.hasEndedAtRest) return { isDecided: false, violations: [] };
    const [early, whole] = [short, await runOf(compiled, {})].map(({ metrics, outages }) => ({
      outages,
      metrics: metrics.filter(({ metric }) => metric === "rto" || DATA_METRICS.includes(metric)),
    }));
    return { isDecided: true, violations: differences(early ?? {}, whole ?? {}) };
  },
});

function untimed(seed: number, longerUs = 0): ScenarioModel {
  const { files } = combinationOf(seed, TIMED_FEATURES);
  const compiled = compiledOf(files["scenario.yaml"] ?? "", files);
  const { actors, failures, horizonUs } = compiled.model;
  const model: Model = {
    ...compiled.model,
    actors: actors.filter(({ trigger }) => trigger.kind !== "at"),
    failures: failures.filter(({ occurrence }) => occurrence.kind === "at"),
    horizonUs: horizonUs + longerUs,
  };
  return { ...compiled, model };
}

function runOf(scenario: ScenarioModel, options: RunOptions): Promise<Replication> {
  const withOptions = { ...scenario, options: { controlRun: true, ...options } };
  return simulateCluster(withOptions, { policyIndex: 0, replication: 0 }, PLAIN_CONTEXT);
}

function differences(fast: object, reference: object): unknown[] {
  const byKey = new Map(Object.entries(reference));
  return Object.entries(fast).flatMap(([key, value]) =>
    isDeepStrictEqual(value, byKey.get(key)) ? [] : { key, fast: value, reference: byKey.get(key) },
  );
}
