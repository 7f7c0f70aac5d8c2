import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { app, run } from "../requests/runs.ts";

describe("a workload that no longer needs one of the pods on a node that was briefly NotReady", () => {
  it("is at full capacity from the scale-down on, because the other pod stayed Ready", () => {
    const { failures } = run({
      objects: app("web"),
      nodes: [1],
      workload: ["rollouts: [{ at: 130s, deployment: default/web, change: { replicas: 1 } }]"],
      spec: [
        "controlPlane: { managed: true }",
        "failures: [{ kind: notReady, scope: { node: a-w-0 }, at: 2m, for: 5s }]",
      ],
    });
    expect(failures[0]?.capacity?.missingPods).toBe(0);
    expect(failures[0]?.capacity?.fullUs).toBeLessThan(15 * SECOND);
  });
});
