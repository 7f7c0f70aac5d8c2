/** `planned.yaml` must hold what the plan was made for, so that a run of it tests the plan. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { MultiPoolReport } from "../../src/capacity/multi-pool-report.ts";
import { fileSource } from "../../src/kube/read/files.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { isWorkload, podSpecOf, workloadSize } from "../../src/kube/rules/workload-kinds.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { deployment, PLACEMENT, ROOT, Workspace } from "../app/cli/harness.ts";
import { sentencesWith } from "../printed-text.ts";
import { simulateOneSeed } from "./one-seed.ts";

/** 48 pods of 1 CPU on 12 nodes of 8 CPUs in three zones. It ends with a list of inline objects. */
const BUDGET = readFileSync(join(ROOT, "docs/examples/budget.yaml"), "utf8");

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

function plan(flags: string, scenario = BUDGET) {
  const file = workspace.write("in/scenario.yaml", scenario);
  return workspace.inProcess("plan", file, ...`--workers 0 --out out ${flags}`.trim().split(" "));
}

function planned() {
  const { compiled, problems } = loadScenario(join(workspace.folder, "out/planned.yaml"), fileSource());
  const { model, policies } = present(compiled, problems.list().map(formatProblem).join("\n"));
  const sizes = model.objects.filter(isWorkload).map(workloadSize);
  return { model, policies, sizes, nodes: model.topology.nodes.length };
}

describe("planned.yaml", () => {
  it("passes the printed command, and fails it with fewer nodes", async () => {
    const { stdout } = await plan(
      "--survive anyZone --load 50% --scale-fixed --no-simulate --replications 1",
    );
    const args = present(/^ +seatrial (run) (.*planned\.yaml)$/m.exec(stdout), stdout).slice(1);
    expect(planned()).toMatchObject({ nodes: 5, sizes: [24] });
    expect(planned().model.failures).toHaveLength(3);
    expect((await workspace.inFolder(...args, "--no-challenge")).code).toBe(0);
    expect((await workspace.inFolder(...args, "--no-challenge", "--nodes", "a/apps=1")).code).toBe(1);
  });

  it("drains a node before each loss, says so, and fails with the nodes of a plan without a drain", async () => {
    const { stdout } = await plan(
      "--survive anyZone --drained 1 --load 50% --scale-fixed --no-simulate --replications 1",
    );
    expect(stdout).toContain("with 1 node drained");
    expect(planned().nodes).toBe(6);
    const args = ["run", "out/planned.yaml", "--no-challenge"];
    const run = await workspace.inFolder(...args);
    expect([run.code, run.stdout]).toEqual([0, expect.stringMatching(/^MET /)]);
    expect((await workspace.inFolder(...args, "--nodes", "c/apps=1")).code).toBe(1);
  });

  it("drops the placeholder for a count that the plan chose, and keeps the others", async () => {
    const pools = "topology.sites[].centres[].nodePools[]";
    const assumptions = [
      { text: "two nodes", field: `${pools}.count`, placeholder: 2 },
      { text: "any name", field: `${pools}.name`, placeholder: "apps" },
    ];
    await plan(
      "--survive anyZone --load 50% --scale-fixed --no-simulate",
      `${BUDGET}  assumptions: ${JSON.stringify(assumptions)}\n`,
    );
    expect(workspace.read("out/planned.yaml")).toMatch(/count: 2.*any name/s);
    expect(workspace.read("out/planned.yaml")).not.toContain("two nodes");
  });

  it("has the month that needs most, without the quota that would hide its pods", async () => {
    const quota = `      - { apiVersion: v1, kind: ResourceQuota, metadata: { name: team, namespace: shop }, spec: { hard: { pods: "50" } } }\n`;
    const forecast = workspace.write("peak.csv", "month,shop\n0,48\n1,50\n2,80\n3,20\n");
    const { stdout } = await plan(`--survive anyZone --forecast ${forecast} --no-simulate`, BUDGET + quota);
    expect(stdout).toContain("month 2");
    expect(planned()).toMatchObject({ nodes: 15, sizes: [80] });
    expect(planned().model.objects.map(({ kind }) => kind)).not.toContain("ResourceQuota");
  });

  it("has the measured use, and only the machine types that were chosen", async () => {
    workspace.write("top.txt", "NAMESPACE NAME CPU(cores) MEMORY(bytes)\nshop web-1 250m 100Mi\n");
    workspace.write("prices.csv", "type,price\nm6i.xlarge,0.01\nm6i.2xlarge,9\n");
    await plan("--usage top.txt --types m6i.* --prices prices.csv --no-simulate");
    const [container] = planned().model.objects.flatMap((object) => podSpecOf(object)?.containers ?? []);
    expect(container?.resources.requests.cpu).toBe(250_000_000n);
    expect(workspace.read("out/planned.yaml")).toContain("m6i.xlarge");
    expect(workspace.read("out/planned.yaml")).not.toContain("m6i.2xlarge");
  });

  it("has the count, the policy and the seed of a plan for one pool", async () => {
    workspace.write("in/pods.yaml", deployment(13));
    await plan("--policy BestFit --seed mine --replications 1", PLACEMENT);
    const { nodes, model, policies } = planned();
    expect([nodes, model.seed, policies[0]?.name]).toEqual([4, "mine", "BestFit"]);
  });

  it("has a control plane that notices the losses", async () => {
    await plan("--survive anyZone", BUDGET.replace("managed: true", "mode: ideal"));
    expect(planned().model.failures).toHaveLength(3);
  });

  it("has no credential of an inline object", async () => {
    const objects = `      - { apiVersion: v1, kind: Secret, metadata: { name: db }, stringData: { password: hunter2 } }
      - { apiVersion: v1, kind: Pod, metadata: { name: lone }, spec: { containers: [{ name: a, image: a, env: [{ name: P, value: hunter2 }] }] } }\n`;
    await plan("--no-simulate", BUDGET + objects);
    expect(planned().model.objects).toHaveLength(2);
    expect(workspace.read("out/planned.yaml")).not.toContain("hunter2");
  });

  it("is kept if it is the input, and removed by a plan that finds no nodes", async () => {
    await plan("--no-simulate");
    const text = workspace.read("out/planned.yaml");
    const again = await workspace.inProcess("plan", "out/planned.yaml", "--no-simulate", "--out", "out");
    expect([again.code, workspace.read("out/planned.set-aside-1.yaml")]).toEqual([0, text]);
    expect((await plan("--survive anyZone --max 1 --no-simulate")).code).toBe(1);
    expect(workspace.has("out/planned.yaml")).toBe(false);
  });
});

