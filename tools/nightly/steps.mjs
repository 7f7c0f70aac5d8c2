/**
 * The checks that are too slow for CI: the fuzzers, the slowest comparisons, and seeded tests with many more seeds.
 * A step should take at most 15 minutes on two cores, so a longer check is divided into steps called GROUP/PART.
 */
import { basename } from "node:path";

const LAW_SEEDS = 150;

const script = (name, ...args) => ({ args: ["run", "--silent", name, "--", ...args] });
const tests = (env, ...files) => ({
  env,
  args: ["exec", "--no", "--", "vitest", "run", ...files.map((file) => `test/${file}.test.ts`)],
});

/** Returns the arguments of npm and the variables for each step. `seed` selects the inputs that are new in each run. */
export function nightlySteps(seed) {
  const differential = (...files) => tests({ SEATRIAL_DIFFERENTIAL_RUNS: "20" }, ...files);
  const check = (...files) => tests({ SEATRIAL_SEED: seed, SEATRIAL_CHECK_SEEDS: "40" }, ...files);
  const laws = (partCount, files, seedCount = LAW_SEEDS) =>
    Object.assign(
      {},
      ...files.map((file) =>
        parts(
          `laws/${basename(file)}`,
          { count: partCount, size: seedCount / partCount, firstSeed: Number(seed) },
          (first, size) => tests({ SEATRIAL_CASES: size, SEATRIAL_SEED: first }, `${file}.slow`),
        ),
      ),
    );
  return {
    statistics: script("validate:statistics"),
    "entry-points": script("validate:entry-points", "--known-misses", "tools/recordings/front-doors"),
    "control-plane": script(
      "validate:control-plane",
      "--known-misses",
      "tools/recordings/control-plane-1.36",
    ),
    slurm: script("validate:slurm"),
    "brute-force": tests({ SEATRIAL_CASES: "50" }, "capacity/brute-force.slow"),
    "scheduler-verdicts": tests({ SEATRIAL_CASES: "1000" }, "scenario/scheduler-verdicts.slow"),
    months: tests(
      { SEATRIAL_CASES: "60" },
      "capacity/months-property.slow",
      "capacity/months-brute-force.slow",
    ),
    plans: tests(
      { SEATRIAL_CASES: "200" },
      "capacity/optimality.slow",
      "capacity/drained-plans.slow",
      "capacity/own-pods",
    ),
    calls: tests({ SEATRIAL_CASES: "2" }, "cluster/load/calls-reference.slow"),
    growth: tests({ SEATRIAL_CASES: "6" }, "cluster/load/growth-reference.slow"),
    properties: tests(
      { SEATRIAL_CASES: "24" },
      "cluster/cluster-set/properties.slow",
      "cluster/cluster-set/data-properties.slow",
      "cluster/scheduler/job-queue.slow",
      "outages/repair-runs.slow",
      "cluster/nodes/node-lifecycle-differential.slow",
      "snapshot/same-pods.slow",
    ),
    "more-cases": tests(
      { SEATRIAL_CASES: "80" },
      "cluster/applications/raft-agreement.slow",
      "cluster/network/routes-property.slow",
      "placement/small-losses",
    ),
    rounds: tests(
      { SEATRIAL_CASES: "6" },
      "app/cli/each-failure.slow",
      "capacity/breakdown.slow",
      "cluster/cluster-set/strategies.slow",
    ),
    suggestions: tests({ SEATRIAL_CASES: "40" }, "snapshot/suggestions.slow"),
    "large-snapshot": tests({ SEATRIAL_CASES: "5000" }, "snapshot/large.slow"),
    "quick-properties": { ...script("test"), env: { SEATRIAL_SEED: seed } },
    "yearly-availability": tests({ SEATRIAL_CASES: "16" }, "outages/yearly-long-runs.slow"),
    "warm-up": tests({ SEATRIAL_CASES: "600", SEATRIAL_SEED: seed }, "cluster/warm-up.slow"),
    "computed-commits": tests({ SEATRIAL_CASES: "12", SEATRIAL_SEED: seed }, "cluster/computed-commits.slow"),
    "typed-values": tests({ SEATRIAL_CASES: "80", SEATRIAL_SEED: seed }, "app/web/typed-values.slow"),
    "selected-nodes": tests({ SEATRIAL_CASES: "30", SEATRIAL_SEED: seed }, "outages/selected-machines.slow"),
    ...laws(1, [
      "laws/calibrated-drill",
      "laws/dead-link",
      "laws/declared-calls",
      "laws/drill-agrees-with-run",
      "laws/figures-agree",
      "laws/lost-entry-point",
      "laws/nothing-crosses-a-cut",
      "laws/nothing-crosses-a-cut-etcd",
      "laws/nothing-crosses-a-cut-places",
      "laws/nothing-crosses-a-cut-single",
      "laws/one-store",
      "laws/overload",
      "laws/replication-is-no-backup",
      "laws/stated-facts",
      "laws/stated-facts-add-ons",
      "laws/stated-facts-storage",
      "laws/stated-facts-stores",
      "laws/steps-act",
      "laws/unread-input",
      "cluster/load/steady-load",
    ]),
    ...laws(
      1,
      ["layout", "etcd", "design"].map((kind) => `report/comparison/${kind}-figures`),
      60,
    ),
    // A seed of these takes 4 to 8 s, so each law has two steps.
    ...laws(2, [
      "laws/any-time",
      "laws/bystander",
      "laws/confirmed-plans",
      "laws/harm-is-no-gain",
      "laws/longer-run",
      "laws/rest",
      "laws/same-judgement-plans",
    ]),
    // A seed has seven challenges, and takes about a minute.
    ...laws(2, ["laws/same-judgement"], 24),
    // A seed has a search, and a challenge for each of its changes.
    ...laws(1, ["laws/fixes-do-no-harm", "laws/fixes-pass"], 20),
    // A seed has two plans for a large cluster.
    ...laws(1, ["laws/confirmed-large-plans"], 6),
    placements: tests(
      { SEATRIAL_CASES: "40", SEATRIAL_SEED: seed },
      "laws/same-verdict.slow",
      "laws/same-verdict-calls.slow",
      "laws/hidden-calls.slow",
      "laws/uncovered-failure.slow",
      "assessment/challenge/plain-runs.slow",
    ),
    designs: tests({ SEATRIAL_DESIGNS: "10" }, "capacity/designs/search.slow"),
    "cluster-fuzzer": tests(
      { SEATRIAL_FUZZ_RUNS: "500" },
      "cluster/fuzz/invariants.slow",
      "cluster/fuzz/autoscaling.slow",
    ),
    "differential/scoring": differential("policies/fast/full-cluster-differential.slow"),
    "differential/others": differential(
      "policies/fast/preemption-differential.slow",
      "cluster/autoscaling/elasticity-differential.slow",
      "cluster/idle-fast-forward.slow",
    ),
    "differential/core": differential(
      "engine/queueing",
      "engine/random",
      "engine/variates",
      "etcd/fast-forward-months.slow",
      "etcd/group-fast-forward.slow",
      "etcd/idle-fast-forward.slow",
      "etcd/peers/random",
      "etcd/standalone/random.slow",
      "etcd/steady-partition.slow",
      "etcd/tcp/random.slow",
      "etcd/tcp/redial.slow",
      "policies/cache.slow",
      "policies/default-preemption.slow",
      "policies/fast/equal-nodes-differential.slow",
      "policies/fast/prefilter-states.slow",
      "policies/fast/scan-differential.slow",
      "policies/fast/volume-differential.slow",
      "policies/inter-pod-affinity.slow",
      "policies/node-plugins-differential.slow",
      "policies/pod-topology-spread.slow",
      "policies/properties.slow",
      "raft/fuzz",
      "raft/idle",
      "scenario/extends-split.slow",
      "scenario/init/starter.slow",
    ),
    "check/findings": check("check/weaknesses.slow", "check/pruning.slow", "check/unchecked.slow"),
    "check/shortcuts": tests(
      { SEATRIAL_CHECK_SEEDS: "1" },
      "check/shapes.slow",
      "check/shortcuts.slow",
      "check/excerpt.slow",
    ),
    "check/agreement": check("check/gate.slow", "outages/agreement.slow"),
    "check/secrets": check("app/cli/secrets.slow", "app/cli/unread-places.slow"),
    "all-scenarios": tests(
      { SEATRIAL_SCENARIOS: "all" },
      "app/web/page.slow",
      "app/web/study-page.slow",
      "app/cli/determinism.slow",
      "docs/gallery.slow",
    ),
    // The two longest groups come last, so that a failure of another step shows early.
    ...parts("combinations", { count: 8, size: 250, firstSeed: Number(seed) }, (first, size) =>
      tests({ SEATRIAL_COMBINATIONS: size, SEATRIAL_SEED: first }, "cluster/fuzz/combinations.slow"),
    ),
    ...parts("etcd-fuzzer", { count: 5, size: 10_000, firstSeed: Number(seed) }, (first, size) =>
      script("fuzz:etcd", "--seed", first, "--runs", size),
    ),
  };
}

/** Returns the names of the steps that the name of a step or of a group selects. */
export function stepsNamed(steps, name) {
  return Object.keys(steps).filter((step) => step === name || step.startsWith(`${name}/`));
}

/** Divides consecutive seeds among the steps of a group. */
function parts(group, { count, size, firstSeed }, stepOf) {
  return Object.fromEntries(
    Array.from({ length: count }, (_, index) => [
      `${group}/${index + 1}`,
      stepOf(String(firstSeed + index * size), String(size)),
    ]),
  );
}
