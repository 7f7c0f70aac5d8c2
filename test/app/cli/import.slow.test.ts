/** End-to-end tests of `seatrial import`. The resulting scenarios must validate and run. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { fileSource } from "../../../src/kube/read/files.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { ROOT, Workspace } from "./harness.ts";

const node = (name: string, zone: string) => `- apiVersion: v1
  kind: Node
  metadata:
    name: ${name}
    uid: 0e2f
    labels: { topology.kubernetes.io/zone: ${zone}, topology.kubernetes.io/region: metro }
  status:
    allocatable: { cpu: "4", memory: 8Gi, pods: "110" }
    conditions: [{ type: Ready, status: "True" }]
`;

/** A shortened output of `kubectl get nodes,deployments,services,configmaps,pods -A -o yaml`. */
const SNAPSHOT = `apiVersion: v1
kind: List
metadata: { resourceVersion: "" }
items:
${node("a", "east")}${node("b", "west")}- apiVersion: apps/v1
  kind: Deployment
  metadata: { name: web, namespace: shop, resourceVersion: "7", uid: d1 }
  spec:
    replicas: 3
    selector: { matchLabels: { app: web } }
    template:
      metadata: { labels: { app: web } }
      spec:
        containers: [{ name: main, image: "web:1", resources: { requests: { cpu: 500m } } }]
  status: { replicas: 3 }
- apiVersion: v1
  kind: Service
  metadata: { name: web, namespace: shop }
  spec: { selector: { app: web }, ports: [{ port: 80 }] }
- apiVersion: v1
  kind: ConfigMap
  metadata: { name: settings, namespace: shop }
`;

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
  workspace.write("cluster.yaml", SNAPSHOT);
});

afterAll(() => workspace.remove());

describe("import of a published trace", () => {
  const rows = (count: number): string =>
    Array.from(
      { length: count },
      (_, job) => `M1,2,j_${job},1,Terminated,${job},${job + 60},100.0,0.5\n`,
    ).join("");

  it("reads compressed and plain files in order, and creates a scenario that runs", async () => {
    writeFileSync(join(workspace.folder, "a.csv.gz"), gzipSync(rows(50)));
    workspace.write("b.csv", rows(50));
    const args = ["import", "alibaba-2018", "a.csv.gz", "b.csv", "--fraction", "50%", "--span", "40s"];
    const imported = await workspace.inProcess(...args, "--out", "tasks");
    expect(imported).toMatchObject({ code: 0, stderr: "" });
    expect(imported.stdout).toContain("40 tasks, 80 pods");
    expect(workspace.list("tasks")).toEqual(["scenario.yaml", "tasks.csv"]);
    const ran = await workspace.inProcess("run", "tasks/scenario.yaml", "--workers", "0", "--out", "r");
    expect(ran.stdout).toContain("80 pods");
  });

  it.skipIf(process.platform === "win32")("reads from a named pipe", async () => {
    const pipe = join(workspace.folder, "pipe");
    execFileSync("mkfifo", [pipe]);
    const written = writeFile(pipe, gzipSync(rows(50)));
    const imported = await workspace.inProcess("import", "alibaba-2018", "pipe", "--out", "piped");
    await written;
    expect(imported).toMatchObject({ code: 0, stderr: "" });
    expect(imported.stdout).toContain("50 tasks, 100 pods");
  });

  it("reports bad rows and writes nothing, or skips them with --skip-bad-rows", async () => {
    workspace.write("bad.csv", `${rows(2)}M1,two,j,1,Terminated,1,2,100,1\n`);
    const args = ["import", "alibaba-2018", "bad.csv", "--out", "bad"];
    const refused = await workspace.inFolder(...args);
    expect(refused.code).toBe(2);
    expect(refused.stderr).toMatch(/bad\.csv:3: instance_num: .*"two"/);
    expect(refused.stderr).toMatchSnapshot();
    expect(workspace.list("bad")).toEqual([]);
    const { code, stderr } = await workspace.inProcess(...args, "--skip-bad-rows");
    expect(code).toBe(0);
    expect(stderr).toContain("bad.csv:3: warning: instance_num");
  });
});

