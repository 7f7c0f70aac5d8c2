import { describe, expect, it } from "vitest";
import { compiledOf } from "../cluster/scenarios.ts";
import { expectRefusal } from "./problems.ts";

const POLICY = `apiVersion: descheduler/v1alpha2
kind: DeschedulerPolicy
nodeSelector: "pool in (a, b),!spot"
maxNoOfPodsToEvictTotal: 7
profiles:
  - name: even
    pluginConfig:
      - { name: DefaultEvictor, args: { ignorePvcPods: true, evictLocalStoragePods: true } }
      - name: LowNodeUtilization
        args:
          thresholds: { cpu: 20 }
          targetThresholds: { cpu: 60 }
    plugins: { balance: { enabled: [LowNodeUtilization] } }
`;

function deschedulerOf(field: string, manifests: string, policy = POLICY) {
  const scenario = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: test }
spec:
  horizon: 1m
  topology:
    sites: [{ name: site, centres: [{ name: a, nodePools: [{ name: a, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }] }]
  workload: { manifests: [${manifests}] }
  descheduler: ${field}
`;
  const map = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "chart" },
    data: { "policy.yaml": policy },
  };
  return compiledOf(scenario, { "policy.yaml": policy, "chart.yaml": JSON.stringify(map) }).model.descheduler;
}

describe("a DeschedulerPolicy", () => {
  it("is read alike from a file, from the manifests and from a ConfigMap", () => {
    const fromFile = deschedulerOf("{ policy: policy.yaml }", "");
    expect(fromFile).toMatchObject({
      totalMax: 7,
      nodeSelector: {
        matchExpressions: [
          { key: "pool", operator: "In", values: ["a", "b"] },
          { key: "spot", operator: "DoesNotExist" },
        ],
      },
      profiles: [
        {
          evictor: { protections: ["DaemonSetPods", "SystemCriticalPods", "PodsWithPVC"] },
          balance: [{ name: "LowNodeUtilization", targetThresholds: { cpu: 60 } }],
        },
      ],
    });
    expect(deschedulerOf("{}", "policy.yaml")).toEqual(fromFile);
    expect(deschedulerOf("{}", "chart.yaml")).toEqual(fromFile);
  });

  it("yields to the scenario's own plugins and limits", () => {
    const listed = deschedulerOf("{ plugins: [RemoveDuplicates] }", "policy.yaml");
    expect(listed?.profiles[0]?.balance).toEqual([{ name: "RemoveDuplicates" }]);
    expect(deschedulerOf("{ maxNoOfPodsToEvictTotal: 2 }", "policy.yaml")?.totalMax).toBe(2);
  });

  it.each([
    ["cpu: 20", "cpu: 70", /policy\.yaml:11:.*\b60\b/],
    ["cpu: 60", "cpu: 160", /policy\.yaml:12:/],
    ["{ balance:", "{ deschedule:", /policy\.yaml:13:/],
    ["[LowNodeUtilization]", "[RemoveDuplicates]", /policy\.yaml:13:/],
    ["!spot", "spot>", /policy\.yaml:3:/],
  ])("reports the line if %s becomes %s", (from, to, position) => {
    expectRefusal(() => deschedulerOf("{}", "policy.yaml", POLICY.replace(from, to)), position);
  });
});
