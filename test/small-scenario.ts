/** Writes scenarios that are small enough for their answers to be worked out by hand. */
import { join } from "node:path";
import type { Workspace } from "./app/cli/harness.js";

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
