/** Tests how load, autoscaling, feature gate and init container settings are compiled and validated. */
import { describe, expect, it } from "vitest";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";
import { memory, WEB_MANIFEST } from "./support.ts";

const text = (workload: string, rest = "", pool = "count: 4") => `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: load }
spec:
  horizon: 10m
  topology:
    sites: [{ name: metro, centres: [{ name: one, nodePools: [{ name: web, ${pool}, allocatable: { cpu: "4", memory: 8Gi } }] }] }]
  workload:
    manifests: [web.yaml]
${workload}
${rest}`;

function compiledOf(scenario: string, files: Readonly<Record<string, string>> = {}) {
  const from = memory({ "scenario.yaml": scenario, "web.yaml": WEB_MANIFEST, ...files });
  const { compiled, problems } = loadScenario("scenario.yaml", from);
  return { model: compiled?.model, problems };
}

describe("load", () => {
  it("is absent from the model unless the scenario configures it", () => {
    const { model, problems } = compiledOf(text("    traffic: [{ service: web, from: { one: 10/s } }]"));
    expect(problems.list()).toEqual([]);
    expect(model).not.toHaveProperty("load");
    expect(model).not.toHaveProperty("autoscaling");
  });

  it("converts a recorded series to multiples of the configured rate", () => {
    const { model, problems } = compiledOf(
      text("    traffic: [{ service: web, from: { one: 10/s }, shape: { series: load.csv } }]"),
      { "load.csv": "seconds,requests\n0,5\n60,25.5\n" },
    );
    expect(problems.list()).toEqual([]);
    expect(model?.load?.users.get("default/web")?.demand.steps).toEqual([
      { atUs: 0, times: 0.5 },
      { atUs: 60e6, times: 2.55 },
    ]);
  });

  it.each<[string, ExpectedProblem]>([
    [
      "    load: [{ of: deployment/default/wep, cpu: 1ms }]",
      {
        path: "spec.workload.load[0].of",
        value: "deployment/default/wep",
        suggestion: "deployment/default/web",
      },
    ],
    [
      "    load: [{ of: deployment/default/web, cpu: 5ms, serviceTime: 1ms }]",
      { path: "spec.workload.load[0].serviceTime", value: "1ms", mentions: ["5ms"] },
    ],
    [
      "    load: [{ of: web, cpu: 5ms }]",
      { path: "spec.workload.load[0].of", mentions: ["kind/namespace/name"] },
    ],
    [
      "    traffic: [{ service: web, from: { one: 10/s }, shape: { series: gone.csv } }]",
      { path: "spec.workload.traffic[0].shape.series", value: "gone.csv" },
    ],
    [
      "    traffic: [{ service: web, from: { one: 10/s }, shape: { steps: [{ at: 5m, times: 1 }, { at: 2m, times: 3 }] } }]",
      { path: "spec.workload.traffic[0].shape.steps[1].at" },
    ],
  ])("reports the error in %s", (workload, expected) => {
    const { model, problems } = compiledOf(text(workload));
    expect(model).toBeUndefined();
    expectProblems(problems, [expected]);
  });

  const withSeries = (csv: string) =>
    compiledOf(text("    traffic: [{ service: web, from: { one: 1/s }, shape: { series: load.csv } }]"), {
      "load.csv": csv,
    });

  it("rejects a point that may separate thousands in a series with semicolons", () => {
    const { model, problems } = withSeries("seconds;requests\n0;800\n60;1.200\n1.234;900\n");
    expect(model).toBeUndefined();
    expectProblems(problems, [
      { at: "load.csv:3", path: "requests", value: "1.200", mentions: ["1200", "1.2"] },
      { at: "load.csv:4", path: "seconds", value: "1.234", mentions: ["1234", "1.2340"] },
    ]);
  });

  it.each([
    ["a later value has one decimal", "seconds;requests\n0;1.200\n60;2.5\n", [1.2, 2.5]],
    ["a value begins with 0", "seconds;requests\n0;0.800\n60;1.200\n", [0.8, 1.2]],
    ["a value has four digits before the point", "seconds;requests\n0;1500.000\n60;1.200\n", [1500, 1.2]],
    ["another column has decimals", "seconds;requests;cpu\n0;1.200;0.25\n", [1.2]],
    ["it has four decimals", "seconds;requests\n0;1.2340\n", [1.234]],
    ["the separator is a comma", "seconds,requests\n0,1.200\n", [1.2]],
  ])("reads a point in a series as the decimal mark if %s", (_, csv, rates) => {
    const { model, problems } = withSeries(csv);
    expect(problems.list()).toEqual([]);
    expect(model?.load?.users.get("default/web")?.demand.steps?.map(({ times }) => times)).toEqual(rates);
  });

  it("reports the line of each error in a series", () => {
    const { problems } = compiledOf(
      text("    traffic: [{ service: web, from: { one: 10/s }, shape: { series: load.csv } }]"),
      { "load.csv": "seconds,requests\n0,many\n10,5\n10,6\n" },
    );
    expectProblems(problems, [
      { at: "load.csv:2", path: "requests", value: "many" },
      { at: "load.csv:4", path: "seconds", value: "10" },
    ]);
  });
});

