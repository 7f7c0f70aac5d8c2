import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { prose, sentenceWith } from "../../printed-text.ts";
import { askScheduler, hasScheduler } from "../../real-scheduler.ts";
import { PLACEMENT, ROOT, Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const example = (name: string): string => readFileSync(join(ROOT, "docs/examples/tuning", name), "utf8");
const run = (...args: string[]) => workspace.inProcess(...args);
const TUNED = "out/tuned-scheduler.yaml";

function writeStudy(vary: string, replications = 2): string {
  const spec = `{ base: scenario.yaml, vary: ${vary}, primary: { metric: nodesUsed }, replications: ${replications} }`;
  workspace.write(
    "other.yaml",
    `apiVersion: seatrial.dev/v1alpha1\nkind: Study\nmetadata: { name: other }\nspec: ${spec}\n`,
  );
  return "other.yaml";
}

function rowsOf(file: string): Record<string, string | undefined>[] {
  const [header = [], ...rows] = workspace
    .read(file)
    .trim()
    .split("\n")
    .map((line) => line.split(","));
  return rows.map((row) => Object.fromEntries(header.map((name, index) => [name, row[index]])));
}

let shown = "";
beforeAll(async () => {
  workspace.write(
    "scenario.yaml",
    example("scenario.yaml").replace("horizon: 15m", "horizon: 4m").replace("warmUp: 5m", "warmUp: 2m"),
  );
  workspace.write("task.yaml", example("task.yaml"));
  workspace.write("scheduler.yaml", `${example("scheduler.yaml")}parallelism: 8\n`);
  workspace.write(
    "study.yaml",
    example("study.yaml").replace("[1, 0, 5]", "[0]").replace("replications: 6", "replications: 2"),
  );
  shown = prose((await run("run", "study.yaml", "--out", "out")).stdout);
});

describe("the winner of a study that tunes the scheduler", () => {
  it("is confirmed on replications that the study did not have", () => {
    expect(shown).toMatch(/^Choose MostAllocated.*, which held on 5 new seeds/);
    const replications = rowsOf("out/confirmation.csv").map(({ replication }) => replication);
    expect(replications.join("")).toBe("2345623456");
  });

  it("has the values of the new seeds in the large numbers of its report", () => {
    const [, confirmed] = /on those seeds: ([\d.]+),/.exec(shown) ?? [];
    const report = workspace.read("out/report.html");
    expect(report).toMatch(new RegExp(`Nodes in use[^]{0,80}${confirmed}[^]{0,120}on 5 new seeds`));
  });

  it("is recommended for fixed manifests, although all seeds give the same result", async () => {
    const spec = "{ containers: [{ name: c, image: c, resources: { requests: { cpu: 300m } } }] }";
    const pods = ["a", "b", "c"].map(
      (name) => `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: ${spec} }\n`,
    );
    workspace.write("pods.yaml", pods.join("---\n"));
    workspace.write("fixed.yaml", PLACEMENT);
    const study = example("study.yaml").replace("scenario.yaml", "fixed.yaml").replace("[1, 0, 5]", "[0]");
    workspace.write(
      "fixed-study.yaml",
      study.replace("nodesUsed", "nodesUsedAtEnd").replace("replications: 6", "replications: 2"),
    );
    expect(prose((await run("run", "fixed-study.yaml", "--out", "fixed")).stdout)).toMatch(
      /^Choose MostAllocated/,
    );
  });

  it("gives the same results when its file is fed back", async () => {
    await run(
      "run",
      "scenario.yaml",
      "--policy",
      join(workspace.folder, TUNED),
      "--replications",
      "7",
      "--out",
      "back",
    );
    const again = rowsOf("back/replications.csv").filter(
      ({ metric, of }) => metric === "nodesUsed" && of === "cluster",
    );
    const valuesOf = (rows: typeof again) => rows.slice(-5).map(({ value }) => value);
    expect(valuesOf(again)).toEqual(valuesOf(rowsOf("out/confirmation.csv")));
    expect(workspace.read(TUNED)).toContain("parallelism: 8");
  });

  it.skipIf(!hasScheduler)("is accepted by a real kube-scheduler", () => {
    const { isAccepted, log } = askScheduler(join(workspace.folder, TUNED));
    expect(isAccepted, log).toBe(true);
  });

  it("is confirmed by --resume after its shards are merged", async () => {
    for (const shard of ["1/2", "2/2"])
      await run("run", "study.yaml", "--shard", shard, "--out", `shards/${shard[0]}`);
    const merged = await workspace.inProcess("merge", "shards/1", "shards/2", "--out", "merged");
    expect(sentenceWith(merged.stdout, "not confirmed")).toMatchSnapshot();
    expect(workspace.has("merged/tuned-scheduler.yaml")).toBe(false);
    await run("run", "study.yaml", "--resume", "--out", "merged");
    for (const file of ["confirmation.csv", "tuned-scheduler.yaml", "summary.csv"])
      expect(workspace.read(`merged/${file}`)).toBe(workspace.read(`out/${file}`));
  });

  it("is compared with a baseline that has the same nodes", async () => {
    const pool = "spec.topology.sites[0].centres[0].nodePools[0].count";
    const study = writeStudy(`{ "${pool}": [12, 8], "spec.policies[0].plugin": [WorstFit, BestFit] }`);
    const { tuning } = JSON.parse((await run("run", study, "--json", "--out", "nodes")).stdout);
    expect(tuning.baseline.variant).toBe(tuning.winner.variant - 1);
    expect(tuning.exported).toEqual({ obstacle: { kind: "plugin", name: "BestFit" } });
  });

  it("is not credited with a change to the nodes in the same alternative", async () => {
    const fields =
      '"spec.policies[0].weights.ImageLocality": 9, "spec.topology.sites[0].centres[0].nodePools[0].count": 9';
    const { stdout } = await run(
      "run",
      writeStudy(`{ size: { today: {}, small: { ${fields} } } }`),
      "--out",
      "mixed",
    );
    expect(prose(stdout)).toMatch(/^WARN small held .* also changes spec.topology.*alone does not deliver/);
  });

  it("is not written if it only had the best mean, and an earlier file is removed", async () => {
    const study = writeStudy('{ "spec.policies[0].tieBreak": [random, first, name] }', 1);
    const { stdout } = await run("run", study, "--out", "out");
    expect(prose(stdout)).toMatch(/^One run cannot show .* No configuration was written/);
    expect(workspace.has(TUNED)).toBe(false);
  });
});

describe("the winner of a study with failures", () => {
  const pool = '[{ name: w, count: 1, allocatable: { cpu: "8", memory: 8Gi } }]';
  const containers = '[{ name: c, image: c, resources: { requests: { cpu: "1", memory: 1Gi } } }]';
  const scenario = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: zones }
spec:
  horizon: 8m
  controlPlane: { managed: true }
  topology: { sites: [{ name: town, centres: [{ name: a, nodePools: ${pool} }, { name: b, nodePools: ${pool} }] }] }
  workload:
    objects:
      - { apiVersion: v1, kind: Service, metadata: { name: api }, spec: { selector: { app: api }, ports: [{ port: 80 }] } }
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: api }
        spec:
          replicas: 2
          selector: { matchLabels: { app: api } }
          template: { metadata: { labels: { app: api } }, spec: { containers: ${containers} } }
    traffic: [{ service: default/api, from: { town: 10/s } }]
  failures:
    - { name: a-lost, kind: power, scope: { centre: a }, at: 1m, separateRuns: true }
    - { name: b-lost, kind: power, scope: { centre: b }, at: 1m, separateRuns: true }
`;

  it.each([
    [
      "a tuned scheduler",
      'vary: { "spec.policies[0].plugin": [WorstFit, BestFit] }',
      /Choose WorstFit.* BestFit has 1, but is less safe/,
    ],
    ["a policy", "policies: [WorstFit, BestFit]", /^WARN BestFit .* With BestFit/],
  ])("has its slower recovery in the verdict, if it is %s", async (_, fields, verdict) => {
    workspace.write("zones.yaml", scenario);
    const spec = `{ base: zones.yaml, ${fields}, primary: { metric: nodesUsedMax }, replications: 2 }`;
    workspace.write(
      "zones-study.yaml",
      `apiVersion: seatrial.dev/v1alpha1\nkind: Study\nmetadata: { name: zones }\nspec: ${spec}\n`,
    );
    const { stdout } = await run("run", "zones-study.yaml", "--out", "zones");
    expect(prose(stdout.split("\n\n")[0] ?? "")).toMatch(verdict);
    expect(prose(stdout)).toMatch(
      /With BestFit, (default\/)?api took [56]m.* to recover; its worst RTO with WorstFit is 1m/,
    );
  });
});

describe("a policy's configuration", () => {
  it("sets the scheduler's rate limit, as it does for the cluster", async () => {
    workspace.write("slow.yaml", `${example("scheduler.yaml")}clientConnection: { qps: 0.05, burst: 1 }\n`);
    workspace.write("full.yaml", workspace.read("scenario.yaml").replace("mode: ideal", "managed: true"));
    workspace.write("slowed.yaml", workspace.read("full.yaml").replace("scheduler.yaml", "slow.yaml"));
    const results = async (...args: string[]) => {
      await run("run", ...args, "--replications", "1", "--out", "limit");
      return rowsOf("limit/replications.csv").map(({ metric, value }) => `${metric} ${value}`);
    };
    const asPolicy = await results("full.yaml", "--policy", join(workspace.folder, "slow.yaml"));
    expect(asPolicy).toEqual(await results("slowed.yaml"));
    expect(asPolicy).not.toEqual(await results("full.yaml"));
  });

  it("fails validate, but still runs, if kube-scheduler refuses it", async () => {
    const file = workspace.write(
      "refused.yaml",
      `${example("scheduler.yaml")}profiles: [{ pluginConfig: [{ name: NodeResourcesFit, args: { scoringStrategy: {} } }] }]\n`,
    );
    expect((await workspace.inProcess("validate", file)).code).toBe(2);
    const { code, stderr } = await run(
      "run",
      "scenario.yaml",
      "--policy",
      file,
      "--replications",
      "1",
      "--out",
      "refused",
    );
    expect(code).toBe(0);
    expect(stderr).toContain("kube-scheduler refuses this");
  });
});
