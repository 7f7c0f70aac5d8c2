/** Tests what the scenario's own runs leave for a challenge to refute. The runs are hand-made. */
import { expect, it } from "vitest";
import { FailureTrials } from "../../../src/assessment/challenge/trials.ts";
import type { ChallengeDepth } from "../../../src/assessment/depth.ts";
import { present } from "../../../src/base/assert.ts";
import type { CompactRun } from "../../../src/base/metrics/replication.ts";
import type { Objective } from "../../../src/scenario/objectives.ts";
import { failureRow, partly, QUIET_RUN, seconds, WEB } from "../../hand-made.ts";
import { company } from "../../outages/company.ts";

const failures = ["a", "b"].map((centre) => ({
  name: centre,
  kind: "power",
  scope: { centre },
  at: "100s",
  separateRuns: true,
}));
const compiled = company(1, [], { failures }, { defaultTraffic: undefined });
const MEAN: Objective = { metric: "rto", of: WEB, atMost: 60 };
const WORST: Objective = { ...MEAN, runsFraction: 1 };

/** `rtos` has the RTO of each run. The two failures take turns, so the runs of b are at the odd positions. */
function baselineOfB(objectives: Objective[], rtos: number[], depth: ChallengeDepth = "full") {
  const known = (replication: number): CompactRun =>
    partly({
      ...QUIET_RUN,
      policy: "default",
      replication,
      metrics: [{ metric: "rto", of: WEB, unit: "s", value: present(rtos[replication], "the run exists") }],
      failures: [failureRow({ failure: "b" })],
      warnings: [],
      series: { columns: [], rows: [] },
    });
  const trials = new FailureTrials(
    { compiled: { ...compiled, replications: rtos.length }, objectives },
    seconds(100),
    { workers: 0, known, depth, purpose: "plan" },
  );
  return trials.baselines.of(present(compiled.model.failures[1], "there are two failures"));
}

it.each<[string, Objective[], number[], boolean]>([
  ["only another failure misses", [WORST], [90, 10, 90, 10], true],
  ["one run misses a bound on every run", [WORST], [10, 10, 10, 90], false],
  ["one run misses a bound on the mean", [MEAN], [10, 10, 10, 90], true],
  ["every run misses a bound on the mean", [MEAN], [10, 90, 10, 90], false],
  ["one of two objectives is met", [WORST, { ...WORST, atMost: 100 }], [10, 90], true],
  ["only the fourth round misses", [WORST], [10, 10, 10, 10, 10, 10, 10, 90], true],
])("knows whether anything is left to refute if %s", async (_, objectives, rtos, isOpen) => {
  expect(await baselineOfB(objectives, rtos)).toMatchObject({ isBounded: true, isOpen });
});

it("has nothing to refute without an objective", async () => {
  expect(await baselineOfB([], [10, 90])).toMatchObject({ isBounded: false, isOpen: false });
});

it("excuses no miss if nothing else evaluates the scenario's own runs", async () => {
  expect(await baselineOfB([WORST], [10, 90], "placements")).toMatchObject({ isOpen: true });
});
