/** Tests `seatrial plan` over several months. months-property.slow.test.ts checks its plans against the scheduler. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.js";
import type { MultiPoolReport } from "../../../src/capacity/multi-pool-report.js";
import { ROOT, Workspace } from "./harness.js";

/** 48 pods of 1 CPU on 12 nodes of 8 CPUs in three zones, at 292 a month for each node. */
const BUDGET = readFileSync(join(ROOT, "docs/examples/budget.yaml"), "utf8");

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function plan(args: string, scenario = BUDGET) {
  const file = workspace.write("scenario.yaml", scenario);
  const flags = `--survive anyZone --out out ${args}`.split(" ");
  const result = await workspace.inProcess("plan", file, ...flags);
  return { ...result, text: result.stdout.replaceAll(/\s+/g, " ") };
}

function byMonth() {
  return present(
    (JSON.parse(workspace.read("out/plan.json")) as MultiPoolReport).byMonth,
    "months were asked for",
  );
}

function nodesByMonth(): number[] {
  return byMonth().months.map(({ counts }) => Object.values(counts).reduce((sum, count) => sum + count));
}

function workload(kind: string, key: string, replicas: number, cpu = "100m"): string {
  const [namespace, name] = key.split("/");
  const labels = { app: name };
  const containers = [{ name: "main", image: "app", resources: { requests: { cpu } } }];
  const spec = {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  };
  return `      - ${JSON.stringify({ apiVersion: "apps/v1", kind, metadata: { namespace, name }, spec })}\n`;
}