describe("autoscalers", () => {
  const POOL = "spec.topology.sites[0].centres[0].nodePools[0]";

  it("warn if a HorizontalPodAutoscaler would have no metrics", () => {
    const hpa = `---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: web }
spec: { scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }, maxReplicas: 9 }
`;
    const { model, problems } = compiledOf(text(""), { "web.yaml": `${WEB_MANIFEST}\n${hpa}` });
    expect(model?.autoscaling).toBeUndefined();
    expectProblems(problems, [{ mentions: ["default/web", "workload.load"], severity: "warning" }]);
  });

  it.each<[string, string, ExpectedProblem]>([
    ["count: 4, max: 2", "  autoscaling: { nodes: {} }", { path: `${POOL}.max`, value: 2, mentions: ["4"] }],
    ["count: 4, min: 5", "  autoscaling: { nodes: {} }", { path: `${POOL}.min`, value: 5, mentions: ["4"] }],
    [
      "count: 4",
      "  autoscaling: { nodes: {} }",
      { path: "spec.autoscaling.nodes", mentions: ["min", "max"] },
    ],
    [
      "count: 4, max: 6",
      "  autoscaling: { nodes: { expander: [priority], priorities: { 5: ['['] } } }",
      { value: "[" },
    ],
    [
      "count: 4, max: 6",
      "  autoscaling: { nodes: {} }\n  controlPlane: { mode: ideal }",
      { mentions: ["controlPlane.mode"] },
    ],
    [
      "count: 4",
      "  policies: [{ name: less, without: [horizontl] }]",
      { path: "spec.policies[0].without[0]", suggestion: "horizontal" },
    ],
  ])("report the error for a pool with %s and %s", (pool, rest, expected) => {
    expectProblems(compiledOf(text("", rest, pool)).problems, [expected]);
  });

  it("allow a cost objective only if a pool has a price", () => {
    const rest = "  objectives: [{ metric: cost, atMost: 5 }]";
    expectProblems(compiledOf(text("", rest)).problems, [
      { path: "spec.objectives[0].metric", mentions: ["price"] },
    ]);
    expect(compiledOf(text("", rest, "count: 4, price: 0.2")).problems.list()).toEqual([]);
  });

  it("reserve nodes for scale-up that have not joined at the start", () => {
    const { model } = compiledOf(text("", "  autoscaling: { nodes: {} }", "count: 2, max: 5"));
    expect(model?.topology.nodes.map(({ joinsAtUs }) => joinsAtUs)).toEqual([
      undefined,
      undefined,
      Infinity,
      Infinity,
      Infinity,
    ]);
    expect(model?.autoscaling?.nodes?.groups).toMatchObject([
      { name: "one/web", minSize: 2, maxSize: 5, nodes: [0, 1, 2, 3, 4] },
    ]);
  });
});

