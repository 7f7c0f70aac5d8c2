/**
 * Tests the recovery times in failures.csv. Each effect must be attributed to the failure that caused it. A
 * recovery that is unfinished when the run ends must be marked as censored, which means that its time is only
 * a lower bound.
 */
import { describe, expect, it } from "vitest";
import type { FailureRow, Replication } from "../../../src/base/metrics/replication.ts";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { recoveryMetrics } from "../../../src/cluster/results/recovery-time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf, threeCentresScenario } from "../scenarios.ts";

const WEB = "deployment/shop/web";

function run(failures: string, horizon: string, tolerationSeconds = 30): Replication {
  const { model, policies } = threeCentresScenario(failures, { horizon, tolerationSeconds });
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  return simulate(model, policy, 0);
}

function rowOf({ failures }: Replication, failure: string): FailureRow {
  const row = failures.find((one) => one.failure === failure && one.workload === WEB);
  if (row === undefined) throw new Error(`${failure} has a row`);
  return row;
}

describe("a workload's worst recovery time in a run", () => {
  const row = (rtoUs: number | null, rtoAtLeastUs?: number): FailureRow => ({
    failure: "f",
    kind: "power",
    scope: "",
    atUs: 0,
    endedUs: null,
    workload: WEB,
    stages: {} as FailureRow["stages"],
    rtoUs,
    censored: rtoAtLeastUs !== undefined,
    ...(rtoAtLeastUs === undefined ? {} : { rtoAtLeastUs }),
    lostRequests: 0,
    preShare: 1,
    minShare: 0,
  });
  const worst = (...rows: FailureRow[]) =>
    recoveryMetrics(rows, 600 * SECOND).find(({ metric }) => metric === "rto");

  it("is the longest one, and is censored if any recovery is unfinished", () => {
    expect(worst(row(70 * SECOND), row(20 * SECOND))).toMatchObject({ value: 70 });
    expect(worst(row(70 * SECOND), row(null, 5 * SECOND))).toMatchObject({ value: 70, censored: true });
    expect(worst(row(7 * SECOND), row(null, 50 * SECOND))).toMatchObject({ value: 50, censored: true });
  });

  it("is not censored by a harmless fault just before the horizon, or by a fault of a service that was already down", () => {
    expect(worst(row(70 * SECOND), row(null, 0))?.censored).toBeUndefined();
    expect(worst(row(null, 0))).toMatchObject({ value: 0, censored: true });
    expect(worst(row(70 * SECOND), row(null))?.censored).toBeUndefined();
    expect(worst(row(null))).toBeUndefined();
  });
});

describe("the stages of a recovery", () => {
  it("belong to the failure that caused them, and not to an earlier one that had no consequences", () => {
    const replication = run(
      `
    - { name: blip, kind: isolate, scope: { node: production-web-0 }, at: 90s, for: 5s }
    - { name: cut, kind: linkDown, scope: { between: [production, remote-dr] }, at: 3m, for: 5s }
    - { name: real, kind: power, scope: { centre: production }, at: 8m }`,
      "14m",
    );
    for (const failure of ["blip", "cut"]) {
      const { recovered, ...others } = rowOf(replication, failure).stages;
      expect(recovered, failure).toBeLessThan(10 * SECOND);
      expect(
        Object.values(others).every((at) => at === null),
        failure,
      ).toBe(true);
    }
    const { stages } = rowOf(replication, "real");
    for (const [stage, at] of Object.entries(stages)) {
      expect(at, stage).not.toBeNull();
      expect(at, stage).toBeGreaterThan(SECOND);
      expect(at, stage).toBeLessThan(5 * MINUTE);
    }
  });

  it("are recorded for each occurrence of a repeated failure, and pods that return are not replaced", () => {
    const replication = run(
      "    - { name: again, kind: power, scope: { node: production-web-1 }, at: [2m, 12m, 22m], for: 3m }",
      "32m",
      3600,
    );
    for (const failure of ["again", "again#2", "again#3"]) {
      const { nodeUnknown, endpointsOut, evicted, replacementCreated } = rowOf(replication, failure).stages;
      expect(nodeUnknown, failure).toBeGreaterThan(40 * SECOND);
      expect(nodeUnknown, failure).toBeLessThan(56 * SECOND);
      expect(endpointsOut, failure).toBeLessThan(58 * SECOND);
      expect([evicted, replacementCreated], failure).toEqual([null, null]);
    }
  });

  it("include the eviction of pods that have no grace period", () => {
    const { model, policies } = threeCentresScenario(
      "    - { name: lost, kind: power, scope: { centre: production }, at: 2m }",
      { horizon: "6m" },
    );
    const objects = model.objects.map((object) =>
      object.kind !== "Deployment"
        ? object
        : {
            ...object,
            template: {
              ...object.template,
              spec: { ...object.template.spec, terminationGracePeriodSeconds: 0 },
            },
          },
    );
    const [policy] = policies;
    if (policy === undefined) throw new Error("a study has a policy");
    const replication = simulate({ ...model, objects }, policy, 0);
    const evictions = replication.metrics.find(({ metric }) => metric === "evictions");
    expect(evictions?.value).toBeGreaterThan(0);
    expect(rowOf(replication, "lost").stages.evicted).not.toBeNull();
    expect(rowOf(replication, "lost").stages.endpointsIn).not.toBeNull();
  });
});

describe("the recovery of a service that is backed by bare pods", () => {
  it("is reported for those pods", () => {
    const { model, policies } = compiledOf(
      `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bare }
spec:
  seed: "bare"
  horizon: 10m
  topology: { sites: [{ name: m, centres: [{ name: alpha, nodePools: [{ name: web, count: 1, allocatable: { cpu: "2", memory: 8Gi, pods: 10 } }] }] }] }
  workload: { manifests: [pod.yaml], traffic: [{ service: default/web, from: { alpha: 10/s } }] }
  failures: [{ name: lost, kind: power, scope: { node: alpha-web-0 }, at: 2m, for: 10s }]
`,
      {
        "pod.yaml": `
apiVersion: v1
kind: Pod
metadata: { name: web, labels: { app: web } }
spec: { containers: [{ name: c, image: c, resources: { requests: { cpu: 100m } } }] }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
`,
      },
    );
    const [policy] = policies;
    if (policy === undefined) throw new Error("a study has a policy");
    const { failures, metrics } = simulate(model, policy, 0);
    expect(failures.map(({ workload, minShare }) => [workload, minShare])).toEqual([["pod/default/web", 0]]);
    expect(failures[0]?.rtoUs).toBeGreaterThan(10 * SECOND);
    expect(metrics.find(({ metric }) => metric === "rto")?.of).toBe("pod/default/web");
  });
});
