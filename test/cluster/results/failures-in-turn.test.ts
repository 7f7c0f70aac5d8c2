import { expect, it } from "vitest";
import { outcomeJsonOf, withStoredRtos } from "../../../src/assessment/choice/variants/stored-outcomes.ts";
import { recoveryTable } from "../../../src/assessment/judgement/recovery-table.ts";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { objectiveContext } from "../../../src/experiments/runner/objective-context.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { summarise } from "../../../src/experiments/statistics/summary.ts";
import { trialFactsOf } from "../../../src/outages/trial-facts.ts";
import { twoSites } from "../manual-actions/runbook-support.ts";
import { compiledOf } from "../scenarios.ts";

/** `web` has a pod in a and one in b. The loss of a fails half of the requests for about a minute, and that of both all of them. */
function runOf(secondAt: string) {
  const failures = [
    { name: "first", kind: "power", scope: { centre: "a" }, at: "2m" },
    { name: "second", kind: "power", scope: { centre: "b" }, at: secondAt, for: "3m" },
  ];
  const { model, policies } = compiledOf(JSON.stringify(twoSites({ horizon: "12m", failures })));
  return { model, run: simulate(model, present(policies[0], "a policy"), 0) };
}

function resultsOf({ model, run }: ReturnType<typeof runOf>) {
  const objectives = ["first", "second"].map((name) => ({
    metric: "rto",
    of: "deployment/default/web",
    atMost: 120,
    under: [{ name }],
  }));
  const { rows } = summarise([run.policy], [run]);
  return evaluateObjectives(objectives, [run.policy], rows, objectiveContext(model)).map(
    ({ met, sharedWith, causedBy }) => (sharedWith ? `shared with ${sharedWith}` : [met, causedBy]),
  );
}

const inTurn = runOf("5m");

it("judges each failure by its own outage, although the second needs the first", () => {
  expect(inTurn.run.outages?.at(-1)?.attribution).toBe("together");
  expect(resultsOf(inTurn)).toEqual([
    [true, "first"],
    [false, undefined],
  ]);
});

it("does not show the longer outage as met if only the other failure has an objective", () => {
  const { model, run } = inTurn;
  const objective = { metric: "rto", of: "deployment/default/web", atMost: 120, under: [{ name: "first" }] };
  const { rows } = summarise([run.policy], [run]);
  const verdicts = evaluateObjectives([objective], [run.policy], rows, objectiveContext(model));
  const table = recoveryTable(
    { ...trialFactsOf({ model, evidence: {} }), runs: [run], verdicts },
    run.policy,
  );
  expect(table?.failures[0]?.rows[0]?.bounded).toEqual([]);
});

it("decides neither if the Service has not recovered between them", () => {
  expect(resultsOf(runOf("2m20s"))).toEqual(["shared with second", "shared with first"]);
});

it("gives a study the same parts of the RTO, although its table has no column for them", () => {
  const { model, run } = inTurn;
  const metrics = run.metrics.map(({ byFailure: _, ...value }) => value);
  const stored = { ...run, metrics, outcomeJson: outcomeJsonOf(run, trialFactsOf({ model, evidence: {} })) };
  expect(withStoredRtos(stored).metrics).toEqual(run.metrics);
});