describe("import snapshot", () => {
  it("creates manifests and a scenario that validates and runs", async () => {
    const imported = await workspace.inFolder("import", "snapshot", "cluster.yaml", "--out", "mine");
    expect(imported.code).toBe(0);
    expect(imported.stderr).toMatch(/^cluster\.yaml: warning: .*1 ConfigMap\n$/);
    expect(imported.stderr).toMatchSnapshot();
    expect(workspace.list("mine")).toEqual(["manifests", "scenario.yaml"]);
    expect(workspace.list("mine/manifests")).toEqual(["deployments.yaml", "nodes.yaml", "services.yaml"]);
    expect(workspace.read("mine/scenario.yaml")).toContain("scope: { zone: east }");
    const { compiled } = loadScenario("mine/scenario.yaml", fileSource(workspace.folder));
    expect(compiled?.model.topology.centres.map(({ name }) => name)).toEqual(["east", "west"]);
    const validated = await workspace.inProcess("validate", "mine/scenario.yaml");
    expect(validated.code).toBe(0);
    const run = await workspace.inFolder(
      "run",
      "mine/scenario.yaml",
      "--horizon",
      "3m",
      "--no-challenge",
      "--replications",
      "1",
      "--out",
      "ran",
      "--workers",
      "0",
    );
    expect(run.code).toBe(0);
    const pods = workspace.read("ran/pods.csv").trim().split("\n").slice(1);
    expect(pods.filter((row) => row.includes("shop/web-") && row.includes(",Ready,"))).toHaveLength(3);
  });

  it("overwrites files only with --force", async () => {
    workspace.write("taken/scenario.yaml", "mine");
    const args = ["import", "snapshot", "cluster.yaml", "--out", "taken"];
    const refused = await workspace.inProcess(...args);
    expect(refused.code).toBe(2);
    expect(refused.stderr).toMatch(/taken\/scenario\.yaml: already exists; use --force to overwrite it$/m);
    expect(workspace.read("taken/scenario.yaml")).toBe("mine");
    expect(workspace.list("taken")).toEqual(["scenario.yaml"]);
    expect((await workspace.inProcess(...args, "--force")).code).toBe(0);
    expect(workspace.read("taken/scenario.yaml")).toContain("kind: Scenario");
  });

  it.each<[string, string, RegExp]>([
    ["that does not exist", "", /^nothing\.yaml: /],
    [
      "without nodes",
      SNAPSHOT.replace(/- apiVersion: v1\n {2}kind: Node[\s\S]*?(?=- apiVersion: apps)/, ""),
      /\bNode\b/,
    ],
    ["with a wrong quantity", SNAPSHOT.replace("cpu: 500m", "cpu: half"), /:\d+:\d+: .*cpu: .*"half"/],
  ])("rejects a snapshot %s, and writes nothing", async (_, text, expected) => {
    if (text !== "") workspace.write("nothing.yaml", text);
    const { code, stderr } = await workspace.inFolder("import", "snapshot", "nothing.yaml", "--out", "out");
    expect({ code, written: workspace.has("out") }).toEqual({ code: 2, written: false });
    expect(stderr).toMatch(expected);
    expect(stderr).toMatchSnapshot();
  });
});

describe("import openb", () => {
  const nodes = join(ROOT, "scenarios/gpu-packing/trace/openb_node_list_all_node.csv");
  const pods = join(ROOT, "scenarios/gpu-packing/trace/openb_pod_list_default.csv");

  it("creates a scenario with sequential arrivals that validates and runs", async () => {
    const args = ["import", "openb", "--nodes", nodes, "--pods", pods, "--limit", "10", "--out", "gpu"];
    expect(await workspace.inFolder(...args)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(" nodes, 10 pods"),
    });
    const validated = await workspace.inProcess("validate", "gpu/scenario.yaml");
    expect({ code: validated.code, stderr: validated.stderr }).toEqual({ code: 0, stderr: "" });
    const run = await workspace.inFolder(
      "run",
      "gpu/scenario.yaml",
      "--replications",
      "1",
      "--json",
      "--workers",
      "0",
      "--out",
      "gpu-out",
    );
    expect(run.code).toBe(0);
    const { summary } = JSON.parse(run.stdout);
    expect(summary.find((row: { metric: string }) => row.metric === "podsCreated").mean).toBe(10);
  });

  it("asks for the GPU allocation under shuffled arrivals with --load", async () => {
    const args = ["import", "openb", "--nodes", nodes, "--pods", pods, "--load", "130%", "--out", "loaded"];
    expect((await workspace.inProcess(...args)).code).toBe(0);
    expect(workspace.read("loaded/scenario.yaml")).toMatch(
      /primary: .*gpu-milli[\s\S]*shuffled: true\s+load: 1.3/,
    );
    expect((await workspace.inProcess("validate", "loaded/scenario.yaml")).stderr).toBe("");
    const both = await workspace.inProcess(...args, "--lifetimes");
    expect(both).toMatchObject({ code: 2, stderr: expect.stringContaining("one of --lifetimes and --load") });
  });

  it("keeps the trace's lifetimes with --lifetimes", async () => {
    const args = ["import", "openb", "--nodes", nodes, "--pods", pods, "--lifetimes", "--out", "lives"];
    expect((await workspace.inProcess(...args)).code).toBe(0);
    expect(workspace.read("lives/scenario.yaml")).toContain("lifetimes: true");
    expect((await workspace.inProcess("validate", "lives/scenario.yaml")).stderr).toBe("");
  });

  it("reports the line of an invalid row, and writes nothing", async () => {
    workspace.write("nodes.csv", "sn,cpu_milli,memory_mib,gpu,model\nn1,many,1,0,\n");
    const args = ["import", "openb", "--nodes", "nodes.csv", "--pods", pods, "--out", "out"];
    const { code, stderr } = await workspace.inProcess(...args);
    expect({ code, written: workspace.has("out") }).toEqual({ code: 2, written: false });
    expect(stderr).toMatch(/nodes\.csv:2: cpu_milli: .*"many"$/m);
  });
});
