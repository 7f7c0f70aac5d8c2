/** The commands that choose a policy under a failure, as a user types them. */
import { parse } from "csv-parse/sync";
import { afterAll, expect, it } from "vitest";
import { rto, specOf, spread, textOf, ZONE } from "../../challenges/support.js";
import { serviceOf, sizedWorkload, workloadOf } from "../../small-scenario.js";
import { Workspace } from "./harness.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const LOSS = {
  horizon: "11m",
  replications: 2,
  failures: [{ kind: "power", scope: { centre: "c" }, at: "3m" }],
};
const WEB = [workloadOf("web", 6), serviceOf("web")];

const rowsOf = (file: string) => parse<Record<string, string>>(workspace.read(file), { columns: true });
const seatrial = (line: string) => workspace.inFolder(...line.split(" "));

it("gives the nodes and the price of each policy, as the planner does", async () => {
  const policies = ["default", { name: "lean", without: ["deployment/default/spare"] }];
  const spec = specOf([...WEB, sizedWorkload("spare", 12, 1)], { ...LOSS, policies });
  for (const { nodePools } of spec.topology.sites[0]?.centres ?? [])
    Object.assign(nodePools[0] ?? {}, { price: 1 });
  workspace.write("needs.yaml", textOf(spec));
  const { stdout: out } = await seatrial("compare needs.yaml --survive anyZone --out needs");
  const needs = rowsOf("needs/needs.csv");
  const { plan } = JSON.parse((await seatrial("plan needs.yaml --survive anyZone --json")).stdout);
  expect(needs).toMatchObject([{ price: String(plan.search.cost) }, { nodes: "3", pricePerMonth: "2190" }]);
  expect(out.replace(/\s+/g, " ")).toContain(
    `Choose lean: it survives the loss of any centre on 3 nodes for 2,190 a month, against ${needs[0]?.nodes} nodes`,
  );
  expect(workspace.has("needs/plans/1-lean/planned.yaml")).toBe(true);
  expect(await seatrial("compare needs.yaml --policy lean --survive anyZone")).toMatchObject({ code: 2 });
});

it("takes the table from the planned clusters, and the exit code from the file's own", async () => {
  // After the file's failure, its nodes are too few for the pods.
  const objects = [sizedWorkload("web", 4, 4), serviceOf("web")];
  const objectives = [{ metric: "podsPendingAtEnd", atMost: 0 }];
  const spec = specOf(
    objects,
    { ...LOSS, objectives, policies: ["default", "FirstFit"] },
    {},
    { a: 1, c: 1 },
  );
  workspace.write("small.yaml", textOf(spec));
  const { code, stdout } = await seatrial("compare small.yaml --survive anyCentre --out planned");
  expect(code).toBe(1);
  expect(stdout.replace(/\s+/g, " ")).toMatch(
    /^FAIL With the file's own nodes and failures, default and FirstFit do not/,
  );
  for (const row of rowsOf("planned/policies.csv")) {
    expect(row).toMatchObject({ missedObjectives: "0", "podsPendingAtEnd.meanPods": "0" });
    expect(Number(row["availability.meanShare"])).toBeLessThan(1);
  }
  const pending = rowsOf("planned/summary.csv").filter(({ metric }) => metric === "podsPendingAtEnd");
  expect(pending.map(({ mean }) => mean)).toEqual(["2", "2"]);
});

it("names the risk that a policy's plan has found", async () => {
  const objects = [sizedWorkload("web", 3, 2), serviceOf("web")];
  const spec = specOf(
    objects,
    { replications: 1, objectives: [rto("deployment/default/web")] },
    {},
    { a: 1, b: 1 },
  );
  workspace.write("risky.yaml", textOf(spec));
  const { stdout } = await seatrial(
    "compare risky.yaml --policy default --policy WorstFit --survive anyCentre --out risky",
  );
  expect(stdout.replace(/\s+/g, " ")).toMatch(/after a node upgrade, all 3 pods of web can be in centre/);
  expect(rowsOf("risky/policies.csv")[0]).toMatchObject({ result: "warn", atRisk: "deployment/default/web" });
  expect(workspace.has(/See it fail:\s+seatrial run (\S+)/.exec(stdout)?.[1] ?? "none")).toBe(true);
});

it("gives the same challenge from shards, and has each asterisk in differences.csv", async () => {
  workspace.write(
    "lucky.yaml",
    textOf(specOf(WEB, { ...LOSS, policies: ["default", "FirstFit", "WorstFit"] })),
  );
  const command = "compare lucky.yaml --primary nodesUsed";
  const { stdout: out } = await seatrial(`${command} --out whole`);
  for (const shard of ["1/2", "2/2"]) await seatrial(`${command} --shard ${shard} --out shards`);
  await seatrial("merge shards --out merged");
  for (const file of ["policies.csv", "losses.csv", "differences.csv", "report.html"])
    expect(workspace.read(`merged/${file}`) === workspace.read(`whole/${file}`), file).toBe(true);
  const clear = rowsOf("whole/differences.csv").filter(
    (row) => row.table === "ranking" && row.clear === "true",
  );
  expect(clear.map(({ candidate, metric }) => `${candidate} ${metric}`)).toEqual([
    "FirstFit nodesUsedBeforeFailure",
    "FirstFit availability",
  ]);
  expect(out.match(/ \*(?= |$)/gm)).toHaveLength(2);
  expect(out).toMatch(/^FirstFit .*\d \* .* % \*/m);
});

it("exports the best variant that is as safe as the baseline, and names a better one", async () => {
  const pluginConfig = [{ name: "NodeResourcesFit", args: { scoringStrategy: { type: "MostAllocated" } } }];
  const profiles = [{ schedulerName: "default-scheduler", pluginConfig }];
  const configuration = {
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    profiles,
  };
  const controlPlane = { managed: true, scheduler: { configuration } };
  const objects = [workloadOf("web", 6, spread("web", ZONE, "ScheduleAnyway")), serviceOf("web")];
  const base = specOf(objects, { ...LOSS, controlPlane }, {}, { a: 4, b: 4, c: 4 });
  // The heaviest weight fills one of the smallest nodes, whose centre the scenario does not lose.
  Object.assign(base.topology.sites[0]?.centres[0]?.nodePools[0]?.allocatable ?? {}, { cpu: "6" });
  workspace.write("base.yaml", textOf(base));
  const vary = { fit: { path: "spec.policies[default].weights.NodeResourcesFit", values: [0, 3, 100] } };
  const spec = { base: "base.yaml", vary, primary: { metric: "nodesUsed" }, replications: 3 };
  workspace.write(
    "study.yaml",
    JSON.stringify({ apiVersion: "seatrial.dev/v1alpha1", kind: "Study", metadata: { name: "fit" }, spec }),
  );
  const { stdout: out } = await seatrial("run study.yaml --out tuned");
  expect(out).toMatch(/^Choose fit=3, which held/);
  expect(out.replace(/\s+/g, " ")).toMatch(
    /fit=100 has 1, but is less safe\. With fit=100, web took .* centre a is lost/,
  );
  expect(workspace.read("tuned/tuned-scheduler.yaml")).toMatch(/weight: 3\b/);
  const clear = rowsOf("tuned/differences.csv").filter(
    (row) => row.table === "variants" && row.clear === "true",
  );
  expect(out.match(/^\d+ .*\*/gm)).toHaveLength(clear.length);
});
