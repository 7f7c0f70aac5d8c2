/** Compares the fast-forward of a steady load with computing every step, on random combinations of features. */
import { vi } from "vitest";
import { present } from "../../../src/base/assert.js";
import { SteadyLoad } from "../../../src/cluster/load/steady-load.js";
import { runModel, tablesOf } from "../../../src/cluster/simulate.js";
import { testLaw } from "../../laws/law.js";
import { combinationOf } from "../fuzz/combinations/features.js";
import { compiledOf } from "../scenarios.js";

testLaw("repeated load steps give the results of computed ones", {
  seeds: [1, 2, 3],
  decidedFractionMin: 0.4,
  check(seed) {
    const { files } = combinationOf(seed, [], ["busy"]);
    const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
    const run = () => {
      const cluster = runModel(model, present(policies[0], "there is a policy"), 0);
      return { metrics: tablesOf(cluster, model, 0).metrics, steps: cluster.load?.computedSteps ?? 0 };
    };
    const fast = run();
    const spy = vi.spyOn(SteadyLoad.prototype, "canRepeat").mockReturnValue(false);
    const plain = run();
    spy.mockRestore();
    const violations = plain.metrics.flatMap((one, index) => {
      const value = fast.metrics[index]?.value ?? Number.NaN;
      return value === one.value || Math.abs(value - one.value) <= 1e-6 * Math.max(1, one.value)
        ? []
        : { ...one, fast: value };
    });
    return { isDecided: fast.steps < plain.steps, violations };
  },
});
