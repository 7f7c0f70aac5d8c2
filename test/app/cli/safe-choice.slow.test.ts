/** The commands that choose a policy under a failure, as a user types them. */
import { parse } from "csv-parse/sync";
import { afterAll, describe, expect, it } from "vitest";
import { limitSamples } from "../../assessment/challenge/few-samples.ts";
import { rto, specOf, spread, textOf, ZONE } from "../../assessment/challenge/support.ts";
import { simulateOneSeed } from "../../capacity/one-seed.ts";
import { prose, sentenceWith } from "../../printed-text.ts";
import { serviceOf, sizedWorkload, workloadOf } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();
limitSamples(10, { afterHistory: 10 });

const LOSS = {
  warmUp: "1m",
  horizon: "8m",
  replications: 2,
  failures: [{ kind: "power", scope: { centre: "c" }, at: "70s" }],
};
const WEB = [workloadOf("web", 6), serviceOf("web")];

const rowsOf = (file: string) => parse<Record<string, string>>(workspace.read(file), { columns: true });
const seatrial = (line: string) => workspace.inFolder(...line.split(" "));

describe("compare --survive", () => {
  it("gives the nodes and the price of each policy", async () => {
    const policies = ["default", { name: "lean", without: ["deployment/default/spare"] }];
    const objects = [sizedWorkload("web", 1, 8), sizedWorkload("spare", 1, 8)];
    const spec = specOf(objects, { ...LOSS, replications: 1, policies }, {}, { a: 1, c: 1 });
    for (const { nodePools } of spec.topology.sites[0]?.centres ?? [])
      Object.assign(nodePools[0] ?? {}, { price: 1 });
    workspace.write("needs.yaml", textOf(spec));
    const { stdout: out } = await seatrial("compare needs.yaml --survive anyZone --out needs");
    // Each pod fills a node, and either centre alone must hold all pods.
    expect(rowsOf("needs/needs.csv")).toMatchObject([
      { nodes: "4", price: "4" },
      { nodes: "2", pricePerMonth: "1460" },
    ]);
    expect(sentenceWith(out, "Choose lean")).toMatchSnapshot();
    expect(workspace.has("needs/plans/1-lean/planned.yaml")).toBe(true);
    expect(await seatrial("compare needs.yaml --policy lean --survive anyZone")).toMatchObject({ code: 2 });
  });

  it("takes the table from the planned clusters, and the exit code from the file's own", async () => {
    // After the file's failure, its nodes are too few for the pods.
    const objects = [sizedWorkload("web", 2, 8), serviceOf("web")];
    const objectives = [{ metric: "podsPendingAtEnd", atMost: 0 }];
    const spec = specOf(
      objects,
      { ...LOSS, replications: 1, objectives, policies: ["default", "FirstFit"] },
      {},
      { a: 1, c: 1 },
    );
    workspace.write("small.yaml", textOf(spec));
    const { code, stdout } = await seatrial("compare small.yaml --survive anyCentre --out planned");
    expect(code).toBe(1);
    expect(stdout).toMatch(/^FAIL /);
    expect(sentenceWith(stdout, "FAIL")).toMatchSnapshot();
    for (const row of rowsOf("planned/policies.csv")) {
      expect(row).toMatchObject({ missedObjectives: "0", "podsPendingAtEnd.meanPods": "0" });
      expect(Number(row["availability.meanShare"])).toBeLessThan(1);
    }
    const pending = rowsOf("planned/summary.csv").filter(({ metric }) => metric === "podsPendingAtEnd");
    expect(pending.map(({ mean }) => mean)).toEqual(["1", "1"]);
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
    expect(prose(stdout)).toMatch(/after a node upgrade, all 3 pods of web can be in centre/);
    expect(rowsOf("risky/policies.csv")[0]).toMatchObject({
      result: "warn",
      atRisk: "deployment/default/web",
    });
    expect(workspace.has(/See it fail:\s+seatrial run (\S+)/.exec(stdout)?.[1] ?? "none")).toBe(true);
  });
});

it("gives the same challenge from shards, and has each asterisk in differences.csv", async () => {
  workspace.write("lucky.yaml", textOf(specOf(WEB, { ...LOSS, policies: ["default", "FirstFit"] })));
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
  const base = specOf(objects, { ...LOSS, controlPlane }, {}, { a: 2, b: 2, c: 2 });
  // The heaviest weight fills one of the smallest nodes, whose centre the scenario does not lose.
  Object.assign(base.topology.sites[0]?.centres[0]?.nodePools[0]?.allocatable ?? {}, { cpu: "6" });
  workspace.write("base.yaml", textOf(base));
  const vary = { fit: { path: "spec.policies[default].weights.NodeResourcesFit", values: [0, 3, 100] } };
  const spec = { base: "base.yaml", vary, primary: { metric: "nodesUsed" }, replications: 2 };
  workspace.write(
    "study.yaml",
    JSON.stringify({ apiVersion: "seatrial.dev/v1alpha1", kind: "Study", metadata: { name: "fit" }, spec }),
  );
  const { stdout: out } = await seatrial("run study.yaml --out tuned");
  expect(out).toMatch(/^Choose fit=3, which held/);
  expect(prose(out)).toMatch(/fit=100 has 1, but is less safe\. With fit=100, web took .* centre a is lost/);
  expect(workspace.read("tuned/tuned-scheduler.yaml")).toMatch(/weight: 3\b/);
  const clear = rowsOf("tuned/differences.csv").filter(
    (row) => row.table === "variants" && row.clear === "true",
  );
  expect(out.match(/^\d+ .*\*/gm)).toHaveLength(clear.length);
});
