/** Tests what a plan concludes from its challenges. Their results come from the folder's cache, so nothing is simulated. */
import { afterAll, expect, it, vi } from "vitest";
import type { SubjectMiss } from "../../src/assessment/challenge/risks.ts";
import { present } from "../../src/base/assert.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { challengePools, refuterOf } from "../../src/capacity/pool-risks.ts";
import { type ChallengeContext, type PlanRisks, REFUTED_TEXT } from "../../src/capacity/risks.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { Workspace } from "../app/cli/harness.ts";
import { DB, type Partly, partly, WEB } from "../hand-made.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const file = writeScenario(workspace, { a: [nodePool("app", 2)] }, [workloadOf("web", 2)]);
const options: PlanOptions = { survive: ["anyNode"] };
const setup = await setUpPlan(await openScenario(file, options, "first"));
const promise = { ...setup, resize: setup.sizing.applyTo };
const counts = { "a/app": 2 };

const objective = { metric: "rto", of: "*", atMost: 60, runsFraction: 1 };
const RTO = { of: WEB, objective };
const RPO = { of: WEB, objective: { ...objective, metric: "rpo" } };
const REQUIREMENTS = { of: "cluster" };

/** Takes the misses of a new cluster on the planned nodes, on ample nodes, and on today's. */
function contextWith(...script: Partly<SubjectMiss>[][]): ChallengeContext {
  const challenged = new Map<string, PlanRisks>();
  vi.spyOn(challenged, "get").mockImplementation(() => {
    const misses = present(script.shift(), "no further challenge is needed");
    return partly<PlanRisks>({
      inNewCluster: misses.length > 0 ? "missed" : "met",
      risks: [{ of: WEB, history: "new", misses }],
    });
  });
  return partly({ opened: { options }, folder: { path: workspace.folder, challenged } });
}

it.each<[string, Partly<SubjectMiss>[][], string, object | undefined]>([
  ["accepts counts without a miss", [[]], "met", undefined],
  [
    "asks for more nodes if they cure one of the misses",
    [[RTO, RPO], [RTO]],
    "missed",
    { workloads: ["shop/web"] },
  ],
  ["keeps a weakness of today that nodes do not cure", [[RTO], [RTO], [RTO]], "missedAsToday", undefined],
  [
    "gives up on a new weakness that nodes do not cure",
    [[REQUIREMENTS], [REQUIREMENTS], [RTO]],
    "missed",
    { hopeless: REFUTED_TEXT },
  ],
])("%s", async (_, script, inNewCluster, refutation) => {
  expect(await challengePools(promise, { counts, excused: [] }, contextWith(...script))).toMatchObject({
    inNewCluster,
  });
  expect(await refuterOf(promise, contextWith(...script))(counts, {})).toEqual(
    refutation && {
      counts,
      met: false,
      expected: true,
      replications: 1,
      left: [],
      detail: REFUTED_TEXT,
      ...refutation,
    },
  );
});

it.each([
  [RTO, "met"],
  [{ ...RTO, of: DB }, "missed"],
  [RPO, "missed"],
  [REQUIREMENTS, "missed"],
])("with an RTO that is set aside for all but the database, counts %j as %s", async (miss, inNewCluster) => {
  const setAside = [
    { objective, metBy: [DB] },
    { objective: { ...objective, metric: "availability" }, metBy: [] },
  ];
  expect(
    await challengePools(promise, partly({ counts, excused: [], setAside }), contextWith([miss], [])),
  ).toMatchObject({ inNewCluster });
});

it("challenges no plan that has simulated no loss", async () => {
  expect(await challengePools(promise, { counts, excused: undefined }, contextWith())).toBeUndefined();
  const cluster = setup.cluster.with({ survive: [] });
  expect(
    await challengePools({ ...promise, cluster }, { counts, excused: [] }, contextWith()),
  ).toBeUndefined();
});
