/**
 * Tests rolling node upgrades, in which an administrator drains, restarts and uncordons the nodes in turn.
 */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

function upgrade(step: string, minAvailable: number) {
  const compiled = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: upgrade }
spec:
  horizon: 30m
  topology: { sites: [{ name: m, centres: [{ name: dc, nodePools: [{ name: w, count: 4, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  workload: { manifests: [web.yaml] }
  actors: [{ name: upgrade, at: 5m, do: [{ upgrade: { nodes: { centre: dc }, ${step} } }] }]`,
    {
      "web.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec: { replicas: 4, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: web }] } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { minAvailable: ${minAvailable}, selector: { matchLabels: { app: web } } }`,
    },
  );
  const { cluster } = clusterOf(compiled);
  const { store, network, sim } = cluster;
  let [readyMin, outMax] = [4, 0];
  const off: number[] = [];
  for (let tenths = 40; tenths < 300; tenths++) {
    sim.run((tenths * MINUTE) / 10);
    readyMin = Math.min(readyMin, [...store.livePods].filter(({ ready }) => ready).length);
    outMax = Math.max(outMax, store.nodes.filter(({ unschedulable }) => unschedulable).length);
    for (const { id } of store.nodes) if (!network.isNodePowered(id) && !off.includes(id)) off.push(id);
  }
  const { conditions = [] } = cluster.recorder.finish("", 0, "", 0, []);
  const isBack = store.nodes.every(({ ready, unschedulable }) => ready === "True" && !unschedulable);
  const progress = conditions.find(({ condition }) => condition === "upgrade");
  const got = [progress?.amount, progress?.detail, progress?.untilUs !== null];
  return { readyMin, outMax, off, isBack, got, conditions: conditions.map(({ condition }) => condition) };
}

describe("a node upgrade", () => {
  it("takes one node at a time, respects disruption budgets, and does not report its nodes as failed", () => {
    const run = upgrade("duration: 1m", 3);
    expect(run).toMatchObject({
      readyMin: 3,
      outMax: 1,
      off: [0, 1, 2, 3],
      isBack: true,
      got: [4, "4", true],
    });
    expect(run.conditions).not.toContain("notReady");
  });

  it("takes as many nodes at a time as concurrency allows", () => {
    expect(upgrade("duration: 1m, concurrency: 2", 1)).toMatchObject({ outMax: 2, isBack: true });
  });

  it("never finishes if a budget allows no disruption", () => {
    expect(upgrade("duration: 1m", 4)).toMatchObject({
      readyMin: 4,
      outMax: 1,
      off: [],
      isBack: false,
      got: [0, "4", false],
    });
  });
});
