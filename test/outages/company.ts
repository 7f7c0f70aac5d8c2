/** Builds a scenario with three centres from a few settings. */
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { compiledOf } from "../cluster/scenarios.ts";

/** Returns a workload and its Service. */
export function app(
  name: string,
  replicas: number,
  { kind = "Deployment", cpu = 1, pod = {}, service = {} } = {},
): object[] {
  const labels = { app: name };
  const containers = [{ name: "main", image: `${name}:1`, resources: { requests: { cpu: `${cpu}` } } }];
  const template = { metadata: { labels }, spec: { containers, ...pod } };
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata: { name },
      spec: { replicas, selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: labels, ports: [{ port: 80 }], ...service },
    },
  ];
}

export function company(
  nodesPerCentre: number,
  objects: readonly object[],
  spec: object = {},
  workload: object = {},
): ScenarioModel {
  const nodePools = [{ name: "w", count: nodesPerCentre, allocatable: { cpu: "8", memory: "32Gi" } }];
  const centres = ["a", "b", "c"].map((name) => ({ name, racks: Math.ceil(nodesPerCentre / 3), nodePools }));
  return compiledOf(
    JSON.stringify({
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Scenario",
      metadata: { name: "company" },
      spec: {
        warmUp: "1m",
        horizon: "10m",
        topology: { sites: [{ name: "city", centres }] },
        workload: { objects, defaultTraffic: { rate: "10/s" }, ...workload },
        ...spec,
      },
    }),
  );
}
