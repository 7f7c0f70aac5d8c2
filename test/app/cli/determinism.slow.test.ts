/**
 * The same scenario and seed must always produce byte-identical files. A shipped scenario runs once
 * without worker threads and once with two. The scenario `node-failure-defaults` uses its two workers in a process
 * of its own, and in `npm run nightly` it also runs with one and with two in this process.
 */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { formatDuration, MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import { ISOLATION_FILES } from "../../../src/experiments/results/isolation-tables.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { loadEtcdStudy } from "../../../src/scenario/etcd-study/etcd-study.ts";
import { shippedScenarios, shippedStudies } from "../../../tools/digests/cases.mjs";
import { ROOT, Workspace } from "./harness.ts";

const IN_OWN_PROCESS = "node-failure-defaults";
const IS_NIGHTLY = process.env.SEATRIAL_SCENARIOS === "all";
/** These three write the optional files. `npm run nightly` runs all scenarios and studies. */
const SCENARIOS = IS_NIGHTLY ? shippedScenarios(ROOT) : [IN_OWN_PROCESS, "gpu-teams", "isolation-eight-ways"];
const STUDIES = IS_NIGHTLY ? shippedStudies(ROOT) : ["etcd-layouts"];

/** Few Jobs arrive in the first minutes of gpu-teams. The load of morning-peak is expensive to simulate, and has risen twice by then. */
const HORIZONS: Readonly<Record<string, string>> = { "gpu-teams": "1h", "morning-peak": "14m" };

/** Each entry is a results folder and a number of workers. */
const RUNS = [
  ["inline", "0"],
  ["two", "2"],
] as const;
const OWN_PROCESS_RUNS = [
  ...(IS_NIGHTLY ? ([...RUNS, ["one", "1"]] as const) : [RUNS[0]]),
  ["again", "2"],
] as const;

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
});

afterAll(() => workspace.remove());

describe("the shipped scenarios, with fewer replications and a shorter horizon", () => {
  it.each(SCENARIOS)("%s produces the same files with any number of workers", async (name) => {
    const file = join(ROOT, "scenarios", name, "scenario.yaml");
    const { compiled, problems } = loadScenario(file, fileSource());
    expect(problems.hasErrors).toBe(false);
    if (compiled === undefined) return;
    // The command always simulates two runs: one each for the first and the last policy, or two replications
    // if there is only one policy.
    const policies = [...new Set([compiled.policies[0]?.name ?? "", compiled.policies.at(-1)?.name ?? ""])];
    const args = [
      "compare",
      file,
      // A single replication is not challenged. `node-failure-defaults` covers that in less time.
      ...(name === "isolation-eight-ways"
        ? ["--replication", "0"]
        : ["--replications", String(3 - policies.length)]),
      "--events",
      "--horizon",
      HORIZONS[name] ?? formatDuration(shortenedHorizonUs(compiled.model)),
      ...policies.flatMap((policy) => ["--policy", policy]),
    ];
    const folders = [];
    for (const [folder, workers] of name === IN_OWN_PROCESS ? OWN_PROCESS_RUNS : RUNS) {
      const out = `${name}/${folder}`;
      const all = [...args, "--workers", workers, "--quiet", "--out", out];
      // Starting a process takes longer than most of these simulations, so only one command does.
      const ended = folder === "again" ? workspace.seatrial(...all) : workspace.inProcess(...all);
      const { code, stderr } = await ended;
      expect({ code: code === 1 ? 0 : code, stderr }).toEqual({ code: 0, stderr: "" });
      folders.push(workspace.texts(out));
    }
    const [inline, ...others] = folders;
    const files = Object.keys(inline ?? {});
    // The CSV files of the isolation audit are written only if the scenario has isolation rules or its
    // manifests have such constraints.
    const audited = ISOLATION_FILES.filter((file) => files.includes(file));
    if (compiled.model.isolation !== undefined) expect(audited).toEqual(ISOLATION_FILES);
    expect(files.includes("queues.csv")).toBe(name === "gpu-teams");
    expect(files.includes("jobs.csv")).toBe(inline?.["replications.csv"]?.includes(",jobsCompleted,"));
    expect(files.includes("recovery.csv")).toBe(inline?.["failures.csv"]?.trim().includes("\n"));
    expect(files.includes("differences.csv")).toBe(policies.length > 1);
    expect(files.includes("policies.csv")).toBe(policies.length > 1);
    const optional: readonly string[] = [
      "policies.csv",
      ...ISOLATION_FILES,
      "jobs.csv",
      "queues.csv",
      "recovery.csv",
      "differences.csv",
      "losses.csv",
      "runbooks.csv",
    ];
    expect(files.filter((file) => !optional.includes(file))).toEqual([
      ".seatrial-files",
      "causes.csv",
      "comparison.csv",
      "conditions.csv",
      "diagnoses.csv",
      "events.csv",
      "failures.csv",
      "ledgers.csv",
      "manifest.json",
      "nodes.csv",
      "outages.csv",
      "pods.csv",
      "replications.csv",
      "report.html",
      "summary.csv",
      "timeseries.csv",
    ]);
    expect(inline?.["events.csv"]?.split("\n").length).toBeGreaterThan(50);
    for (const other of others) expect(other).toEqual(inline);
  });

  it("produce different results with another seed", async () => {
    const file = join(ROOT, "scenarios/node-failure-defaults/scenario.yaml");
    const args = ["run", file, "--replications", "1", "--horizon", "3m", "--quiet", "--no-challenge"];
    await workspace.inProcess(...args, "--seed", "a", "--out", "seed-a");
    await workspace.inProcess(...args, "--seed", "b", "--out", "seed-b");
    expect(workspace.read("seed-a/pods.csv")).not.toEqual(workspace.read("seed-b/pods.csv"));
  });
});

