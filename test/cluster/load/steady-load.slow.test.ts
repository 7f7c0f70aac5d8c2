/** Compares each shortcut of the load steps with a run that lacks only that one, on random combinations of features. */
import { isDeepStrictEqual } from "node:util";
import { vi } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { MetricValue } from "../../../src/base/metrics/replication.ts";
import { ResponseOutcomes } from "../../../src/cluster/load/response-outcomes.ts";
import { SteadyLoad } from "../../../src/cluster/load/steady-load.ts";
import type { RunOptions } from "../../../src/cluster/model/model.ts";
import { binsOf } from "../../../src/cluster/network/rules/durations.ts";
import type { OutcomeTimes } from "../../../src/cluster/network/rules/outcome.ts";
import { runModel, tablesOf } from "../../../src/cluster/simulate.ts";
import { testLaw } from "../../laws/law.ts";
import { combinationOf } from "../fuzz/combinations/features.ts";
import { compiledOf } from "../scenarios.ts";

const WITH_CALLS = ["backendCall", "busy"];
/** The default seed must decide each comparison. Of the further ones in `npm run nightly`, many do not. */
const SEEDS = { seeds: [1], decidedFractionMin: process.env.SEATRIAL_CASES === undefined ? 1 : 0.4 };

function runOf(seed: number, features: readonly string[], options: RunOptions = {}) {
  const { files } = combinationOf(seed, [], features);
  const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
  const cluster = runModel(model, present(policies[0], "there is a policy"), 0, options);
  return { ...tablesOf(cluster, model, 0), computedSteps: cluster.load?.computedSteps ?? 0 };
}

function differences(fast: readonly MetricValue[], plain: readonly MetricValue[]): unknown[] {
  return plain.flatMap((one, index) => {
    const value = fast[index]?.value ?? Number.NaN;
    return value === one.value || Math.abs(value - one.value) <= 1e-6 * Math.max(1, one.value)
      ? []
      : { ...one, fast: value };
  });
}

testLaw("repeated load steps give the results of computed ones", {
  ...SEEDS,
  check(seed) {
    const fast = runOf(seed, ["busy"]);
    const spy = vi.spyOn(SteadyLoad.prototype, "canRepeat").mockReturnValue(false);
    const plain = runOf(seed, ["busy"]);
    spy.mockRestore();
    const violations = differences(fast.metrics, plain.metrics);
    return { isDecided: fast.computedSteps < plain.computedSteps, violations };
  },
});

testLaw("deferred distributions give the results of computed ones", {
  ...SEEDS,
  check(seed) {
    const fast = runOf(seed, WITH_CALLS);
    // Only queues begin a deferred distribution, so there is none if theirs have bins.
    const { ofQueue } = ResponseOutcomes.prototype;
    const computed = new Map<OutcomeTimes, OutcomeTimes>();
    const spy = vi.spyOn(ResponseOutcomes.prototype, "ofQueue");
    spy.mockImplementation(function (this: ResponseOutcomes, pod) {
      const outcome = ofQueue.call(this, pod);
      const succeeds = binsOf(outcome.succeeds);
      if (succeeds !== outcome.succeeds && !computed.has(outcome))
        computed.set(outcome, { succeeds, fails: binsOf(outcome.fails) });
      return computed.get(outcome) ?? outcome;
    });
    const plain = runOf(seed, WITH_CALLS);
    spy.mockRestore();
    return { isDecided: computed.size > 0, violations: differences(fast.metrics, plain.metrics) };
  },
});

testLaw("a run without response times has exactly the same other results", {
  ...SEEDS,
  check(seed) {
    const whole = runOf(seed, WITH_CALLS);
    const fast = runOf(seed, WITH_CALLS, { responseTimes: false });
    const others = ({ metrics, ...tables }: typeof whole) => ({
      ...tables,
      metrics: metrics.filter(({ metric }) => !/^responseTime(P\d+)?$/.test(metric)),
    });
    return {
      isDecided: fast.metrics.length < whole.metrics.length,
      violations: isDeepStrictEqual(others(fast), others(whole)) ? [] : ["the tables differ"],
    };
  },
});
