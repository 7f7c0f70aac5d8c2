import { afterAll, beforeAll, expect, it } from "vitest";
import { Workspace } from "../../app/cli/harness.js";
import { tableWith } from "./generated-study.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

beforeAll(async () => {
  workspace.write("t.csv", tableWith("patroni"));
  await workspace.inProcess("init", "t.csv", "--sites", "city=a,b", "--sites", "far=c", "--out", ".");
  const edited = workspace
    .read("scenario.yaml")
    .replace("after: 25m", "after: 3m")
    .replace("&promote 4m", "&promote 1m")
    .replace("size: 10GB", "size: 450GB");
  workspace.write("scenario.yaml", edited);
});

const run = (file: string, ...flags: string[]) =>
  workspace.inProcess("run", file, "--no-challenge", "--out", "results", ...flags);

it("fails a study whose requests keep failing while a centre is slow", async () => {
  const { code, stdout } = await run("slow-centre.yaml");
  expect(stdout).toMatch(/^FAIL .*RTO/);
  expect(code).toBe(1);
});

it("gives the way back the time to copy the data, also beside a warning", async () => {
  // 450 GB take an hour at 1 Gbit/s.
  const copying = /The way back to normal operation takes 1h 0\dm/;
  expect((await run("way-back.yaml", "--horizon", "3h")).stdout).toMatch(copying);
  const withoutRpo = workspace.read("way-back.yaml").replace(/.*metric: rpo.*\n/, "");
  workspace.write("warned.yaml", withoutRpo);
  const { stdout } = await run("warned.yaml", "--horizon", "3h");
  expect(stdout).toMatch(/^WARN/);
  expect(stdout).toMatch(copying);
});

it.each([
  "standby.yaml",
  "cluster-per-centre.yaml",
])("promotes the database of %s in the study's times", async (file) => {
  // It takes 3m to decide, 1m to fence and 1m to promote. The users then follow global DNS.
  const { stdout } = await run(file, "--failure", "city-lost", "--horizon", "25m");
  expect(stdout).toMatch(/web recovers in [56]m( \d+s)? by runbook "recover-city"/);
});

it("completes the runbook and the way back of a store that the user has made asynchronous", async () => {
  const rule = "{ of: statefulset/default/patroni, replication: { mode: async, lag: 2s } }";
  const text = workspace
    .read("way-back.yaml")
    .replace("  horizon:", `  applications: { rules: [${rule}] }\n  horizon:`);
  workspace.write("async.yaml", text);
  const { stdout } = await run("async.yaml", "--horizon", "3h");
  expect(stdout).toMatch(/^MET .*The way back to normal operation takes 1h 0\dm/s);
});

it("blames the eviction of a callee's only pod, and not the health checks that wait for it", async () => {
  workspace.write("one/t.csv", "name,replicas,cpu,memory,calls\nweb,6,1,1Gi,pay\npay,1,1,1Gi,\n");
  await workspace.inProcess("init", "one/t.csv", "--sites", "city=a,b,c", "--out", "one");
  const { stdout } = await run("one/scenario.yaml");
  expect(stdout.replace(/\s+/g, " ")).toMatch(/The recovery waits 5m[^.]* until the lost pods are evicted/);
});
