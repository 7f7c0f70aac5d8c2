import { afterAll, beforeAll, expect, it } from "vitest";
import type { RecoveryTimeline } from "../../../src/outages/timeline-types.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { tableWith } from "./generated-study.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

beforeAll(async () => {
  workspace.write("t.csv", tableWith("patroni"));
  await workspace.inProcess("init", "t.csv", "--sites", "city=a,b", "--sites", "far=c", "--out", ".");
  const edited = workspace
    .read("scenario.yaml")
    .replace("after: 25m", "after: 3m")
    .replace("&promote 4m", "&promote 1m")
    .replace("size: 10GB", "size: 75GB")
    .replace("duration: 12m", "duration: 1m")
    .replace("atMost: 90m", "atMost: 10m");
  workspace.write("scenario.yaml", edited);
});

interface Answer {
  readonly recovery: { readonly failures: readonly { readonly timeline?: RecoveryTimeline }[] };
  readonly worstRun?: { readonly stages: readonly { readonly stage: string; readonly seconds: number }[] };
}

async function run(file: string, ...flags: string[]) {
  const { json, ...result } = await workspace.withJson([
    "run",
    file,
    "--no-challenge",
    "--out",
    "results",
    ...flags,
  ]);
  const { recovery, worstRun } = (json as { answer: Answer }).answer;
  return { ...result, timeline: recovery.failures[0]?.timeline, stages: worstRun?.stages ?? [] };
}

/** The site is repaired after 15m, and 75 GB then take 10m at 1 Gbit/s. */
async function expectWayBack(file: string, label: RegExp): Promise<void> {
  const { stdout, timeline } = await run(file, "--horizon", "32m");
  expect(stdout).toMatch(label);
  expect(timeline?.wayBack?.seconds).toBeGreaterThanOrEqual(600);
  expect(timeline?.wayBack?.seconds).toBeLessThan(840);
  expect(stdout).toMatch(/way back.* 1[0-3]m/);
}

it("fails a study whose requests keep failing while a centre is slow", async () => {
  const { code, stdout } = await run("slow-centre.yaml", "--horizon", "10m");
  expect(stdout).toMatch(/^FAIL .*RTO/);
  expect(code).toBe(1);
});

it("gives the way back the time to copy the data, also beside a warning", async () => {
  workspace.write("warned.yaml", workspace.read("way-back.yaml").replace(/.*metric: rpo.*\n/, ""));
  await expectWayBack("warned.yaml", /^WARN/);
});

it.each(["standby.yaml", "cluster-per-centre.yaml"])(
  "promotes the database of %s in the study's times",
  async (file) => {
    // It takes 3m to decide, 1m to fence and 1m to promote. The users then follow global DNS.
    const { timeline } = await run(file, "--failure", "city-lost", "--horizon", "14m");
    const stages = timeline?.stages ?? [];
    expect(timeline?.of).toBe("service/default/web");
    expect(stages.map(({ runbook }) => runbook)).toContain("recover-city");
    expect(stages.at(-1)?.toSeconds).toBeGreaterThanOrEqual(300);
    expect(stages.at(-1)?.toSeconds).toBeLessThan(420);
  },
);

it.each(["centre-lost/a", "centre-cut-off/a"])(
  "loses no write of the standby's synchronous database under %s",
  async (failure) => {
    const flags = ["--failure", failure, "--horizon", "16m", "--no-challenge", "--out", "results"];
    const { json } = await workspace.withJson(["run", "standby.yaml", ...flags]);
    const { objectives } = json as {
      objectives: { objective: { metric: string }; of: string; value: number }[];
    };
    const rpos = objectives.filter(
      ({ objective, of }) => objective.metric === "rpo" && of.endsWith("/patroni"),
    );
    expect(rpos.flatMap(({ value }) => value ?? [])).toEqual([0]);
  },
);

it("completes the runbook and the way back of a store that the user has made asynchronous", async () => {
  const rule = "{ of: statefulset/default/patroni, replication: { mode: async, lag: 2s } }";
  const text = workspace
    .read("way-back.yaml")
    .replace("  horizon:", `  applications: { rules: [${rule}] }\n  horizon:`);
  workspace.write("async.yaml", text);
  await expectWayBack("async.yaml", /^MET/);
});

it("blames the eviction of a callee's only pod, and not the health checks that wait for it", async () => {
  workspace.write("one/t.csv", "name,replicas,cpu,memory,calls\nweb,6,1,1Gi,pay\npay,1,1,1Gi,\n");
  await workspace.inProcess("init", "one/t.csv", "--sites", "city=a,b,c", "--out", "one");
  const { stdout, stages } = await run("one/scenario.yaml", "--horizon", "13m");
  expect(stages.find(({ stage }) => stage === "evicted")?.seconds).toBeCloseTo(300, -1);
  expect(stdout).toMatch(/waits\s+5m[^.]*\sevicted/);
});
