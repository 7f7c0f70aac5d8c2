import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { compile, loadScenario, withExplicitLoad } from "../../src/scenario/compile/compile.ts";
import { withDerivedScenario } from "../../src/scenario/scenario.ts";
import { busyScenario, USERS, workloadOf } from "../cluster/load/busy-scenarios.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";

const WEB = "deployment/default/web";
const sourceOf = (text: string) => ({ readFile: () => text, list: () => undefined });
const costOf = (text: string, of = WEB) => compiledOf(text).model.load?.costs.get(of);
const hpa = {
  apiVersion: "autoscaling/v1",
  kind: "HorizontalPodAutoscaler",
  metadata: { name: "web" },
  spec: {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
    maxReplicas: 20,
    targetCPUUtilizationPercentage: 30,
  },
};

it("divides the cores in use by the rate in from, whatever its shape", () => {
  const traffic = [{ ...USERS, shape: { steps: [{ at: "0s", times: 3 }] } }];
  expect(costOf(busyScenario({ traffic }))?.cpuUs).toBe(24_000);
});

it("follows calls, and counts only the primary of a store", () => {
  const of = "statefulset/default/db";
  const objects = [...workloadOf("web", 4), ...workloadOf("db", 3, {}, {}, "StatefulSet")];
  const workload = { objects, calls: [{ from: WEB, to: "default/db", fraction: 0.5, times: 4 }] };
  expect(costOf(busyScenario(workload), of)?.cpuUs).toBe(9_000);
  expect(
    costOf(busyScenario(workload, { applications: { rules: [{ of, profile: "patroni" }] } }), of)?.cpuUs,
  ).toBe(3_000);
});

it("counts the pods of the clusters that get requests", () => {
  const clusters = ["a", "b"].map((name) => ({ name: `in-${name}`, centres: [name] }));
  const traffic = [{ ...USERS, from: { city: "100/s" } }];
  expect(costOf(busyScenario({}, { clusters }))?.cpuUs).toBe(24_000);
  expect(costOf(busyScenario({ traffic }, { clusters }))?.cpuUs).toBe(48_000);
});

it.each([{ busy: "30%" }, { cpu: "12ms" }])("prefers %o for a named workload, in any order", (entry) => {
  const load = [{ of: WEB, ...entry }, { of: "deployment/*/*", busy: "90%" }, { busy: "60%" }];
  for (const one of [load, load.toReversed()])
    expect(costOf(busyScenario({ load: one }))?.cpuUs).toBe(12_000);
});

it("keeps the cost of a request in a derived scenario, and in its file", () => {
  const from = sourceOf(busyScenario());
  const parsed = present(loadScenario("scenario.yaml", from).scenario, "it is valid");
  const changes = { overrides: [{ of: WEB, replicas: 2 }], traffic: [{ ...USERS, from: { a: "300/s" } }] };
  const derived = withDerivedScenario(parsed, JSON.parse(busyScenario(changes)));
  expect(compile(derived, from).compiled?.model.load?.costs.get(WEB)?.cpuUs).toBe(24_000);
  expect(costOf(JSON.stringify(withExplicitLoad(derived, from)))?.cpuUs).toBe(24_000);
});

it.each<[string, Record<string, unknown>, ExpectedProblem]>([
  [
    "a cost that contradicts busy",
    { load: [{ of: WEB, busy: "60%", cpu: "10ms" }] },
    { mentions: ["25 %"], severity: "warning" },
  ],
  [
    "an autoscaler that would run more pods",
    { objects: [...workloadOf("web", 4), hpa] },
    { mentions: ["8"], severity: "warning" },
  ],
  [
    "a usage above the limit",
    { load: [{ busy: "120%" }], objects: workloadOf("web", 4, { resources: { limits: { cpu: "1" } } }) },
    { mentions: ["100 %"], severity: "warning" },
  ],
  [
    "pods that request no CPU",
    { objects: workloadOf("web", 4, { resources: {} }) },
    { mentions: ["CPU requests"], severity: "warning" },
  ],
  ["pods that get no requests", { traffic: [] }, { mentions: ["traffic"], severity: "warning" }],
  ["a cost without a workload", { load: [{ cpu: "1ms" }] }, { mentions: ["`of`"] }],
  ["a bare number", { load: [{ busy: 60 }] }, { path: "spec.workload.load[0].busy", value: 60 }],
])("reports %s", (_, workload, expected) => {
  expectProblems(loadScenario("scenario.yaml", sourceOf(busyScenario(workload))).problems, [expected]);
});
