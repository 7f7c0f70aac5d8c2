/** Builds small snapshots whose pods differ from their templates, and plans them. */
import { join } from "node:path";
import type { MultiPoolReport } from "../../src/capacity/multi-pool-report.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planLines } from "../../src/report/terminal/plan.ts";
import { plainText } from "../../src/report/terminal/styles.ts";
import type { Workspace } from "../app/cli/harness.ts";

export function node(name: string, zone = "a", allocatable: object = {}, labels: object = {}) {
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      labels: { "topology.kubernetes.io/zone": zone, "kubernetes.io/hostname": name, ...labels },
    },
    status: { allocatable: { cpu: "2", memory: "8Gi", pods: "110", ...allocatable } },
  };
}

export function container(name: string, milliCpu: number, more: object = {}) {
  return { name, image: name, resources: { requests: { cpu: `${milliCpu}m` } }, ...more };
}

export function workload(kind: string, name: string, replicas: number | undefined, spec: object, app = name) {
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, uid: name, ...(app !== name && { ownerReferences: [ownerOf("Deployment", app)] }) },
    spec: { replicas, selector: { matchLabels: { app } }, template: { metadata: { labels: { app } }, spec } },
  };
}

export function ownerOf(kind: string, name: string) {
  return { apiVersion: "apps/v1", kind, name, uid: name, controller: true };
}

/** The pod belongs to the application that is named before the first dash of its name. */
export function pod(name: string, nodeName: string, spec: object, owner?: object, metadata: object = {}) {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name,
      labels: { app: name.split("-")[0] },
      ownerReferences: owner ? [owner] : [],
      ...metadata,
    },
    spec: { ...spec, nodeName },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  };
}

export function listOf(items: readonly object[]): string {
  return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}

let plans = 0;

/** Plans by placement only. */
export async function planOf(
  workspace: Workspace,
  items: readonly object[],
  options: PlanOptions = {},
): Promise<MultiPoolReport & { readonly nodes: number; readonly text: string }> {
  const file = join(workspace.folder, workspace.write(`cluster-${++plans}.json`, listOf(items)));
  const plan = await findPlan(file, { simulate: false, out: `${file}-plan`, ...options }, { workers: 0 });
  if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
  const counts = Object.values(plan.report.plan.search.counts ?? {});
  return {
    ...plan.report,
    nodes: counts.reduce((sum, count) => sum + count, 0),
    text: planLines(plan).map(plainText).join("\n"),
  };
}