describe("a plan over months", () => {
  it("adds nodes when the pods outgrow them, and gives the cost of the year", async () => {
    const { code, stdout, text } = await plan(
      "--growth 4% --months 12 --start 2027-01 --lead-time 6w --no-simulate",
    );
    expect(code).toBe(0);
    // Any two zones must hold 66 pods in month 8, and 74 in month 11.
    expect(nodesByMonth()).toEqual([12, 12, 12, 12, 12, 12, 12, 12, 14, 14, 14, 15, 15]);
    expect(byMonth().months.at(-1)).toMatchObject({ pods: 77, requested: 77_000, capacity: 80_000 });
    expect(text).toContain("Order 3 nodes; the cluster then costs 45,552 for the year.");
    expect(text).toContain("Today's nodes (12) last 7 months");
    expect(stdout).toMatch(/^Jun 2027 +Aug 2027 +2 x apps +1\+1\+0 +584 +cpu, zone a lost$/m);
    expect(workspace.read("out/plan.csv")).toContain("\n11,2027-11,74,15,4380,,9,2027-09,");
  });

  it("warns of pods that cannot grow, and dates the answers to further questions", async () => {
    const pod = `      - { apiVersion: v1, kind: Pod, metadata: { name: lone }, spec: { containers: [{ name: a, image: a }] } }\n`;
    const { text } = await plan("--growth 4% --months 1 --sizes --no-simulate", BUDGET + pod);
    expect(text).toContain("may be too small, because it has no growth for default/lone;");
    expect(text).toContain("For today's load only: With one kind of node");
  });

  it("says that it replaces nodes without a price, and not that they are too few", async () => {
    workspace.write("prices.csv", "type,price\nm6i.4xlarge,0.8\n");
    const flags =
      "--growth 4% --months 1 --lead-time 1mo --types m6i.4xlarge --prices prices.csv --no-simulate";
    const { text } = await plan(flags, BUDGET.replace("price: 0.4, ", ""));
    expect(text).toContain("replaces today's nodes that have no price in month 1.");
    expect(text).not.toContain("but are needed in");
  });

  it("says that a price file has no price for the nodes", async () => {
    workspace.write("prices.csv", "type,price\nc5.large,0.1\n");
    const flags = "--growth 4% --months 1 --prices prices.csv --no-simulate";
    const { text } = await plan(flags, BUDGET.replace("price: 0.4, ", ""));
    expect(text).toContain("because the price file has no price for apps");
  });

  it("fits 40 lines of 80 columns, however often the nodes change", async () => {
    const { stdout } = await plan("--growth 9% --months 22 --start 2027-01 --lead-time 5mo --no-simulate");
    const lines = stdout.trimEnd().split("\n");
    expect(lines.length).toBeLessThanOrEqual(40);
    expect(lines.filter((line) => line.length > 80 && !line.startsWith("Report"))).toEqual([]);
    expect(stdout).not.toMatch(/confirmed/i);
    expect(stdout).toMatch(/^\.\.\.\nMay 2028 +Oct 2028/m);
  });

  it("ends with the last month that the pools' maximum sizes allow", async () => {
    const { code, text } = await plan("--growth 20% --months 6 --max 5 --no-simulate");
    expect(code).toBe(1);
    expect(text).toMatch(/^FAIL No nodes are enough in month 3: .* \(5 in b\/apps, 5 in c\/apps\)/);
    expect(text).toContain("In month 2, the maximum size is reached by a/apps (5) and b/apps (5)");
    expect(nodesByMonth()).toEqual([12, 12, 14]);
  });

  it("keeps owned nodes through a dip of the forecast", async () => {
    const forecast = workspace.write("dip.csv", "month,shop\n0,48\n1,80\n2,20\n3,80\n");
    await plan(`--forecast ${forecast} --no-simulate`);
    expect(nodesByMonth()).toEqual([12, 15, 15, 15]);
  });

  it("applies the most specific rate, and lists the workloads that get no further pods", async () => {
    const others = [
      workload("Deployment", "shop/cart", 10),
      workload("StatefulSet", "shop/db", 3, "1"),
      workload("Deployment", "tools/wiki", 10),
      workload("Deployment", "tools/operator", 1),
      workload("Deployment", "kube-system/dns", 10),
    ];
    const { text } = await plan(
      "--growth 10% --growth-of shop=50% shop/web=0% --months 1 --no-simulate",
      BUDGET + others.join(""),
    );
    expect(byMonth().months[1]).toMatchObject({
      pods: 48 + 15 + 3 + 11 + 1 + 10,
      requested: 48_000 + 4_500 + 3_700,
    });
    expect(text).toContain("larger pods, not more, for shop/db");
    expect(text).toContain("no growth for kube-system/dns");
    expect(text).toContain("no further replica of tools/operator");
  });

  it("plans for the pods beyond a ResourceQuota, and says that it must be raised", async () => {
    const quota = `      - { apiVersion: v1, kind: ResourceQuota, metadata: { name: team, namespace: shop }, spec: { hard: { pods: "50" } } }\n`;
    const { text } = await plan("--growth 60% --months 1 --no-simulate", BUDGET + quota);
    expect(nodesByMonth()).toEqual([12, 15]);
    expect(text).toContain("the ResourceQuota shop/team is raised");
  });

  it("adds the nodes that only the simulation shows to be needed", async () => {
    // Placement needs two nodes. The success rate needs more, so that one node has a smaller part of the pods.
    const scenario = readFileSync(join(ROOT, "test/app/cli/plan-months.yaml"), "utf8");
    const run = (...flags: string[]) =>
      workspace.inProcess(
        "plan",
        workspace.write("rate.yaml", scenario),
        "--survive",
        "anyNode",
        "--growth",
        "1%",
        "--months",
        "2",
        "--out",
        "out",
        ...flags,
      );
    await run("--no-simulate");
    expect(nodesByMonth()).toEqual([2, 2, 2]);
    const { stdout } = await run();
    expect(nodesByMonth()).toEqual([2, 3, 3]);
    expect(byMonth()).toMatchObject({ lasts: 0, simulated: [1, 2] });
    expect(stdout).toMatch(/^month 1 .* simulation, node/m);
  });

  it.each([
    ["--months 12", "--months: expected --growth, --growth-of or --forecast too, or spec.plan.growth"],
    ["--growth 4% --lead-time 6w", "--lead-time: expected --months too"],
    [
      "--growth 4% --months 2 --lead-time 2m",
      '--lead-time: expected a time such as 45d, 6w, 2mo or 5y, got "2m"',
    ],
    ["--growth 4% --range 25%", "--range: expected --months too"],
    ["--growth 4% --months 2 --range 250%", "--range: expected a percentage above 0% and up to 100%"],
    ["--growth 4% --months 2 --start 2027-13", '--start: expected a month such as 2027-01, got "2027-13"'],
    ["--growth-of shop/wep=4% --months 2", 'got "shop/wep"; did you mean "shop/web"?'],
    ["--growth 4 --months 12", "a rate such as 4% needs its % sign"],
    ["--load 160%", "add --scale-fixed"],
  ])("rejects %s", async (args, message) => {
    expect(await plan(args)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });
});

describe("a plan for one load", () => {
  it("leads with how long the current nodes last, and says that fewer are too few in month 1", async () => {
    const { text } = await plan("--growth 4% --no-simulate");
    expect(text).toMatch(
      /^WARN With 4 % growth per month, the current nodes last 7 months\. .* For today's load, by placement, 9 x apps/,
    );
    expect(text).toContain("are too few in month 1");
  });

  it("scales fixed replicas with --scale-fixed", async () => {
    const { text } = await plan("--load 160% --scale-fixed --no-simulate");
    expect(text).toMatch(/^WARN At 160 % of today's load, by placement, 15 x apps/);
  });
});
