/** Runs the commands on scenarios with several clusters. A node holds four pods. */
import { afterAll, describe, expect, it } from "vitest";
import { writeYaml } from "../../../src/kube/read/yaml.ts";
import { simulateOneSeed } from "../../capacity/one-seed.ts";
import {
  CITY,
  MAIN,
  REMOTE,
  STANDBY,
  serviceOf,
  twoClusters,
  WORKLOAD,
} from "../../cluster/cluster-set/support.ts";
import { nodePool, workloadOf } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

let files = 0;
const fileOf = (spec: object): string =>
  workspace.write(`scenario-${++files}.yaml`, writeYaml(twoClusters(spec)));
const manifestsOf = (replicas: number) => [workloadOf("web", replicas), serviceOf("web")];
const WARM = {
  clusters: [MAIN, { ...STANDBY, replicas: "25%" }],
  controlPlane: { managed: true },
  workload: { ...WORKLOAD, objects: manifestsOf(8) },
  failures: [{ kind: "power", scope: { cluster: "main" }, at: "2m" }],
  actors: [
    {
      name: "disaster",
      when: { unreachable: { location: "main", for: "1m" } },
      after: "10s",
      do: [{ scaleUp: "dr" }],
    },
  ],
};
const warm = fileOf(WARM);

async function json(...args: string[]) {
  const { stdout, stderr } = await workspace.inFolder(...args, "--json");
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout);
}

describe("run", () => {
  it("writes the same files in a worker thread", async () => {
    for (const workers of ["0", "1"])
      await workspace.inFolder(
        "run",
        warm,
        "--replications",
        "2",
        "--no-challenge",
        "--workers",
        workers,
        "--out",
        `workers-${workers}`,
      );
    expect(workspace.list("workers-0")).toContain("summary.csv");
    expect(workspace.texts("workers-1")).toEqual(workspace.texts("workers-0"));
  });

  it("varies a cluster's fields in a study, also in shards", async () => {
    const spec = {
      base: warm,
      vary: { "spec.clusters[1].replicas": ["25%", "50%"] },
      primary: { metric: "availability" },
      replications: 1,
    };
    const study = { apiVersion: "seatrial.dev/v1alpha1", kind: "Study", metadata: { name: "sizes" }, spec };
    workspace.write("study.yaml", JSON.stringify(study));
    await workspace.inFolder("run", "study.yaml", "--out", "whole");
    for (const shard of ["1", "2"])
      await workspace.inFolder("run", "study.yaml", "--shard", `${shard}/2`, "--out", `shard-${shard}`);
    await workspace.inFolder("merge", "shard-1", "shard-2", "--out", "merged");
    expect(workspace.read("whole/summary.csv")).toContain("50%");
    expect(workspace.read("merged/summary.csv")).toBe(workspace.read("whole/summary.csv"));
  });

  it("proposes etcd members only in the centres of the cluster that loses its quorum", async () => {
    const city = { ...CITY, centres: [...CITY.centres, { name: "c", nodePools: [nodePool("app", 2)] }] };
    const file = fileOf({
      topology: { sites: [city, REMOTE] },
      clusters: [STANDBY, { ...MAIN, controlPlane: { etcd: { members: { a: 3 } } } }],
      failures: [{ kind: "power", scope: { centre: "a" }, at: "2m" }],
    });
    await workspace.inFolder("run", file, "--try-fixes", "--out", "fixes");
    const proposals = workspace.read("fixes/improvements.csv");
    expect(proposals).toContain("etcd members 3+0+0 -> 1+1+1 in cluster main");
    expect(proposals).toContain("spec.clusters[1].controlPlane.etcd.members");
  });
});