describe("feature gates", () => {
  const set = `---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 4
  serviceName: db
  updateStrategy: { rollingUpdate: { maxUnavailable: 2 } }
  selector: { matchLabels: { app: db } }
  template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: db, image: db:1 }] } }
`;
  const scenario = (rest: string) =>
    compiledOf(text("    rollouts: [{ at: 1m, statefulSet: db, change: template }]", rest), {
      "web.yaml": `${WEB_MANIFEST}\n${set}`,
    });

  it("warn if a StatefulSet's maxUnavailable is ignored", () => {
    expectProblems(scenario("").problems, [
      { mentions: ["default/db", "featureGates.MaxUnavailableStatefulSet"], severity: "warning" },
    ]);
  });

  it("honour a StatefulSet's maxUnavailable if its gate is enabled", () => {
    const { model, problems } = scenario(
      "  controlPlane: { featureGates: { MaxUnavailableStatefulSet: true } }",
    );
    expect(problems.list()).toEqual([]);
    expect(model?.controlPlane.controllerManager.maxUnavailableStatefulSet).toBe(true);
  });

  it("decide whether minReplicas may be 0, with the API server's error messages", () => {
    const hpa = (metrics: string) =>
      `${WEB_MANIFEST}\n---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: { name: web }\nspec:\n  minReplicas: 0\n  maxReplicas: 4\n  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }\n  metrics: [${metrics}]\n`;
    const external =
      "{ type: External, external: { metric: { name: jobs }, target: { type: AverageValue, averageValue: 5 } } }";
    const compileHpa = (metrics: string, gate: boolean) => {
      const rest = `  controlPlane: { featureGates: { HPAScaleToZero: ${gate} } }`;
      const { problems, model } = compiledOf(
        text("    load: [{ of: deployment/default/web, cpu: 1ms }]", rest),
        { "web.yaml": hpa(metrics) },
      );
      // The scenario itself gets a warning, because it has no traffic.
      return { model, problems: problems.list().filter(({ file }) => file === "web.yaml") };
    };

    // Verbatim from kube-apiserver.
    const TOO_FEW = /^must be greater than or equal to 1 .*HPAScaleToZero/;
    const NO_METRIC = /^must specify at least one Object or External metric/;

    const without = compileHpa(external, false);
    expect(without.problems).toMatchObject([
      { severity: "warning", path: "spec.minReplicas", value: 0, message: expect.stringMatching(TOO_FEW) },
    ]);
    expect(without.model?.autoscaling?.horizontal?.autoscalers[0]?.spec.minReplicas).toBe(1);
    const allowed = compileHpa(external, true);
    expect(allowed.problems).toEqual([]);
    expect(allowed.model?.autoscaling?.horizontal).toMatchObject({
      flags: { scaleToZero: true },
      autoscalers: [{ spec: { minReplicas: 0 } }],
    });
    expect(compileHpa("", true).problems[0]).toMatchObject({
      severity: "error",
      path: "spec.metrics",
      message: expect.stringMatching(NO_METRIC),
    });
  });
});

describe("init containers", () => {
  const ENTRY = "spec.workload.initContainers[0]";
  const pod = `{ initContainers: [{ name: fetch, image: i }, { name: proxy, image: i, restartPolicy: Always }], containers: [{ name: c, image: i }], restartPolicy: RESTART }`;
  const manifests = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: api }
spec: { selector: { matchLabels: { app: api } }, template: { metadata: { labels: { app: api } }, spec: ${pod.replace("RESTART", "Always")} } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: night, annotations: { seatrial.dev/duration: 1m } }
spec: { schedule: "*/5 * * * *", jobTemplate: { spec: { template: { spec: ${pod.replace("RESTART", "Never")} } } } }
`;
  const scenario = (entry: string) =>
    compiledOf(text(`    initContainers: [${entry}]`), { "web.yaml": `${WEB_MANIFEST}\n---\n${manifests}` });

  it("run for the configured duration, including those in a CronJob's Jobs", () => {
    const { model, problems } = scenario("{ of: '*/default/*', duration: 20s }");
    expect(problems.list()).toEqual([]);
    const { initContainers = new Map() } = model?.kubelet ?? {};
    expect(initContainers.get("deployment/default/api/fetch")).toEqual({ kind: "constant", value: 20e6 });
    const jobs = (model?.objects ?? []).filter(({ kind }) => kind === "Job");
    expect(jobs.length).toBeGreaterThan(0);
    for (const { metadata } of jobs)
      expect(initContainers.get(`job/default/${metadata.name}/fetch`)).toBeDefined();
    expect([...initContainers.keys()].filter((key) => key.endsWith("/proxy"))).toEqual([]);
  });

  it.each<[string, ExpectedProblem]>([
    [
      "{ of: deployment/default/apo, duration: 1s }",
      { path: `${ENTRY}.of`, suggestion: "deployment/default/api" },
    ],
    [
      "{ of: deployment/default/api, container: fetsh, duration: 1s }",
      { path: `${ENTRY}.container`, suggestion: "fetch" },
    ],
    [
      "{ of: deployment/default/api, container: proxy, duration: 1s }",
      { path: `${ENTRY}.container`, mentions: ["sidecar"] },
    ],
    ["{ of: deployment/default/web, duration: 1s }", { path: `${ENTRY}.of`, mentions: ["sidecar"] }],
  ])("report the error in %s", (entry, expected) => {
    expectProblems(scenario(entry).problems, [expected]);
  });
});
