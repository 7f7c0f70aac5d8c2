/** A node fails at 4m. The pods have no readiness probe, so those of a broken version are Ready. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { app, run } from "../requests/runs.ts";

describe.each([
  ["replaces a lost pod", "5m", ""],
  ["is Ready again after the repair", "2m", "for: 2m"],
  ["restarts before its loss is noticed", "2m", "for: 5s"],
])("a pod of a broken version that %s", (_, brokenAt, repair) => {
  const capacityWith = (rollback: string) =>
    run({
      objects: app("web", { container: "" }),
      workload: [
        `rollouts: [{ at: ${brokenAt}, deployment: default/web, change: { ready: false } }, ${rollback}]`,
      ],
      spec: [
        "controlPlane: { managed: true }",
        "kubelet: { boot: 5s }",
        `failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 4m, ${repair} }]`,
      ],
      horizon: "16m",
    }).failures[0]?.capacity;

  it("restores no capacity", () => {
    expect(capacityWith("")).toMatchObject({ lostPods: 1, missingPods: 1, fullUs: null });
  });

  it("has a healthy successor that restores it", () => {
    const capacity = capacityWith("{ at: 14m, deployment: default/web, change: template }");
    expect((capacity?.fullUs ?? 0) / MINUTE).toBeCloseTo(10, 0);
  });
});

it("counts no pod of a broken version in one of several clusters", () => {
  const { failures } = run({
    objects: app("web", { container: "" }),
    nodes: [3, 3],
    workload: ["rollouts: [{ at: 5m, deployment: default/web, change: { ready: false } }]"],
    spec: [
      "controlPlane: { managed: true }",
      "clusters: [{ name: one, centres: [a] }, { name: two, centres: [b] }]",
      "failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 4m }]",
    ],
  });
  expect(failures[0]?.capacity).toMatchObject({ lostPods: 1, fullUs: null });
});
