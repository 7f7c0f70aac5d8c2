/** Takes one small snapshot through `init` and `plan`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { sampleNoHistory } from "../../assessment/challenge/no-history.ts";
import { simulateOneSeed } from "../../capacity/one-seed.ts";
import { prose } from "../../printed-text.ts";
import { deployment, Workspace } from "./harness.ts";

const node = (name: string, zone: string, labels = {}) => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name, uid: name, labels: { "topology.kubernetes.io/zone": zone, ...labels } },
  spec: { taints: Object.keys(labels).map((key) => ({ key, effect: "NoSchedule" })) },
  status: { allocatable: { cpu: "2", memory: "8Gi", pods: "110" } },
});

const template = {
  metadata: { labels: { app: "slow" } },
  spec: { containers: [{ name: "c", image: "c", resources: { requests: { cpu: "1" } } }] },
};
const at = (time: string): string => `2026-01-05T10:${time}Z`;

/** A pod that took 5 s to start, and 5 minutes more to become Ready. */
const slowPod = (nodeName: string, index: number) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: {
    name: `slow-6d5f7c9b8-${index}`,
    labels: { app: "slow", "pod-template-hash": "6d5f7c9b8" },
    ownerReferences: [
      { apiVersion: "apps/v1", kind: "ReplicaSet", name: "slow-6d5f7c9b8", uid: "rs", controller: true },
    ],
  },
  spec: { ...template.spec, nodeName },
  status: {
    phase: "Running",
    conditions: [
      { type: "PodScheduled", status: "True", lastTransitionTime: at("00:00") },
      { type: "Ready", status: "True", lastTransitionTime: at("05:05") },
    ],
    containerStatuses: [
      { name: "c", ready: true, restartCount: 0, state: { running: { startedAt: at("00:05") } } },
    ],
  },
});

const SNAPSHOT = JSON.stringify({
  apiVersion: "v1",
  kind: "List",
  items: [
    node("server", "east", { "node-role.kubernetes.io/control-plane": "" }),
    node("a", "east"),
    node("b", "east"),
    node("c", "west"),
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "slow", uid: "slow" },
      spec: { replicas: 4, selector: { matchLabels: { app: "slow" } }, template },
    },
    ...["a", "a", "b", "c"].map(slowPod),
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        name: "kube-controller-manager-server",
        namespace: "kube-system",
        labels: { component: "kube-controller-manager" },
        annotations: { "kubernetes.io/config.mirror": "1" },
      },
      spec: {
        nodeName: "server",
        containers: [
          { name: "c", image: "c", command: ["kube-controller-manager", "--node-monitor-grace-period=25s"] },
        ],
      },
      status: { phase: "Running" },
    },
  ],
});

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
  writeFileSync(join(workspace.folder, "cluster.json.gz"), gzipSync(SNAPSHOT));
});
afterAll(() => workspace.remove());
simulateOneSeed();
sampleNoHistory();

describe("plan on a running cluster", () => {
  /** Returns the scenario that tests the plan. */
  async function plannedFor(file: string, out: string, ...flags: string[]): Promise<string> {
    const args = ["plan", file, "--survive=anyZone", "--replications=1", `--out=${out}`, ...flags];
    const { code, stdout, stderr, json } = await workspace.withJson(args);
    expect(code, stdout + stderr).toBe(0);
    expect(json).toMatchObject({ plan: { search: { counts: { "east/pool": 2, "west/pool": 2 } } } });
    expect(prose(stdout)).toContain("losing east stops 1 of its 1 node");
    const planned = workspace.read(`${out}/planned.yaml`);
    expect(planned).toContain("nodeMonitorGracePeriod: 25s");
    expect(planned).toContain("ready: 5m");
    return planned;
  }

  it("keeps a snapshot's start times and control plane flags, and waits until the pods are Ready", async () => {
    expect(await plannedFor("cluster.json.gz", "direct")).toContain("warmUp: 8m");
  });

  it("places the pods alike in the scenario that init writes", async () => {
    expect(await workspace.inProcess("init", "cluster.json.gz", "--out", "mine")).toMatchObject({ code: 0 });
    await plannedFor("mine/scenario.yaml", "indirect", "--no-simulate");
  });
});

describe("an object of an unknown kind", () => {
  const objectOf = (apiVersion: string, kind: string): string =>
    `${deployment(1)}\n---\n{ apiVersion: ${apiVersion}, kind: ${kind}, metadata: { name: x } }\n`;

  it("gets a warning, and fails --strict in init, validate and run", async () => {
    const file = workspace.write("widget.yaml", objectOf("example.com/v1", "Widget"));
    const failure = { code: 2, stderr: expect.stringContaining("Widget") };
    expect(await workspace.inProcess("init", file, "--out", "widget", "--strict")).toMatchObject(failure);
    expect(workspace.has("widget")).toBe(false);
    expect(await workspace.inProcess("init", file, "--out", "widget")).toMatchObject({ ...failure, code: 0 });
    for (const command of ["validate", "run"])
      expect(await workspace.inProcess(command, "widget/scenario.yaml", "--strict")).toMatchObject(failure);
  });

  it("passes --strict if the kind is known to be harmless", async () => {
    const file = workspace.write("account.yaml", objectOf("v1", "ServiceAccount"));
    expect(await workspace.inProcess("init", file, "--out", "account", "--strict")).toMatchObject({
      code: 0,
    });
  });
});
