/** Plans for a workload with a HorizontalPodAutoscaler. Each node has 4 CPUs, and each pod requests one. */

import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planReport } from "../../src/report/data/plan.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { mainPlanLines, rangeLines } from "../../src/report/terminal/plan.ts";
import { Workspace } from "../app/cli/harness.ts";
import { sentencesWith } from "../printed-text.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const HPA = {
  apiVersion: "autoscaling/v2",
  kind: "HorizontalPodAutoscaler",
  metadata: { name: "web" },
  spec: {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
    minReplicas: 4,
    maxReplicas: 16,
    metrics: [
      {
        type: "Resource",
        resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } },
      },
    ],
  },
};

function service(name: string): object {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 80 }] },
  };
}

/** A manifest without `replicas` has 1. */
async function planOf(replicas: number, options: PlanOptions = {}, workload: object = {}) {
  const objects = [workloadOf("web", replicas), HPA, service("web"), workloadOf("edge", 0), service("edge")];
  const file = writeScenario(workspace, { a: [nodePool("web", 2)] }, [], {
    workload: { objects, ...workload },
  });
  const plan = await findPlan(file, { simulate: false, out: `${file}-plan`, ...options }, { workers: 0 });
  if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
  const { warnings, assumptions } = planAnswer(plan);
  const nodes = plan.report.plan.search.counts?.["a/web"];
  // Without a simulation, the first warning says so.
  return {
    plan,
    nodes,
    warnings: warnings.slice(options.simulate ? 0 : 1).join(" "),
    assumed: assumptions[0],
  };
}

function file(name: string, text: string): string {
  return `${workspace.folder}/${workspace.write(name, text)}`;
}

function top(pods: number, cpu: string): string[] {
  return [file("top.txt", Array.from({ length: pods }, (_, index) => `web-${index} ${cpu} 1Mi\n`).join(""))];
}

describe("today's replicas", () => {
  it("are minReplicas with a warning if nothing shows more", async () => {
    expect(await planOf(1)).toMatchObject({
      nodes: 1,
      warnings: expect.stringContaining("minReplicas: 4 pods of default/web"),
    });
  });

  it.each<[number, PlanOptions]>([
    [8, {}],
    [1, { hpaMax: true }],
  ])("need no warning with %d replicas and %j", async (replicas, options) => {
    expect((await planOf(replicas, options)).warnings).toBe("");
  });

  it("are the measured pods, also for today's requests", async () => {
    const { plan, nodes, assumed } = await planOf(1, { usage: top(12, "500m") });
    expect([nodes, plan.report.byRequests?.nodes]).toEqual([3, 3]);
    expect(assumed).toBe("today's load is 12 pods of default/web, as measured (--usage)");
  });

  it("count pods that replaced each other once", async () => {
    const names = Array.from({ length: 12 }, (_, index) => `web-${index}`);
    const [running, gone] = [",0.5".repeat(6), ",".repeat(6)];
    const text = `Time,${names}\n1772438400${running}${gone}\n1772438460${gone}${running}\n`;
    const { plan } = await planOf(1, { usage: [file("cpu.csv", text)] });
    expect(plan.report.autoscaled[0]?.replicas).toBe(6);
  });

  it.each([
    ["users", { traffic: [{ service: "web", from: { metro: "300/s" } }] }, 12],
    ["users, up to maxReplicas", { traffic: [{ service: "web", from: { metro: "900/s" } }] }, 16],
    [
      "calls",
      {
        overrides: [{ of: "deployment/default/edge", replicas: 1 }],
        traffic: [{ service: "edge", from: { metro: "400/s" } }],
        calls: [{ from: "deployment/default/edge", to: "web", fraction: "50%" }],
      },
      8,
    ],
  ])("are those at the CPU target for the requests of %s", async (_, workload, replicas) => {
    const load = [{ of: "deployment/default/web", cpu: "20ms" }];
    const { plan, assumed } = await planOf(1, {}, { ...workload, load });
    expect(plan.report.autoscaled[0]?.replicas).toBe(replicas);
    expect(assumed).toContain(`${replicas} pods of default/web, which the HPA needs`);
  });
});

describe("the request that a CPU target of 50 % refers to, with 3 cores in use", () => {
  const container = (name: string, cpu?: string) => ({ name, image: name, resources: { requests: { cpu } } });
  const [main, proxy] = [container("main", "500m"), container("proxy", "500m")];
  const target = { type: "Utilization", averageUtilization: 50 };
  const ofContainer = (name: string) => [
    { type: "ContainerResource", containerResource: { name: "cpu", container: name, target } },
  ];

  it.each([
    ["leaves out an init container", { containers: [main], initContainers: [container("init", "2")] }, 12],
    [
      "includes a sidecar",
      { containers: [main], initContainers: [{ ...proxy, restartPolicy: "Always" }] },
      6,
    ],
    ["is that of the pod, if set", { containers: [main], resources: { requests: { cpu: "1" } } }, 6],
    ["is unknown if a container has none", { containers: [main, container("proxy")] }, 4],
    ["is that of the named container", { containers: [main, proxy] }, 12, ofContainer("main")],
    [
      "says nothing for a container that serves no requests",
      { containers: [main, proxy] },
      4,
      ofContainer("proxy"),
    ],
  ])("%s", async (_, pod, replicas, metrics: object[] = HPA.spec.metrics) => {
    const { plan } = await planOf(
      1,
      {},
      {
        objects: [workloadOf("web", 1, pod), { ...HPA, spec: { ...HPA.spec, metrics } }, service("web")],
        traffic: [{ service: "web", from: { metro: "150/s" } }],
        load: [{ of: "deployment/default/web", cpu: "20ms" }],
      },
    );
    expect(plan.report.autoscaled[0]?.replicas).toBe(replicas);
  });
});

describe("a request under a utilisation target of 50 %", () => {
  it.each([
    ["200m", 0.4],
    ["500m", 1],
    ["800m", 1],
    ["1200m", 1.2],
  ])("with a use of %s becomes %d", async (use, planned) => {
    const { plan, warnings } = await planOf(8, { usage: top(8, use) });
    expect(plan.report.usage?.workloads[0]?.cpu?.planned).toBe(planned);
    expect(warnings.includes("HPA")).toBe(planned <= 1);
    if (planned <= 1) expect(sentencesWith(warnings, "HPA")).toMatchSnapshot();
  });
});

describe("the top of a plan by month", () => {
  const options = () => ({
    forecast: file("f.csv", "month,load\n0,8\n1,16\n2,19\n3,20\n4,8\n"),
    range: 0.25,
  });

  it("says when to raise maxReplicas, and gives the range", async () => {
    const { plan } = await planOf(8, options());
    const expected =
      /Before month 2, raise the maxReplicas of default\/web from 16 to 20\..*25 % less or more/s;
    expect(JSON.stringify([mainPlanLines(plan).slice(0, 8), rangeLines(plan)])).toMatch(expected);
    expect(
      planReport(plan)
        .checks.map(({ text }) => text)
        .join(),
    ).toMatch(expected);
  });

  it("names the same month in its numbers as planned.yaml has, and raises maxReplicas there", async () => {
    const { plan } = await planOf(8, options());
    const { month, text } = present(plan.planned, "a feasible plan");
    expect(month).toBe(3);
    expect(planReport(plan).verdict.numbers.map(({ label }) => label)).toContain("Nodes in month 3");
    expect(text).toContain("maxReplicas: 20");
  });
});
