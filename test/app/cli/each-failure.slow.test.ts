/** Tests `--each-failure` by simulation. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledFrom, oneZone, scenario, workload } from "./each-failure-scenarios.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

describe("the selection of --each-failure", () => {
  it("includes the worst node of every run, whose RTO and RPO the loss of each node in turn confirms", async () => {
    const [nodes, rounds] = [14, Number(process.env.SEATRIAL_CASES ?? 2)];
    const objects =
      workload("StatefulSet", "pg", 2) + workload("Deployment", "cart", 1) + workload("Deployment", "web", 4);
    const text = scenario(
      oneZone(nodes),
      `  failures: [{ kind: power, scope: { eachNode: true }, at: 1m, separateRuns: true }]
  applications: { rules: [{ of: statefulset/default/pg, profile: patroni }] }`,
      objects,
    );
    const horizon = 8 * MINUTE;
    const { compiled: pruned } = await compiledFrom(text, {
      eachFailure: true,
      replications: rounds,
      horizon,
    });
    const { compiled: reference } = await compiledFrom(text, { horizon });
    const worstOf = ({ model, policies }: ScenarioModel, round: number) => {
      const worst = new Map<string, number>();
      for (const [turn, { targets }] of model.failures.entries()) {
        if (targets[0]?.kind !== "node") continue;
        const run = simulate(model, present(policies[0], "a policy"), round * model.failures.length + turn);
        for (const { metric, of, value } of run.metrics)
          worst.set(`${metric} ${of}`, Math.max(value, worst.get(`${metric} ${of}`) ?? 0));
      }
      return ["rto deployment/default/cart", "rto statefulset/default/pg", "rpo statefulset/default/pg"].map(
        (name) => worst.get(name) ?? 0,
      );
    };
    const ofNodes = pruned.model.failures.filter(({ targets }) => targets[0]?.kind === "node");
    expect(ofNodes.length).toBeLessThanOrEqual(nodes / 2);
    expect(ofNodes.reduce((sum, { standsFor = 1 }) => sum + standsFor, 0)).toBe(nodes);
    const cart = ofNodes.find(({ name }) => name === "a node of cart lost")?.targetByRound?.get("default");
    expect(new Set(cart?.map((target) => JSON.stringify(target))).size).toBeGreaterThan(1);
    for (let round = 0; round < rounds; round++) {
      const expected = worstOf(reference, round);
      expect(expected, `round ${round}`).not.toContain(0);
      expect(worstOf(pruned, round), `round ${round}`).toEqual(expected);
    }
  });
});

describe("a command with --each-failure", () => {
  const FLAGS = ["--each-failure", "--replications", "2", "--horizon", "4m", "--no-challenge"];
  workspace.write("shop.yaml", scenario(oneZone(6), "  policies: [default, BestFit]"));
  const rowsOf = (file: string): string[] => workspace.read(file).trim().split("\n").slice(1);

  it("prints a command that replays the same run, and merges shards to the same results", async () => {
    const { stdout } = await workspace.inFolder("compare", "shop.yaml", ...FLAGS, "--out", "all", "--json");
    const command = /"command": ?"seatrial (compare [^"]*--replication \d+[^"]*)"/.exec(stdout)?.[1] ?? "";
    await workspace.inFolder(...command.split(" "), "--out", "one");
    expect(rowsOf("one/failures.csv").length).toBeGreaterThan(0);
    expect(rowsOf("all/failures.csv")).toEqual(expect.arrayContaining(rowsOf("one/failures.csv")));
    expect(JSON.parse(workspace.read("all/manifest.json")).inputs.command).toContain("--each-failure");

    for (const shard of ["1/2", "2/2"])
      await workspace.inFolder("compare", "shop.yaml", ...FLAGS, "--out", "shards", "--shard", shard);
    await workspace.inFolder("merge", "shards", "--out", "merged");
    expect(workspace.read("merged/recovery.csv")).toBe(workspace.read("all/recovery.csv"));
  });
});
