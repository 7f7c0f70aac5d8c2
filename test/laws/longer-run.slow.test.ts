/** What had ended in a run cannot depend on how long the run goes on. */
import { isDeepStrictEqual } from "node:util";
import { present } from "../../src/base/assert.ts";
import type { Replication } from "../../src/base/metrics/replication.ts";
import { MINUTE, type Micros } from "../../src/base/units/time.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { RunConditions } from "../../src/outages/diagnosis/run-conditions.ts";
import { diagnoseStates } from "../../src/outages/diagnosis/states.ts";
import { explainWait } from "../../src/outages/diagnosis/waits.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { testLaw } from "./law.ts";

interface Ending {
  readonly untilUs: Micros | null;
}

testLaw("a longer run changes no outage or wait that had ended, nor its reason or diagnosis", {
  seeds: [7010, 7018, 7110, 7151, 7153],
  decidedFractionMin: 0.25,
  check(seed) {
    const { files } = combinationOf(seed);
    const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
    const policy = present(policies[0], "a scenario has a policy");
    // The shorter run ends while failures and rollouts are still under way.
    const shortUs = model.horizonUs - (3 + (seed % 6)) * MINUTE;
    const [short = [], long = []] = [shortUs, model.horizonUs].map((horizonUs) => {
      const run = simulate({ ...model, horizonUs }, policy, 0);
      const all: Ending[] = [
        ...outagesOf(run, model.metrics.recoveryHoldUs),
        ...waitsOf(run),
        ...rolloutsOf(run, run.endUs ?? horizonUs),
      ];
      return all.filter(({ untilUs }) => untilUs !== null && untilUs < shortUs);
    });
    const [shorter, longer] = [firstMissing(short, long), firstMissing(long, short)];
    return { isDecided: short.length > 0, violations: shorter || longer ? [{ shorter, longer }] : [] };
  },
});

/** An outage has ended when the hold time has passed. */
function outagesOf({ outages = [] }: Replication, holdUs: Micros): Ending[] {
  return outages.map((row) => ({ ...row, untilUs: row.untilUs + holdUs }));
}

function waitsOf(run: Replication): Ending[] {
  const conditions = new RunConditions(run.conditions ?? []);
  return (run.facts?.waitLog ?? []).map((wait) => ({
    ...explainWait(wait.reason, { ...wait, of: wait.who.of }, conditions),
    ...wait,
  }));
}

function rolloutsOf(run: Replication, endUs: Micros): Ending[] {
  const diagnoses = new Map<unknown, object>(
    diagnoseStates(run, endUs).map(({ row, cause, chain, field }) => [row, { why: { cause, chain, field } }]),
  );
  return (run.conditions ?? [])
    .filter(({ condition }) => condition === "rollOut")
    .map((row) => ({ ...diagnoses.get(row), ...row, facts: row.facts?.rollout }));
}

function firstMissing(some: readonly Ending[], others: readonly Ending[]): Ending | undefined {
  return some.find((one) => !others.some((other) => isDeepStrictEqual(one, other)));
}
