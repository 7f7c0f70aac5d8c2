/** Incidents that fail few or no requests. Each must have its cause on the first screen, in diagnoses.csv and in JSON. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { afterAll, describe, expect, it } from "vitest";
import { ROOT, Workspace } from "./harness.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Runs an incident. `edits` replace texts in its files. */
async function incident(name: string, edits: Readonly<Record<string, string>> = {}, ...options: string[]) {
  const folder = join(ROOT, "test/app/cli/incidents", name);
  const files = readdirSync(folder).map((file) => {
    const text = readFileSync(join(folder, file), "utf8");
    const edited = Object.entries(edits).reduce((all, [from, to]) => all.replace(from, to), text);
    return workspace.write(`${name}/${file}`, edited);
  });
  const study = files.find((file) => file.endsWith("study.yaml"));
  const command = study ? ["etcd", study] : ["run", `${name}/scenario.yaml`];
  const { code, stdout } = await workspace.inFolder(...command, "--out", `${name}/out`, ...options);
  const rows: Record<string, string>[] = parse(workspace.read(`${name}/out/diagnoses.csv`), {
    columns: true,
  });
  return { code, stdout, text: stdout.replaceAll(/\s+/g, " "), rows };
}

describe("the first screen of a Scenario", () => {
  it("leads with OOM kills, and blames the missing request", async () => {
    const { code, text, rows } = await incident("pods-without-requests");
    expect(code).toBe(0);
    expect(text).toMatch(/^WARN Containers of Deployment web were OOM-killed .*: 24 times in 6 pods/);
    expect(text).toContain(
      "requests none, so the scheduler puts too many pods on a node, and the node autoscaler",
    );
    expect(text).toContain("See app.yaml:16.");
    expect(rows[0]).toMatchObject({ state: "restarts", cause: "shortage", warns: "true", untilSeconds: "" });
  });

  it("leads with the state if requests failed only while the first pods started", async () => {
    const { text } = await incident("overlapping-jobs", { "warmUp: 1m": "warmUp: 0s" });
    expect(text).toMatch(/^WARN (?!web lost).* Jobs of CronJob sweep run at once/);
  });

  it("blames the lost node once the rollout would finish without it", async () => {
    const edits = {
      "  replicas: 3": "  replicas: 3\n  strategy: { rollingUpdate: { maxUnavailable: 1, maxSurge: 0 } }",
    };
    const { text, rows } = await incident("stuck-rollout", edits);
    expect(text).toContain("It does not happen without failure power-node-a-w-2.");
    expect(rows.find(({ state }) => state === "rollOut")).toMatchObject({
      failures: "power-node-a-w-2",
      alsoWithoutFailures: "false",
    });
  });
});

describe("a Scenario with memory that nothing requests", () => {
  const deployment = (name: string, replicas: number): string =>
    `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name} }, spec: { replicas: ${replicas}, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { containers: [{ name: c, image: "c:1", resources: { requests: { cpu: 100m, memory: 100Mi }, limits: { memory: 3Gi } } }] } } } }`;
  const scenario = (objects: readonly string[], memory: string): string =>
    workspace.write(
      "memory.yaml",
      `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: memory }
spec:
  horizon: 6m
  warmUp: 0s
  replications: 2
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  controlPlane: { managed: true }
  policies: [default, BestFit]
  workload: { objects: [${objects.join(", ")}], load: [{ of: "deployment/default/*", memory: ${memory} }] }
`,
    );

  it("does not recommend the policy that saves nodes by overcommitting them", async () => {
    const { stdout } = await workspace.inFolder("compare", scenario([deployment("web", 6)], "2Gi"));
    expect(stdout.replaceAll(/\s+/g, " ")).toMatch(
      /^Choose default.* Avoid BestFit, under which pods were killed/,
    );
  });

  it("says that the details have the other diagnoses", async () => {
    const objects = ["a", "b", "c", "d", "e"].map((name) => deployment(name, 1));
    const { stdout } = await workspace.inFolder("run", scenario(objects, "4Gi"), "--out", "memory");
    expect(stdout).toContain("--details has more reasons for the WARN.");
  });
});

describe("the first screen of an EtcdStudy", () => {
  it("says that the database is full because nothing compacts it", async () => {
    const { code, text, rows } = await incident("etcd-full");
    expect(code).toBe(0);
    expect(text).toMatch(/^WARN .*NOSPACE.*nothing compacts the database/);
    expect(rows[0]).toMatchObject({ cell: "base", of: "etcd", state: "noSpace", cause: "databaseFull" });
  });

  it("names the event that raised the quorum, and the one that the strict check refused", async () => {
    const { text } = await incident("etcd-member-added-first");
    expect(text).toMatch(
      /With strictReconfigCheck=false: etcd had no leader from 10m onwards.*after event add, member new raised the quorum to 3 of 4/,
    );
    expect(text).toContain("The request of event remove failed from 12m onwards");
    expect(text).toContain("With strictReconfigCheck=true: The request of event add failed for 2m");
  });
});