describe("the last variant of a shipped EtcdStudy, with a shorter horizon", () => {
  it.each(STUDIES)("%s produces the same files with any number of workers", async (name) => {
    const file = join(ROOT, "scenarios", name, "scenario.yaml");
    const variant = loadEtcdStudy(file, fileSource()).study?.cells.at(-1)?.name ?? "";
    const args = ["etcd", file, "--variant", variant, "--replications", "2", "--horizon", "18s", "--quiet"];
    const folders = [];
    for (const [folder, workers] of RUNS) {
      const out = `${name}/${folder}`;
      const ended = await workspace.inProcess(...args, "--workers", workers, "--out", out);
      expect(ended).toEqual({ code: 0, stdout: "", stderr: "" });
      folders.push(workspace.texts(out));
    }
    const [inline, ...others] = folders;
    expect(Object.keys(inline ?? {})).toEqual([
      ".seatrial-files",
      "comparison.csv",
      "diagnoses.csv",
      "differences.csv",
      "elections.csv",
      "manifest.json",
      "occurrences.csv",
      "replications.csv",
      "report.html",
      "summary.csv",
    ]);
    expect(inline?.["elections.csv"]?.split("\n").length).toBeGreaterThan(3);
    for (const other of others) expect(other).toEqual(inline);
  });
});

/**
 * Returns a shorter duration for the run. It ends 75 s after the first scheduled failure or rollout, and at
 * least a minute after the warm-up, but never later than the scenario's own horizon.
 */
function shortenedHorizonUs({ horizonUs, warmUpUs, failures, rollouts }: Model): number {
  const timesUs = [
    ...failures.flatMap(({ occurrence }) => (occurrence.kind === "at" ? occurrence.timesUs : [])),
    ...rollouts.map(({ atUs }) => atUs),
  ];
  const first = timesUs.length === 0 ? warmUpUs : Math.min(...timesUs);
  return Math.min(horizonUs, Math.max(first + 75 * SECOND, warmUpUs + MINUTE));
}
