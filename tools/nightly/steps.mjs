/** The checks that are too slow for CI: the fuzzers, the slowest comparisons, and seeded tests with many more seeds. */

const script = (name, ...args) => ({ args: ["run", "--silent", name, "--", ...args] });
const tests = (env, ...files) => ({
  env,
  args: [
    "exec",
    "--no",
    "--",
    "vitest",
    "run",
    "--mode",
    "compiled",
    ...files.map((file) => `test/${file}.test.ts`),
  ],
});

/** Returns the arguments of npm and the variables for each step. `seed` selects the inputs that are new in each run. */
export function nightlySteps(seed) {
  return {
    statistics: script("validate:statistics"),
    "entry-points": script("validate:entry-points", "--known-misses", "tools/recordings/front-doors"),
    "control-plane": script(
      "validate:control-plane",
      "--known-misses",
      "tools/recordings/control-plane-1.36",
    ),
    "brute-force": tests({ SEATRIAL_CASES: "50" }, "capacity/brute-force.slow"),
    "scheduler-verdicts": tests({ SEATRIAL_CASES: "1000" }, "scenario/scheduler-verdicts.slow"),
    months: tests({ SEATRIAL_CASES: "60" }, "capacity/months-property.slow"),
    plans: tests(
      { SEATRIAL_CASES: "200" },
      "capacity/optimality.slow",
      "capacity/drained-plans.slow",
      "capacity/own-pods",
    ),
    calls: tests({ SEATRIAL_CASES: "2" }, "cluster/load/calls-reference.slow"),
    "yearly-availability": tests({ SEATRIAL_CASES: "16" }, "outages/yearly-long-runs.slow"),
    "cluster-fuzzer": tests({ SEATRIAL_FUZZ_RUNS: "500" }, "cluster/fuzz/invariants.slow"),
    differential: tests(
      { SEATRIAL_DIFFERENTIAL_RUNS: "20" },
      "policies/fast/full-cluster-differential.slow",
      "policies/fast/preemption-differential.slow",
      "cluster/autoscaling/elasticity-differential.slow",
    ),
    check: tests(
      { SEATRIAL_SEED: seed, SEATRIAL_CHECK_SEEDS: "40" },
      "check/weaknesses.slow",
      "check/pruning.slow",
      "check/gate.slow",
      "outages/agreement.slow",
      "check/unchecked.slow",
      "app/cli/secrets.slow",
    ),
    "all-scenarios": tests({ SEATRIAL_SCENARIOS: "all" }, "app/web/page.slow", "app/cli/determinism.slow"),
    // The two longest steps come last, so that a failure of another step shows early.
    combinations: tests(
      { SEATRIAL_COMBINATIONS: "2000", SEATRIAL_SEED: seed },
      "cluster/fuzz/combinations.slow",
    ),
    "etcd-fuzzer": script("fuzz:etcd", "--runs", "50000"),
  };
}
