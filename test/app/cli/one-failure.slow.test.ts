/** Tests `run --failure` against the run of all failures. */
import { afterAll, describe, expect, it } from "vitest";
import type { Summary } from "../../../src/report/summary/types.ts";
import { limitSamples } from "../../assessment/challenge/few-samples.ts";
import { HOST, rto, specOf, spread, textOf, ZONE } from "../../assessment/challenge/support.ts";
import { app } from "../../outages/company.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(10, { afterHistory: 10 });

const WEB = "deployment/default/web";
const APART = app("web", 2, { pod: spread("web", ZONE, "DoNotSchedule") });
const loss = (centre: string, more = {}) => ({
  name: centre,
  kind: "power",
  scope: { centre },
  at: "3m",
  ...more,
});

function write(more: object, objects = APART, workload = {}, nodes = { a: 1, b: 1 }): string {
  return workspace.write("shop.yaml", textOf(specOf(objects, { replications: 2, ...more }, workload, nodes)));
}

async function run(...args: string[]) {
  const { json, ...result } = await workspace.withJson(["run", "shop.yaml", ...args]);
  return { ...result, ...(json as { answer: Summary; folder: string }) };
}

function figuresOf({ answer }: { answer: Summary }, name: string) {
  const { rto, failing } = answer.recovery?.failures.find(({ failure }) => failure === name) ?? {};
  return [rto?.value, failing];
}

describe("run --failure", () => {
  it("gives each kind of name the figures of the whole run, and leaves its results alone", async () => {
    const failures = ["a", "b"].map((name) => loss(name, { separateRuns: true }));
    write({ failures }, APART, {}, { a: 2, b: 7 });
    const declared = await run("--no-challenge");
    const standard = await run("--each-failure", "--no-challenge");
    const names = standard.answer.recovery?.failures.map(({ failure }) => failure) ?? [];
    const merged = names.find((name) => /\(\d\)/.test(name)) ?? "no machines were merged";
    const before = workspace.read("results/shop/recovery.csv");
    for (const [whole, name] of [
      [declared, "b"],
      [standard, "centre b lost"],
      [standard, merged],
    ] as const) {
      const alone = await run("--failure", name, "--no-challenge");
      expect(figuresOf(whole, name), name).not.toContain(undefined);
      expect(figuresOf(alone, name), name).toEqual(figuresOf(whole, name));
      expect(alone.answer.recovery?.failures).toHaveLength(1);
      expect(alone.folder).toMatch(/^results\/shop\/failure-/);
      expect(workspace.read(`${alone.folder}/manifest.json`)).toContain("--failure");
    }
    expect(workspace.read("results/shop/recovery.csv")).toBe(before);
  });

  it("is no PASS, and no WARN for what only the other failures would test", async () => {
    write(
      {
        objectives: [rto(WEB, { under: ["anyCentre", "anyNode"] }), rto(WEB, { under: ["anyLink"] })],
        requirements: { recoverFrom: ["anyNode"] },
        workload: {
          objects: app("web", 4, { pod: spread("web", ZONE, "DoNotSchedule") }),
          defaultTraffic: { rate: "10/s" },
        },
      },
      APART,
      {},
      { a: 2, b: 2 },
    );
    const { answer, code } = await run("--failure", "node a-w-0 lost");
    expect([answer.verdict.label, answer.judgement.reasons, code]).toEqual(["MET", [], 0]);
    const sentences = answer.verdict.text.split(/(?<=\.) /);
    expect(sentences.filter((sentence) => sentence.includes("node a-w-0 lost")).at(-1)).toMatchSnapshot();
    expect(answer.objectives).toHaveLength(1);
  });

  it("has the same files from shards, and repeats a run with the flag", async () => {
    write({ objectives: [rto(WEB, { atMost: "1s" })] });
    const args = ["run", "shop.yaml", "--failure", "centre a lost"];
    const { answer, folder } = await run(...args.slice(2), "--out", "whole");
    expect(answer.worstRun?.command).toContain("--failure 'centre a lost'");
    for (const part of [1, 2]) await workspace.inFolder(...args, "--shard", `${part}/2`);
    await workspace.inFolder("merge", "results/shop/failure-centre-a-lost");
    expect(workspace.allTexts("results/shop/failure-centre-a-lost")).toMatchObject(
      workspace.allTexts(folder),
    );
  });

  it("changes nothing if the scenario has no other failure", async () => {
    write({ failures: [loss("a")] });
    expect((await run("--failure", "a")).answer.verdict).toEqual((await run()).answer.verdict);
  });

  it("names the failure for a witness that keeps all of the file's", async () => {
    write(
      {
        failures: [loss("a", { at: ["3m", "9m"], for: "5m" }), loss("b", { at: "1m", for: "10s" })],
        horizon: "16m",
        objectives: [rto(WEB)],
      },
      app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") }),
      { placement: [{ of: WEB, nodes: ["a-w-0", "b-w-0"] }] },
      { a: 2, b: 2 },
    );
    const { stdout } = await run("--failure", "a");
    const [command = ""] = /run \S+risks\S+ --failure a$/m.exec(stdout) ?? [];
    expect((await workspace.inFolder(...command.split(" "))).code, stdout).toBe(1);
  });

  it("refuses an unknown name as drill does", async () => {
    write({}, APART, {}, { a: 2, b: 7 });
    const { code, stderr } = await workspace.inFolder("run", "shop.yaml", "--failure", "centre b los");
    expect(code).toBe(2);
    expect(stderr).toMatch(/did you mean "centre b lost"\?\n {2}In --each-failure: .*node.* lost \(\d\)/);
  });
});
