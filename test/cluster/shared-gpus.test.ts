/** Fractional GPU requests in the simulation. Each node has two GPUs, and amounts are in thousandths of one. */
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { MINUTE } from "../../src/base/units/time.ts";
import { GPU_MILLI } from "../../src/kube/api/well-known.ts";
import { clusterOf, compiledOf } from "./scenarios.ts";

function specOf(gpuMilli: number) {
  return {
    containers: [{ name: "main", image: "main:1", resources: { limits: { [GPU_MILLI]: gpuMilli } } }],
  };
}

function deployment(name: string, replicas: number, gpuMilli: number) {
  const template = { metadata: { labels: { app: name } }, spec: specOf(gpuMilli) };
  const spec = { replicas, selector: { matchLabels: { app: name } }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec };
}

/** Returns the nodes of the pods of a Deployment after nine minutes. -1 stands for Pending. */
function nodesOf(name: string, more: object, pool: object = {}): number[] {
  const nodePools = [
    { name: "gpu", count: 1, allocatable: { cpu: 32, memory: "64Gi", [GPU_MILLI]: 2000 }, ...pool },
  ];
  const spec = {
    horizon: "10m",
    topology: { regions: [{ name: "r", zones: [{ name: "a", nodePools }] }] },
    ...more,
  };
  const text = stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "gpus" },
    spec,
  });
  const { cluster } = clusterOf(compiledOf(text), 0, false);
  cluster.sim.run(9 * MINUTE);
  return [...cluster.store.livePods].flatMap((pod) => (pod.name.startsWith(name) ? pod.node : [])).sort();
}

/** The first two pods fill one GPU, and the third takes half of the other. Then the second leaves. */
const HALVES = {
  objects: [
    deployment("first", 1, 500),
    deployment("second", 1, 500),
    deployment("third", 0, 500),
    deployment("whole", 0, 1000),
  ],
  rollouts: [
    { deployment: "third", at: "30s", change: { replicas: 1 } },
    { deployment: "second", at: "1m", change: { replicas: 0 } },
    { deployment: "whole", at: "4m", change: { replicas: 1 } },
  ],
};

it("a new leader keeps each pod on its GPU, so two half-used GPUs still hold no whole one", () => {
  const failures = [{ kind: "crash", scope: { scheduler: "a" }, at: "2m", for: "1m" }];
  expect(nodesOf("whole", { workload: HALVES, failures })).toEqual([-1]);
});

describe.each(["cluster-autoscaler", "karpenter"])("%s", (by) => {
  const autoscaling = { nodes: { by, provisioning: "30s" } };
  const pool = { max: 9, price: 1 };

  it("adds a node for each two pods of 0.6 GPU", () => {
    const workload = { objects: [deployment("web", 6, 600)] };
    expect(nodesOf("web", { workload, autoscaling }, pool)).toEqual([0, 0, 1, 1, 2, 2]);
  });

  it("adds a node for a whole GPU if the scheduler has left two halves free", () => {
    expect(nodesOf("whole", { workload: HALVES, autoscaling }, pool)).toEqual([1]);
  });
});
