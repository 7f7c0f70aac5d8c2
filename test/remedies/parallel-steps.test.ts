import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { compileAndValidate, openScenario } from "../../src/experiments/input/open-scenario.ts";
import { inTeams } from "../../src/remedies/fixes/parallel-steps.ts";
import type { StepInput } from "../../src/scenario/schema/actors.ts";
import { Workspace } from "../app/cli/harness.ts";
import { PG, scenarioOfCompany, workload } from "../capacity/designs/support.ts";
import { candidatesIn } from "./situations.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const MONGO = "statefulset/shop/mongo";
const fence = (of: string) => ({ fence: { of, in: "city" } });
const after = (finished: string) => ({ waitUntil: { finished } });
const ETCD = { forceNewCluster: "etcd-far-0", duration: "5m" };
const PROMOTE = { promoteReplica: { of: PG, in: "far" }, duration: "2m" };
const FORCE = { forceQuorum: { of: MONGO, in: "far" }, duration: "2m" };

function scenarioWith(actors: readonly object[], calls: readonly object[] = []): string {
  const rules = [
    { of: PG, profile: "patroni" },
    { of: MONGO, profile: "mongodb" },
  ];
  return scenarioOfCompany({
    objects: [workload("StatefulSet", "mongo", 3)],
    workload: { calls },
    remoteNodes: 1,
    spec: { applications: { rules }, actors, controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } } },
  });
}

async function compiled(actors: readonly object[] = [], calls: readonly object[] = []) {
  const file = join(workspace.folder, workspace.write("shop.yaml", scenarioWith(actors, calls)));
  return (await compileAndValidate(await openScenario(file, {}, "first"))).compiled;
}

function runbookOf(steps: StepInput[]) {
  return { name: "dr", when: { unreachable: { location: "city", for: "1m" } }, after: "1m", do: steps };
}

async function teamsOf(steps: StepInput[], calls: readonly object[] = []) {
  return inTeams(runbookOf(steps), (await compiled([], calls)).model).map((one) => one.do);
}

it("keeps each fence first, Patroni after etcd, and the traffic after all stores", async () => {
  const [wait, shift] = [{ wait: "1m" }, { shiftTrafficFrom: "city" }];
  expect(await teamsOf([wait, fence("etcd"), fence(PG), fence(MONGO), ETCD, PROMOTE, FORCE, shift])).toEqual([
    [wait, fence("etcd"), fence(PG), ETCD],
    [wait, fence(MONGO), FORCE],
    [after("dr"), PROMOTE],
    [after("dr"), after("dr-team-2"), after("dr-team-3"), shift],
  ]);
});

it("lets every store wait for the storage", async () => {
  const storage = { forceQuorum: { of: "storageclass/array", in: "far" } };
  expect(await teamsOf([storage, PROMOTE, FORCE])).toEqual([
    [storage],
    [after("dr"), PROMOTE],
    [after("dr"), FORCE],
  ]);
});

it("does not split steps that depend on each other", async () => {
  expect(await teamsOf([fence(PG), ETCD, PROMOTE])).toEqual([]);
  expect(await teamsOf([PROMOTE, FORCE], [{ from: MONGO, to: "shop/pg" }])).toEqual([]);
});

it.each([
  [true, [ETCD, PROMOTE, FORCE]],
  [false, [PROMOTE, FORCE]],
])("asks for access without kubectl only if a team works while etcd is down (%s)", async (isAsked, steps) => {
  const text = scenarioWith([runbookOf(steps)]);
  const { candidates } = await candidatesIn(workspace, text, { fix: "parallelSteps", subject: "dr" });
  expect(candidates[0]?.candidate.shown()[0]?.manualSteps?.join().includes("kubectl")).toBe(isAsked);
});

it("waits until another actor has finished, which one with a refused step never has", async () => {
  const { model, policies } = await compiled([
    { name: "slow", at: "2m", do: [{ wait: "175s" }] },
    {
      name: "refused",
      at: "2m",
      do: [{ fence: { of: PG, in: "city" } }, { promoteReplica: { of: PG, in: "a" } }],
    },
    { name: "waiting", at: "2m", do: [after("slow"), after("refused")] },
  ]);
  const { runbooks = [] } = simulate(model, present(policies[0], "there is a policy"), 0);
  expect(runbooks[1]?.steps[1]?.refusal).toBeDefined();
  expect(runbooks[2]?.steps.map(({ endUs }) => endUs)).toEqual([5 * MINUTE, null]);
});

it("refuses an actor that waits for itself", async () => {
  await expect(compiled([{ name: "dr", at: "2m", do: [after("dr")] }])).rejects.toThrow("another actor");
});
