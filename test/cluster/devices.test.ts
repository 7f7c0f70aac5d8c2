/** Devices in the simulation. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { MINUTE } from "../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "./scenarios.ts";

/** Two nodes, each with room for two of the six pods. */
const EXAMPLE = readFileSync(new URL("../../docs/examples/gpus.yaml", import.meta.url), "utf8");

function run(more: object, { pool = {}, replicas = 6, minutes = 9 } = {}) {
  const scenario = parse(EXAMPLE);
  Object.assign(scenario.spec, more);
  Object.assign(scenario.spec.topology.regions[0].zones[0].nodePools[0], pool);
  scenario.spec.workload.objects[1].spec.replicas = replicas;
  const { cluster } = clusterOf(compiledOf(stringify(scenario)));
  cluster.sim.run(minutes * MINUTE);
  const pods = [...cluster.store.livePods].filter(({ deletingUs }) => deletingUs < 0);
  const allocation = cluster.scheduler
    .metrics()
    .find(({ metric }) => metric === "deviceAllocationAtEnd")?.value;
  return { nodes: pods.map(({ node }) => node).sort(), allocation };
}

describe("pods with device claims", () => {
  it("run only where their claims can be allocated", () => {
    expect(run({})).toEqual({ nodes: [-1, -1, 0, 0, 1, 1], allocation: 8 / 12 });
  });

  it("keep their devices when the scheduler restarts", () => {
    const failures = [{ kind: "crash", scope: { scheduler: "zone-a" }, at: "2m", for: "1m" }];
    expect(run({ failures })).toEqual({ nodes: [-1, -1, 0, 0, 1, 1], allocation: 8 / 12 });
  });

  it("do not count towards the allocation once their node is deleted", () => {
    const failures = [{ kind: "terminateInstance", scope: { node: "zone-a-gpu-0" }, at: "2m" }];
    expect(run({ failures }, { replicas: 4 })).toEqual({ nodes: [-1, -1, 1, 1], allocation: 4 / 6 });
  });

  it("make the Cluster Autoscaler add as many nodes as their devices need", () => {
    const autoscaling = { nodes: { by: "cluster-autoscaler" } };
    expect(run({ autoscaling }, { pool: { max: 9 }, replicas: 7 }).nodes).toEqual([0, 0, 1, 1, 2, 2, 3]);
  });
});

it("a waiting pod gets the devices of a finished pod at once", () => {
  const scenario = parse(EXAMPLE);
  const { objects } = scenario.spec.workload;
  const template = { spec: { ...objects[1].spec.template.spec, restartPolicy: "Never" } };
  const metadata = { name: "train", annotations: { "seatrial.dev/duration": "1m" } };
  objects[1] = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: { parallelism: 6, completions: 6, template },
  };
  const { cluster } = clusterOf(compiledOf(stringify(scenario)));
  cluster.sim.run(3 * MINUTE);
  expect(cluster.store.pods.map(({ phase }) => phase)).toEqual(new Array(6).fill("Succeeded"));
});
