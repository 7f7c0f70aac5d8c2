/**
 * Law 14, on the command that users run: `--try-fixes` and `git apply`. Whether an operation finishes is read from ordinary runs
 * of the files before and after, which share no code with the test that the search makes.
 */
import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { parse as parseCsv } from "csv-parse/sync";
import { afterAll } from "vitest";
import { parse, stringify } from "yaml";
import { Workspace } from "../app/cli/harness.js";
import { limitSamples } from "../assessment/challenge/few-samples.js";
import { type OperatedWorkload, operatedClusterOf } from "../remedies/operated-clusters.js";
import { testLaw } from "./law.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

// The seeds below get the same patches with a few sampled placements as with all. The nightly's new seeds take all.
if (process.env.SEATRIAL_SEED === undefined) limitSamples(10, { afterHistory: 5 });

type Row = Readonly<Record<string, string>>;

const BEGIN_SECONDS = 180;

/** Runs the scenario with these fields instead of its failures. Returns the pods that exist at the end. */
async function podsAtEnd(fields: object, workload: object = {}): Promise<Row[]> {
  const { spec, ...head } = parse(workspace.read("scenario.yaml"));
  const changed = { failures: [], objectives: [], ...fields, workload: { ...spec.workload, ...workload } };
  workspace.write("operation.yaml", stringify({ ...head, spec: { ...spec, ...changed } }));
  const flags = ["--no-challenge", "--workers", "0", "--out", "operation"];
  const { code, stderr } = await workspace.inFolder("run", "operation.yaml", ...flags);
  if (code > 1) throw new Error(stderr);
  const rows: Row[] = parseCsv(workspace.read("operation/pods.csv"), { columns: true });
  return rows.filter(({ endedSeconds }) => endedSeconds === "");
}

/** Returns the names of the operations that finish with the present files. */
async function finishingOperations(workloads: readonly OperatedWorkload[]): Promise<Set<string>> {
  const at = `${BEGIN_SECONDS}s`;
  const finishing = new Set(workloads.map(({ name }) => `drain of ${name}`));
  const podsOf = (name: string, pods: readonly Row[]): Row[] =>
    pods.filter(({ workload }) => workload === `deployment/default/${name}`);
  for (const node of new Set((await podsAtEnd({})).flatMap((pod) => pod.node || []))) {
    const pods = await podsAtEnd({ failures: [{ name: "drain", kind: "drain", scope: { node }, at }] });
    for (const { name } of workloads)
      if (podsOf(name, pods).some((pod) => pod.node === node)) finishing.delete(`drain of ${name}`);
  }
  for (const { name, maximum } of workloads) {
    const after = async (change: unknown): Promise<Row[]> =>
      podsOf(name, await podsAtEnd({}, { rollouts: [{ at, deployment: `default/${name}`, change }] }));
    const isNew = ({ createdSeconds, node }: Row): boolean =>
      Number(createdSeconds) >= BEGIN_SECONDS && node !== "";
    if ((await after("template")).every(isNew)) finishing.add(`rollout of ${name}`);
    if (maximum && (await after({ replicas: maximum })).filter(({ node }) => node !== "").length === maximum)
      finishing.add(`scaling of ${name}`);
  }
  return finishing;
}

testLaw("whatever could scale to its maximum, be drained or roll out before a patch, still can", {
  // Without the test of ordinary operation, the first two block a drain. The third has a tainted zone and an autoscaler.
  seeds: [17, 7, 15],
  decidedFractionMin: 0.5,
  async check(seed) {
    const { scenario, manifests, workloads } = operatedClusterOf(seed);
    workspace.write("scenario.yaml", stringify(scenario));
    workspace.write("app.yaml", manifests.map((manifest) => stringify(manifest)).join("---\n"));
    rmSync(join(workspace.folder, "out"), { recursive: true, force: true });
    const { code, stderr } = await workspace.inFolder(
      "run",
      "scenario.yaml",
      "--try-fixes",
      "--workers",
      "0",
      "--out",
      "out",
    );
    if (code > 1) throw new Error(stderr);
    if (!workspace.has("out/fixes.patch")) return { isDecided: false, violations: [] };
    const before = await finishingOperations(workloads);
    execFileSync("git", ["apply", "--unidiff-zero", "out/fixes.patch"], { cwd: workspace.folder });
    const after = await finishingOperations(workloads);
    return {
      isDecided: before.size > 0,
      violations: [...before].filter((operation) => !after.has(operation)),
    };
  },
});
