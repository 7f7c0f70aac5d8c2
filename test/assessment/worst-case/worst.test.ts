import { readFileSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { searchWorstCase } from "../../../src/app/experiments/worst.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** The only node runs the only pod, so each failure takes it. Failures begin from 1m24s to 3m, and the run ends at 5m. */
async function worstOf(objectives: object[], horizon = "5m") {
  const file = writeScenario(workspace, { a: [nodePool("web", 1)] }, [workloadOf("web", 1)], {
    horizon,
    objectives,
  });
  const [out, batches]: [string, number[]] = [`${file}-worst.yaml`, []];
  const result = await searchWorstCase(file, {
    tries: 3,
    maxFailures: 1,
    workers: 0,
    out,
    onBatch: (size) => batches.push(size),
  });
  return {
    result,
    batches,
    study: result.kind === "found" ? parse(readFileSync(out, "utf8")).spec : undefined,
  };
}

describe("the search for the worst case", () => {
  const fullCapacity = (atMost: string) => ({ metric: "fullCapacity", of: "deployment/default/web", atMost });

  it("needs an objective that holds without a failure", async () => {
    await expect(worstOf([])).rejects.toThrow("expected objectives");
    const { result, batches } = await worstOf([{ metric: "podsReady", atLeast: 2 }]);
    expect([result.kind, batches]).toEqual(["missedWithoutFailure", []]);
  });

  it("lists the objectives that no schedule tested", async () => {
    const evictions = { metric: "evictions", atMost: 9 };
    const { result, batches } = await worstOf([
      evictions,
      { ...evictions, under: "anyNode" },
      { ...evictions, under: "anyDrain" },
    ]);
    expect([result, batches]).toMatchObject([
      { kind: "notFound", tried: 3, untested: [{ under: ["anyDrain"] }] },
      [1],
    ]);
  });

  it("writes the mildest failure as a study with a metric of the cluster", async () => {
    const { result, study } = await worstOf([{ metric: "nodesReady", atLeast: 0.99 }]);
    const failures = [{ kind: "power", scope: { node: "a-web-0" }, for: "1m" }];
    expect(result).toMatchObject({ kind: "found", failures, detail: expect.stringContaining("nodesReady") });
    expect(study).toMatchObject({ vary: { "spec.failures": [failures] }, primary: { metric: "nodesReady" } });
    expect(Object.keys(study.vary)).toEqual(["spec.failures"]);
  });

  it("quotes an objective that is certainly missed before one that is still open", async () => {
    const { result } = await worstOf([fullCapacity("5m"), fullCapacity("1s")], "2m");
    expect(result).toMatchObject({ kind: "found", detail: expect.not.stringContaining("5m") });
  });

  it("lets a longer run decide if the first one ended within the objective", async () => {
    const { result, study } = await worstOf([fullCapacity("5m")]);
    expect(result).toMatchObject({ kind: "found", failures: [{ for: "5m" }] });
    expect(study.primary).toEqual({ metric: "podsPendingMax" });
    // The failure lasts 5m, and the cluster settles 15m later.
    const start = study.vary["spec.failures"][0][0].at;
    expect(study.vary["spec.horizon"]).toEqual([`2${start}`]);
  });
});

describe("the nodes that a runbook has yet to add", () => {
  const add = { addNodes: { like: "a-web-0", count: 40 }, duration: "1h" };
  const file = writeScenario(workspace, { a: [nodePool("web", 1)] }, [workloadOf("web", 1)], {
    horizon: "5m",
    actors: [{ name: "buy", at: "4m", do: [add] }],
    objectives: [{ metric: "podsReady", atLeast: 0.99, under: "anyNode" }],
  });

  it("are no targets of the search", async () => {
    const result = await searchWorstCase(file, { tries: 3, maxFailures: 1, workers: 0 });
    expect(result).toMatchObject({ kind: "found", failures: [{ scope: { node: "a-web-0" } }] });
  });

  it("are not counted by validate", async () => {
    expect((await workspace.inProcess("validate", file)).stdout).toMatch(/ 1 node,/);
  });
});
