import { afterAll, describe, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { container, listOf, ownerOf } from "../capacity/snapshots.ts";
import { nodeJson, podJson } from "../snapshot/support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const labels = { app: "a" };
const PIN = { nodeName: "n" };
const workload = (kind: string, spec: object, more: object = {}) => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name: "a" },
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container("c", 100)], ...spec } },
    ...more,
  },
});
const POD = { node: "n", labels, owner: { kind: "ReplicaSet", name: "a-1" } };
const pod = podJson("a-1-x", POD);
const running = (spec: object) => [
  workload("Deployment", spec),
  {
    ...workload("ReplicaSet", spec),
    metadata: { name: "a-1", ownerReferences: [ownerOf("Deployment", "a")] },
  },
  pod,
];

function snapshot(items: readonly object[]): string[] {
  const nodes = [nodeJson("n", { zone: "a" }), nodeJson("spare", { zone: "b" })];
  return ["--snapshot", workspace.write("snapshot.json", listOf([...nodes, ...items]))];
}
const schedule = (items: readonly object[], ...flags: string[]) =>
  workspace.inProcess("schedule", ...snapshot(items), "--require-all", ...flags);

describe("the replacement of a pod in a lost zone", () => {
  it("has the nodeName of its Deployment if the ReplicaSet is missing", async () => {
    expect((await schedule([workload("Deployment", PIN), pod], "--without-zone", "a")).code).toBe(1);
  });

  const stateful = [
    workload("StatefulSet", PIN),
    podJson("a-0", { ...POD, owner: { kind: "StatefulSet", name: "a" } }),
  ];
  const partition = { updateStrategy: { rollingUpdate: { partition: 1 } } };
  it.each<[string, object[], object, number]>([
    ["loses a nodeName that --add removes", running(PIN), workload("Deployment", {}), 0],
    ["loses it in a StatefulSet too", stateful, workload("StatefulSet", {}), 0],
    ["keeps it if the Deployment is paused", running(PIN), workload("Deployment", {}, { paused: true }), 1],
    ["keeps it below a partition", stateful, workload("StatefulSet", {}, partition), 1],
    ["gets a nodeName that --add sets", running({}), workload("Deployment", PIN), 1],
  ])("%s", async (_, items, manifest, code) => {
    const file = workspace.write("add.json", listOf([manifest]));
    expect((await schedule(items, "--add", file, "--without-zone", "a", "--nodes-deleted")).code).toBe(code);
  });
});

describe("a drain", () => {
  const spec = {
    tolerations: [{ operator: "Exists" }],
    nodeSelector: { "topology.kubernetes.io/zone": "a" },
  };
  it("places a pod that tolerates the cordon, as the scheduler does", async () => {
    expect((await schedule([podJson("a-1-x", { ...POD, spec })], "--drain", "n")).code).toBe(0);
  });

  it("does not empty a node that a pod names", async () => {
    const items = running(PIN);
    const { code, stdout } = await schedule(items, "--drain", "n");
    expect(code).toBe(1);
    const totals = /^.*0 placed, 0 pending, 1 .*$/m.exec(stdout)?.[0];
    expect(totals).toBeDefined();
    expect(totals).toMatchSnapshot();
    const explained = await workspace.inProcess("explain", ...snapshot(items), "--drain", "n");
    expect(explained.stdout).toContain("not empty: spec.nodeName bypasses the cordon");
  });
});