describe("plan", () => {
  const countsOf = async (file: string, ...flags: string[]) =>
    (await json("plan", file, ...flags)).plan.search.counts;

  it("drains a node of the cluster that takes over", async () => {
    expect(await countsOf(warm, "--drained", "1", "--no-challenge", "--out", "drained")).toMatchObject({
      "far/app": 3,
    });
    expect(workspace.read("drained/planned.yaml")).toContain("drain-far-app-0");
    expect((await workspace.inFolder("run", "drained/planned.yaml", "--no-challenge")).code).toBe(0);
  });

  it("survives a lost etcd quorum if the users move to another cluster", async () => {
    // Patroni demotes its primary without the API, so the health check of the web pods that call it fails.
    const file = fileOf({
      network: {
        entryPoints: [{ name: "gslb", kind: "dns", prefer: ["main"], check: { service: "default/web" } }],
      },
      workload: {
        ...WORKLOAD,
        objects: [...manifestsOf(2), workloadOf("db", 2, {}, "StatefulSet"), serviceOf("db")],
        calls: [{ from: "deployment/default/web", to: "default/db" }],
      },
      applications: { rules: [{ of: "statefulset/default/db", profile: "patroni" }] },
      data: [{ of: "statefulset/default/db", acrossClusters: { mode: "independent" } }],
    });
    const { plan, assumptions } = await json(
      "plan",
      file,
      "--survive",
      "anyCentre",
      "--no-challenge",
      "--out",
      "quorum",
    );
    expect(plan.search.counts).toEqual({ "a/app": 1, "b/app": 1, "far/app": 1 });
    expect(assumptions.join()).toMatch(/centre a lost, cluster main /);
    expect((await workspace.inFolder("run", "quorum/planned.yaml", "--no-challenge")).code).toBe(0);
  });

  it("keeps a cluster's own manifests in planned.yaml, and no credentials of its inline objects", async () => {
    workspace.write("own/web.json", JSON.stringify(workloadOf("web", 9)));
    const containers = [{ name: "agent", image: "agent", env: [{ name: "PASSWORD", value: "hunter2" }] }];
    const workload = { manifests: ["own/web.json"], objects: [workloadOf("agent", 1, { containers })] };
    const file = fileOf({ clusters: [MAIN, { ...STANDBY, workload }] });
    expect(await countsOf(file, "--no-simulate", "--out", "own-plan")).toMatchObject({ "far/app": 3 });
    expect(workspace.read("own-plan/planned.yaml")).not.toContain("hunter2");
    expect((await workspace.inFolder("validate", "own-plan/planned.yaml")).stdout).toContain("2 clusters");
  });

  it("refuses the flags that change replicas, and anyCluster for a single cluster", async () => {
    const growth = await workspace.inFolder("plan", warm, "--growth", "5%");
    expect(growth).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^--growth: /),
    });
    const single = await workspace.inFolder(
      "plan",
      fileOf({ clusters: undefined }),
      "--survive",
      "anyCluster",
    );
    expect(single).toMatchObject({ code: 2, stderr: expect.stringContaining("expected several clusters") });
  });
});

describe("the commands that answer for one cluster", () => {
  const file = fileOf({
    ...WARM,
    network: { addresses: { pods: "10.244.0.0/16", services: "10.96.0.0/12" } },
    isolation: [{ name: "spread", of: "deployment/default/web", over: "node", level: "preferred" }],
  });

  it.each([["explain", "--snapshot"], ["schedule", "--snapshot"], ["addresses"], ["isolation", "export"]])(
    "%s asks for --cluster, and checks its name",
    async (...command) => {
      const run = (...flags: string[]) => workspace.inFolder(...command, file, ...flags);
      expect(await run()).toMatchObject({
        code: 2,
        stderr: expect.stringContaining("--cluster: expected one of main, dr"),
      });
      expect(await run("--cluster", "rd")).toMatchObject({
        code: 2,
        stderr: expect.stringContaining('"rd"'),
      });
      expect((await run("--cluster", "dr")).code).toBe(0);
    },
  );

  it("explain sees the standby after the runbook that the loss of the other cluster has triggered", async () => {
    const small = fileOf({ ...WARM, workload: { ...WORKLOAD, objects: manifestsOf(13) } });
    const at = async (time: string) =>
      (await workspace.inFolder("explain", "--snapshot", small, "--cluster", "dr", "--at", time)).stdout;
    expect(await at("90s")).not.toContain("Insufficient cpu");
    expect(await at("5m")).toContain("3 Insufficient cpu");
  });
});

describe("the commands that inspect a run", () => {
  it("views follows a node in its own cluster", async () => {
    const file = fileOf({ failures: [{ kind: "power", scope: { node: "far-app-1" }, at: "2m" }] });
    const { rows } = await json("views", file, "far-app-1");
    expect(rows[0]).toMatchObject({ kubelet: "well", centres: [{ centre: "far" }] });
    expect(rows[0].centres[0].answering).toBeGreaterThan(0);
    expect(rows.at(-1)).toMatchObject({ kubelet: "off", nodeController: { ready: "Unknown" } });
  });

  it("compare --first-difference scores only the nodes of the pod's cluster", async () => {
    const file = fileOf({ clusters: [{ ...MAIN, replicas: 0 }, STANDBY] });
    const { sides } = await json(
      "compare",
      file,
      "--policy",
      "default",
      "--policy",
      "BestFit",
      "--first-difference",
    );
    expect(sides[0].nodes.map(({ node }: { node: string }) => node).sort()).toEqual([
      "far-app-0",
      "far-app-1",
      "far-app-2",
    ]);
  });

  it("worst tries the loss of a cluster", async () => {
    const objectives = [{ metric: "availability", atLeast: 0.9999, under: "anyCluster" }];
    const { stdout } = await workspace.inFolder(
      "worst",
      fileOf({ objectives, controlPlane: { managed: true } }),
      "--max-failures",
      "1",
    );
    expect(stdout).toMatch(/cluster\W+main/);
  });
});
