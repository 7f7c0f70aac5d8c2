/** Writes scenarios that are small enough for their answers to be worked out by hand. */
import { join } from "node:path";
import type { Workspace } from "./app/cli/harness.ts";

/** A pool of nodes with 4 CPUs. */
export function nodePool(name: string, count: number, fields: object = {}): object {
  return { name, count, allocatable: { cpu: "4", memory: "16Gi" }, ...fields };
}

/** A workload whose pods request one CPU each. */
export function workloadOf(name: string, replicas: number, pod: object = {}, kind = "Deployment"): object {
  const labels = { app: name };
  const containers = [{ name, image: name, resources: { requests: { cpu: "1" } } }];
  const template = { metadata: { labels }, spec: { containers, ...pod } };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  };
}

/** A Deployment whose pods request this many CPUs. */
export function sizedWorkload(name: string, replicas: number, cpu: number, limits: object = {}): object {
  const resources = { requests: { cpu: `${cpu}` }, limits };
  return workloadOf(name, replicas, { containers: [{ name, image: name, resources }] });
}

export function serviceOf(name: string): object {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 80 }] },
  };
}

/** A HorizontalPodAutoscaler that keeps a Deployment at 60 % of its CPU requests. */
export function autoscalerOf(name: string, maxReplicas: number): object {
  const resource = { name: "cpu", target: { type: "Utilization", averageUtilization: 60 } };
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name };
  return {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name },
    spec: { scaleTargetRef, minReplicas: 2, maxReplicas, metrics: [{ type: "Resource", resource }] },
  };
}

let files = 0;

/** Returns the path of a scenario with one site, these pools in each centre, and a managed control plane. */
export function writeScenario(
  workspace: Workspace,
  pools: Readonly<Record<string, readonly object[]>>,
  objects: readonly object[],
  spec: object = {},
): string {
  const centres = Object.entries(pools).map(([name, nodePools]) => ({ name, nodePools }));
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "small" },
    spec: {
      replications: 1,
      warmUp: "1m",
      horizon: "2m",
      controlPlane: { managed: true },
      topology: { sites: [{ name: "metro", centres }] },
      workload: { objects },
      ...spec,
    },
  };
  return join(workspace.folder, workspace.write(`scenario-${++files}.yaml`, JSON.stringify(scenario)));
}