describe("a plan that cannot be confirmed", () => {
  const FLAGS = "--survive anyZone --replications 1";
  const SMALL = BUDGET.replace("replicas: 48", "replicas: 6");

  it("fails and writes no file if the counts within its limits miss an objective that is met today", async () => {
    const objectives = "  objectives: [{ metric: nodesUsed, atLeast: 4 }]\n";
    const { code, stdout } = await plan(`${FLAGS} --max 1`, SMALL + objectives);
    expect([code, workspace.has("out/planned.yaml")]).toEqual([1, false]);
    expect(JSON.parse(workspace.read("out/plan.json"))).toMatchObject({ settled: false });
    expect(sentencesWith(stdout, "FAIL")).toMatchSnapshot();
  });

  it("says that it removed a node that the scenario names", async () => {
    const actors = "  actors: [{ name: ops, at: 4m, do: [{ drain: { node: a-apps-3 } }] }]\n";
    const { code, stderr } = await plan(FLAGS, SMALL + actors);
    expect(code).toBe(2);
    expect(stderr).toContain("The plan tried a/apps=1, b/apps=1, c/apps=1. To keep a node");
  });
});

describe("a plan for one pool", () => {
  it("prints the command that sizes all pools for the widest loss of the scenario", async () => {
    const more = `  failures: [{ kind: power, scope: { zone: b }, at: 2m }]
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]\n`;
    const { stdout } = await plan(
      "--pool a/apps --min 4 --max 4 --replications 1 --no-challenge",
      BUDGET + more,
    );
    expect(stdout).toMatch(/seatrial plan .*scenario\.yaml.? --survive anyZone$/m);
  });
});

describe("workload.overrides", () => {
  it.each([
    ["{ of: deployment/shop/wep, replicas: 1 }", 'did you mean "deployment/shop/web"?'],
    ["{ of: deployment/shop/web, containers: { app: {} } }", "expected a container of deployment/shop/web"],
    ["{ of: deployment/shop/web, completions: 2 }", "expected a Job"],
    ["{ of: deployment/shop/web, remove: true }", "expected a ResourceQuota"],
  ])("rejects %s", async (override, message) => {
    const file = workspace.write("wrong.yaml", `${BUDGET}    overrides: [${override}]\n`);
    const result = await workspace.inProcess("validate", file);
    expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });
});

describe("a doubt about the period of the prices", () => {
  it("is an assumption in the JSON and in the report", async () => {
    const prices = workspace.write("doubt.csv", "type,price,hours\nm6i.2xlarge,0.384,730\n");
    const { stdout } = await plan(
      `--survive anyZone --no-simulate --json --types m6i.2xlarge --prices ${prices}`,
    );
    const files = ["plan.json", "report.html"].map((name) =>
      readFileSync(join(workspace.folder, "out", name), "utf8"),
    );
    const { assumptions }: MultiPoolReport = JSON.parse(stdout);
    const doubt = present(
      assumptions.find((text) => text.includes("0.384")),
      "the price is in doubt",
    );
    const sentence = doubt.slice(doubt.indexOf("0.384"));
    const [start = ""] = sentence.split(",");
    for (const text of files) expect(text.includes(start)).toBe(true);
    expect(sentence).toMatchSnapshot();
  });
});
