/** Tests the Cluster Autoscaler's time limit for a new node, and its back-off. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { scenarioOf, started, workload } from "../load/growth-scenarios.ts";
import { compiledOf } from "../scenarios.ts";

function outOfStock(nodes: Record<string, unknown>): string {
  const pool = { name: "w", count: 1, max: 2, stock: 1, allocatable: { cpu: "4", memory: "4Gi" } };
  return scenarioOf({
    topology: { sites: [{ name: "lab", centres: [{ name: "dc", nodePools: [pool] }] }] },
    autoscaling: { nodes },
    workload: { objects: [workload("Deployment", "web", { requests: { cpu: "3" } }, {}, { replicas: 2 })] },
  });
}

describe("the Cluster Autoscaler asks a pool that is out of stock", () => {
  const short = { maxNodeProvisionTime: "5m", initialNodeGroupBackoffDuration: "4m" };

  it.each([
    [{}, [0, 20, 45]],
    [short, [0, 9, 22, 43]],
    [{ ...short, maxNodeGroupBackoffDuration: "10m" }, [0, 9, 22, 37, 52]],
    [{ ...short, maxNodeProvisionTime: "10m", nodeGroupBackoffResetTimeout: "12m" }, [0, 14, 28, 42, 56]],
  ])("with %j in the minutes %j", (settings, minutes) => {
    const { cluster, finish } = started(outOfStock({ ...settings, scanInterval: "5s" }));
    finish();
    expect(cluster.nodeGroups?.launches().map(({ atUs }) => Math.floor(atUs / MINUTE))).toEqual(minutes);
  });

  it("but Karpenter has no such settings", () => {
    expect(() => compiledOf(outOfStock({ ...short, by: "karpenter" }))).toThrow(/maxNodeProvisionTime/);
  });
});
