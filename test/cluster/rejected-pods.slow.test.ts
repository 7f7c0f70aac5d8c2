import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { diagnoseOutage } from "../../src/outages/diagnosis/diagnose.ts";
import { app, company } from "../outages/company.ts";
import { object, pod } from "../scenario/evidence/objects.ts";
import { CLUSTERS, loseCity, specOf, steps, WEB, web } from "../simplifications/simplification-cases.ts";

const enforcing = (level: string) => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name: "default", labels: { "pod-security.kubernetes.io/enforce": level } },
});

function runOf({ model, policies }: ReturnType<typeof company>) {
  return simulate(model, present(policies[0], "a policy"), 0, { audit: false });
}

describe("admission", () => {
  const barePod = (fields: object) =>
    object("v1", "Pod", "bare", { spec: { ...pod("bare"), nodeName: "a-w-0" }, ...fields });
  const database = object("postgresql.cnpg.io/v1", "Cluster", "db", {
    spec: { instances: 1, storage: { size: "1Gi" } },
  });
  it.each([
    ["a level that the pods meet", [enforcing("baseline"), ...app("web", 2)], 2],
    ["a stricter level", [enforcing("restricted"), ...app("web", 2)], 0],
    ["the host's network", [enforcing("baseline"), ...app("web", 2, { pod: { hostNetwork: true } })], 0],
    ["a bare priority", app("web", 2, { pod: { priority: 7 } }), 0],
    ["a new bare pod", [enforcing("restricted"), barePod({})], 0],
    ["a pod that runs already", [enforcing("restricted"), barePod({ status: { phase: "Running" } })], 1],
    ["an operator's pods", [enforcing("restricted"), database], 1],
  ])("with %s", (_, objects, podCount) => {
    const run = runOf(company(1, objects, { horizon: "2m" }, { defaultTraffic: undefined }));
    const isReported = run.conditions?.some(({ condition }) => condition === "notAdmitted") ?? false;
    expect([run.pods.length, isReported]).toEqual([podCount, podCount === 0]);
  });

  it.each([
    ["notAdmitted", enforcing("restricted")],
    ["overQuota", object("v1", "ResourceQuota", "none", { spec: { hard: { pods: "0" } } })],
  ])("is the cause after a standby's scale-up: %s", (kind, obstacle) => {
    const [main, standby] = CLUSTERS.clusters;
    const spec = specOf({
      clusters: [main, { ...standby, replicas: 0, workload: { objects: [...web(2, 0.1), obstacle] } }],
      workload: { calls: [] },
      ...loseCity(),
      ...steps({ scaleUp: "dr" }),
    });
    const run = runOf(company(1, [], spec));
    const period = { fromUs: 120e6, untilUs: 600e6, ongoing: true };
    const diagnosis = diagnoseOutage(run, "service/default/web", [period]);
    expect(diagnosis).toMatchObject({ object: WEB, chain: [{ kind }] });
  });
});
