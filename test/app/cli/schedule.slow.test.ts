/** End-to-end tests of `seatrial schedule`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseDocument } from "yaml";
import { type Json, nodeJson, podJson } from "../../snapshot/support.ts";
import { ROOT, Workspace } from "./harness.ts";

const EXAMPLE = readFileSync(join(ROOT, "docs/examples/cluster.yaml"), "utf8");

interface Report {
  readonly stranded: Readonly<Record<string, string>>;
  readonly placements: readonly {
    readonly namespace: string;
    readonly name: string;
    readonly origin: string;
    readonly outcome: string;
    readonly node?: string;
    readonly zone?: string;
    readonly from?: string;
    readonly evicted: readonly string[];
    readonly message?: string;
  }[];
  readonly evicted: Readonly<Record<string, string>>;
  readonly lost: Readonly<Record<string, string>>;
  readonly utilisation: {
    readonly after: readonly { readonly zone: string; readonly resources: Json; readonly nodes: number }[];
  };
}

describe("seatrial schedule", () => {
  let workspace: Workspace;
  beforeAll(() => {
    workspace = new Workspace();
    workspace.write("example.yaml", EXAMPLE);
  });
  afterAll(() => workspace.remove());

  const snapshot = (name: string, ...items: Json[]): string =>
    workspace.write(name, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  const report = async (...args: string[]): Promise<Report> => {
    const { code, stdout, stderr } = await workspace.inProcess(
      "schedule",
      "-o",
      "json",
      "--tie-break",
      "name",
      ...args,
    );
    if (code !== 0) throw new Error(stderr);
    return JSON.parse(stdout) as Report;
  };
  /**
   * Returns `name → node` for each pod in order. For a pod without a node, the outcome is shown instead, as
   * in `name → pending`.
   */
  const where = ({ placements }: Report): string[] =>
    placements.map(({ name, node, outcome }) => `${name} → ${node ?? outcome}`);

  it("accepts a scenario, whose pods start Pending, or already placed if a change is given", async () => {
    const scenario = join(ROOT, "scenarios/node-failure-defaults/scenario.yaml");
    const initial = await report("--snapshot", scenario);
    expect(initial.placements).toHaveLength(20);
    expect(initial.placements.every(({ outcome }) => outcome === "placed")).toBe(true);
    const drained = await report("--snapshot", scenario, "--drain", "production-web-3");
    expect(drained.placements.map(({ from, origin }) => [from, origin])).toEqual([
      ["production-web-3", "moved"],
      ["production-web-3", "moved"],
    ]);
    const { stdout } = await workspace.inProcess("schedule", "--snapshot", scenario, "-o", "yaml");
    expect(stdout.match(/image: registry/g)).toHaveLength(20);
  });

  it("schedules pods in queue order: by priority, then creation time, then file order", async () => {
    snapshot(
      "queue.json",
      nodeJson("n1", { cpu: "8" }),
      podJson("late", { cpu: "1", created: "2025-01-01T00:00:09Z" }),
      podJson("early", { cpu: "1", created: "2025-01-01T00:00:01Z" }),
      podJson("undated", { cpu: "1" }),
      podJson("important", { cpu: "1", priority: 10, created: "2025-01-01T00:00:20Z" }),
    );
    const { placements } = await report("--snapshot", "queue.json");
    expect(placements.map(({ name }) => name)).toEqual(["important", "early", "late", "undated"]);
  });

  it("expands workloads as their controllers would", async () => {
    snapshot(
      "empty.json",
      nodeJson("n1", { zone: "a" }),
      nodeJson("n2", { zone: "b" }),
      nodeJson("n3", { zone: "b", taints: [{ key: "dedicated", value: "db", effect: "NoSchedule" }] }),
      nodeJson("n4", { zone: "c", unschedulable: true, labels: { role: "edge" } }),
    );
    const template = (app: string, spec: Json = {}) => ({
      metadata: { labels: { app } },
      spec: { containers: [{ name: "main", image: "i", resources: { requests: { cpu: "100m" } } }], ...spec },
    });
    const workload = (kind: string, name: string, spec: Json, more: Json = {}) => ({
      apiVersion: kind === "Job" ? "batch/v1" : "apps/v1",
      kind,
      metadata: { name },
      spec: { selector: { matchLabels: { app: name } }, template: template(name, more), ...spec },
    });
    snapshot(
      "workloads.json",
      workload("Deployment", "web", { replicas: 2 }),
      workload("StatefulSet", "db", { replicas: 2, serviceName: "db" }),
      workload("DaemonSet", "agent", {}),
      workload("DaemonSet", "edge", {}, { nodeSelector: { role: "edge" } }),
      {
        ...workload("Job", "batch", { parallelism: 3, completions: 2, selector: undefined }),
        spec: { parallelism: 3, completions: 2, template: template("batch", { restartPolicy: "Never" }) },
      },
      podJson("single", { cpu: "100m" }),
    );
    const result = await report("--snapshot", "empty.json", "--add", "workloads.json");
    const names = result.placements.map(({ name }) => name.replace(/^web-[a-z0-9]{6}/, "web-HASH")).sort();
    // The DaemonSet `agent` gets no pod on n3, whose taint it does not tolerate. It does get one on the
    // cordoned n4, because DaemonSet pods tolerate a cordon.
    const agents = ["agent-n1", "agent-n2", "agent-n4"];
    const jobs = ["batch-1", "batch-2"];
    expect(names).toEqual([
      ...agents,
      ...jobs,
      "db-0",
      "db-1",
      "edge-n4",
      "single",
      "web-HASH-1",
      "web-HASH-2",
    ]);
    const daemons = result.placements.filter(({ name }) => /^(agent|edge)-/.test(name));
    expect(daemons.map(({ name, node }) => name.endsWith(`-${node}`))).toEqual([true, true, true, true]);
    expect(result.placements.every(({ origin, node }) => origin === "added" && node !== undefined)).toBe(
      true,
    );
  });

  it("creates only the missing pods of an existing workload", async () => {
    const deployment = (replicas: number) => ({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "web" },
      spec: {
        replicas,
        selector: { matchLabels: { app: "web" } },
        template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "c", image: "i" }] } },
      },
    });
    const owned = (name: string) =>
      podJson(name, { node: "n1", labels: { app: "web" }, owner: { kind: "ReplicaSet", name: "web-abc" } });
    const replicaSet = {
      apiVersion: "apps/v1",
      kind: "ReplicaSet",
      metadata: {
        name: "web-abc",
        labels: { "pod-template-hash": "abc" },
        ownerReferences: [{ kind: "Deployment", name: "web", controller: true }],
      },
      spec: { ...deployment(2).spec },
    };
    snapshot("web.json", nodeJson("n1"), deployment(2), replicaSet, owned("web-abc-1"), owned("web-abc-x"));
    snapshot("more.json", deployment(4));
    snapshot("less.json", deployment(1));
    expect(where(await report("--snapshot", "web.json", "--add", "more.json"))).toEqual([
      "web-abc-2 → n1",
      "web-abc-3 → n1",
    ]);
    const { code, stderr } = await workspace.inProcess(
      "schedule",
      "--snapshot",
      "web.json",
      "--add",
      "less.json",
    );
    expect(code).toBe(0);
    expect(stderr).toContain(
      "warning: Deployment default/web has 1 pod more than its replicas; none is removed",
    );
  });

  it("drains a node: DaemonSet and static pods stay, owned pods move, and bare pods are lost", async () => {
    snapshot(
      "drain.json",
      nodeJson("n1"),
      nodeJson("n2"),
      podJson("agent", { node: "n1", owner: { kind: "DaemonSet", name: "agent" } }),
      {
        ...podJson("static", { node: "n1" }),
        metadata: { name: "static", annotations: { "kubernetes.io/config.mirror": "x" } },
      },
      podJson("web", { node: "n1", cpu: "1", owner: { kind: "ReplicaSet", name: "web" } }),
      podJson("bare", { node: "n1", cpu: "1" }),
    );
    const result = await report("--snapshot", "drain.json", "--drain", "n1");
    expect(result.placements).toMatchObject([{ name: "web", origin: "moved", from: "n1", node: "n2" }]);
    expect(result.lost).toEqual({ "default/bare": "n1" });
    const { stdout } = await workspace.inProcess("schedule", "--snapshot", "drain.json", "--drain", "n1");
    expect(stdout).toContain("  default/bare (from n1)\n");
    expect(/.*\n {2}default\/bare /.exec(stdout)?.[0]).toMatchSnapshot();
    expect(stdout).toContain("1 pod: 1 placed, 0 pending, 1 permanently lost\n");
  });

  it("adds copies of a node, with their DaemonSet pods", async () => {
    const result = await report("--snapshot", "example.yaml", "--add-nodes", "2", "--like", "gpu-1");
    const { nodes } = result.utilisation.after.find(({ zone }) => zone === "production") ?? { nodes: 0 };
    expect(nodes).toBe(5);
    expect(where(result).filter((line) => line.startsWith("agent"))).toEqual([
      "agent-ggggg-1 → gpu-1-1",
      "agent-ggggg-2 → gpu-1-2",
    ]);
  });

  it("removes a lost centre's nodes and DaemonSet pods, and recreates the pods that other controllers own", async () => {
    const result = await report("--snapshot", "example.yaml", "--without-centre", "dr");
    const moved = result.placements.filter(({ origin }) => origin === "moved");
    expect(moved.map(({ name, from, zone = "none" }) => [name, from, zone])).toEqual([
      ["search-6b7f9-nnnnn", "dr-1", "none"],
      ["web-6b7f9-qqqqq", "dr-1", "production"],
    ]);
    expect(result.utilisation.after.map(({ zone }) => zone)).toEqual(["production", "remote"]);
    expect(result.lost).toEqual({});
  });

  it("leaves a pod Pending if its volume is only reachable from the lost centre", async () => {
    const pin = { key: "topology.kubernetes.io/zone", operator: "In", values: ["a"] };
    const claim = {
      name: "data",
      namespace: "default",
      annotations: { "pv.kubernetes.io/bind-completed": "yes" },
    };
    snapshot(
      "volumes.json",
      nodeJson("n1", { zone: "a" }),
      nodeJson("n2", { zone: "b" }),
      {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name: "disk" },
        spec: {
          capacity: { storage: "1Gi" },
          accessModes: ["ReadWriteOnce"],
          claimRef: { namespace: "default", name: "data" },
          csi: { driver: "d", volumeHandle: "h" },
          nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [pin] }] } },
        },
        status: { phase: "Bound" },
      },
      {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: claim,
        spec: {
          accessModes: ["ReadWriteOnce"],
          resources: { requests: { storage: "1Gi" } },
          volumeName: "disk",
        },
        status: { phase: "Bound" },
      },
      podJson("db", {
        node: "n1",
        owner: { kind: "StatefulSet", name: "db" },
        spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] },
      }),
    );
    const lost = ["--snapshot", "volumes.json", "--without-centre", "a"];
    // A StatefulSet creates no replacement while the old pod still exists on its unreachable node.
    const listed = await report(...lost);
    expect([listed.placements, listed.stranded]).toEqual([[], { "default/db": "n1" }]);
    const { placements } = await report(...lost, "--nodes-deleted");
    expect(placements).toMatchObject([
      {
        name: "db",
        outcome: "pending",
        message: expect.stringContaining("PersistentVolume's node affinity"),
      },
    ]);
  });

  it("preempts for a higher-priority pod, and recreates the victims that have a controller", async () => {
    snapshot(
      "full.json",
      nodeJson("n1", { cpu: "2" }),
      nodeJson("n2", { cpu: "1" }),
      podJson("low", { node: "n1", cpu: "1", owner: { kind: "ReplicaSet", name: "low" } }),
      podJson("bare", { node: "n1", cpu: "1" }),
      podJson("high", { cpu: "2", priority: 100 }),
    );
    const result = await report("--snapshot", "full.json");
    expect(where(result)).toEqual(["high → n1", "low → n2"]);
    // Neither victim has a start time, so the one that is later in the list is evicted first.
    expect(result.placements[0]?.evicted).toEqual(["default/bare", "default/low"]);
    expect(result.evicted).toEqual({ "default/low": "n1", "default/bare": "n1" });
    expect(result.lost).toEqual({ "default/bare": "n1" });
    const withoutPreemption = await report("--snapshot", "full.json", "--no-preemption");
    expect(where(withoutPreemption)).toEqual(["high → pending"]);
    expect(withoutPreemption.placements[0]?.message).toBe("0/2 nodes are available: 2 Insufficient cpu.");
  });

  it("retries a pod that depends on a pod scheduled after it", async () => {
    const near = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "db" } } };
    snapshot(
      "friends.json",
      nodeJson("n1"),
      podJson("web", {
        priority: 5,
        spec: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [near] } } },
      }),
      podJson("db", { labels: { app: "db" } }),
    );
    expect(where(await report("--snapshot", "friends.json"))).toEqual(["web → n1", "db → n1"]);
  });

  it("breaks ties at random by the seed, or by the rule given with --tie-break", async () => {
    const nodes = ["c", "a", "d", "b"].map((name) => nodeJson(name));
    snapshot("ties.json", ...nodes, podJson("p1", { cpu: "1" }));
    const chosen = async (...args: string[]) => {
      const { stdout } = await workspace.inProcess(
        "schedule",
        "--snapshot",
        "ties.json",
        "-o",
        "csv",
        ...args,
      );
      return stdout.split("\n")[1]?.split(",")[6];
    };
    expect(await chosen("--tie-break", "name")).toBe("a");
    expect(await chosen("--tie-break", "first")).toBe("c");
    expect(await chosen("--seed", "7")).toBe(await chosen("--seed", "7"));
    const choices = await Promise.all(["1", "2", "3", "4"].map((seed) => chosen("--seed", seed)));
    expect(new Set(choices).size).toBeGreaterThan(1);
  });

  it("prints the placed pods as manifests with their nodeName", async () => {
    workspace.write("mail.yaml", readFileSync(join(ROOT, "docs/examples/shop.yaml"), "utf8"));
    const args = ["schedule", "--snapshot", "example.yaml", "--add", "mail.yaml", "--tie-break", "name"];
    const { stdout } = await workspace.inProcess(...args, "-o", "yaml");
    const list = parseDocument(stdout).toJS() as {
      readonly items: readonly { readonly metadata: { readonly name: string }; readonly spec: Json }[];
    };
    const placed = (await report(...args.slice(1))).placements.filter(({ node }) => node !== undefined);
    expect(list.items.map(({ metadata, spec }) => [metadata.name, spec.nodeName])).toEqual(
      placed.map(({ name, node }) => [name, node]),
    );
    const mail = list.items.find(({ metadata }) => metadata.name.startsWith("mail-"));
    expect(mail?.spec).toMatchObject({
      priorityClassName: "important",
      containers: [{ name: "mail", image: "registry.example/mail:2.0" }],
    });
    // The printed manifests must be readable as part of a snapshot. `explain` then reports that this snapshot
    // lacks the pods' PriorityClass.
    workspace.write("placed.yaml", stdout);
    snapshot("nodes.json", nodeJson("prod-1"), nodeJson("prod-2"), nodeJson("dr-1"), nodeJson("remote-1"));
    const again = await workspace.inProcess("explain", "--snapshot", "nodes.json", "placed.yaml");
    expect([again.code, again.stdout]).toEqual([2, ""]);
    expect(again.stderr).toContain("priorityClassName");
  });

  it("keeps the columns of its CSV", async () => {
    const { stdout } = await workspace.inProcess("schedule", "--snapshot", "example.yaml", "-o", "csv");
    expect(stdout.split("\n")[0]).toBe(
      "namespace,name,priority,origin,from,outcome,node,zone,evicted,message",
    );
  });

  it("exits with 1 under --require-all if a pod stays Pending", async () => {
    const args = ["schedule", "--snapshot", "example.yaml", "--quiet"];
    expect((await workspace.inProcess(...args)).code).toBe(0);
    const { code, stderr } = await workspace.inProcess(...args, "--require-all");
    expect([code, stderr]).toEqual([1, ""]);
  });

  it.each([
    [
      "a zone that no node has",
      ["--without-centre", "pro"],
      /--without-centre: .*production, dr, remote.*"pro"/,
    ],
    ["an unknown node to drain", ["--drain", "prod1"], /--drain: .*"prod1".*"prod-1"/],
    [
      "a misspelt workload that only its pods name",
      ["--fit", "shop/crat-6b7f9"],
      /--fit: .*"shop\/crat-6b7f9".*"shop\/cart-6b7f9"/,
    ],
    [
      "a workload that shares only its namespace with another",
      ["--fit", "kube-system/proxy"],
      /--fit: expected .*, got "kube-system\/proxy"\n/,
    ],
    ["an unknown node to copy", ["--add-nodes", "1", "--like", "gpu"], /--like: .*"gpu"/],
    ["--add-nodes without --like", ["--add-nodes", "1"], /--add-nodes: .*--like/],
    ["a count that is not a number", ["--add-nodes", "many", "--like", "gpu-1"], /--add-nodes.*'many'/],
    ["an unknown output format", ["-o", "xml"], /table, yaml, csv, json/],
    ["an unknown tie-break rule", ["--tie-break", "last"], /random, heap, first, name/],
    ["manifests that do not exist", ["--add", "none.yaml"], /none\.yaml: /],
    ["a pod that already exists", ["--add", "small.json"], /--add: .*shop\/small/],
    [
      "an unknown PriorityClass in the manifests",
      ["--add", "classless.json"],
      /Pod default\/p: spec\.priorityClassName: .*"missing"/,
    ],
  ])("exits with 2 and reports the error: %s", async (_what, args, expected) => {
    snapshot("small.json", podJson("small", { namespace: "shop" }));
    snapshot("classless.json", podJson("p", { spec: { priorityClassName: "missing" } }));
    const { code, stdout, stderr } = await workspace.inFolder(
      "schedule",
      "--snapshot",
      "example.yaml",
      ...args,
    );
    expect(stderr).toMatch(expected);
    expect(stderr.split("\n").find((line) => expected.test(`${line}\n`))).toMatchSnapshot();
    expect([code, stdout]).toEqual([2, ""]);
  });
});
