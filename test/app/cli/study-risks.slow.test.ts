/** Tests that `--each-failure` challenges the placements of a study as it does those of a scenario. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { limitSamples } from "../../assessment/challenge/few-samples.ts";
import { HOST, rto, specOf, spread, textOf, ZONE } from "../../assessment/challenge/support.ts";
import { prose } from "../../printed-text.ts";
import { serviceOf, workloadOf } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(10, { afterHistory: 10 });

const WEB = "deployment/default/web";
const run = (...args: string[]) => workspace.inProcess("run", ...args);

/** Both pods can share a centre in the first variant, and cannot in the second. */
function writeStudy(name: string, objective: object, values = ["host.yaml", "zone.yaml"]): string {
  for (const [file, key] of [
    ["host.yaml", HOST],
    ["zone.yaml", ZONE],
  ] as const)
    workspace.write(
      file,
      JSON.stringify(
        workloadOf("web", 2, spread("web", key, "DoNotSchedule", { matchLabelKeys: ["pod-template-hash"] })),
      ),
    );
  // The study's objectives replace this one.
  const objectives = [{ metric: "nodesUsed", atMost: 9 }];
  workspace.write(
    "base.yaml",
    textOf(specOf([serviceOf("web")], { objectives }, { manifests: ["zone.yaml"] }, { a: 2, b: 1, c: 1 })),
  );
  const spec = {
    base: "base.yaml",
    vary: { key: { path: "spec.workload.manifests[0]", values } },
    primary: { metric: "nodesUsed" },
    objectives: [objective],
    replications: 1,
  };
  workspace.write(
    `${name}.yaml`,
    JSON.stringify({ apiVersion: "seatrial.dev/v1alpha1", kind: "Study", metadata: { name }, spec }),
  );
  return `${name}.yaml`;
}

describe("a study whose first variant passes by a lucky placement", () => {
  let whole = { code: 0 as number | null, stdout: "", stderr: "" };
  beforeAll(async () => {
    const file = writeStudy("lucky", rto(WEB));
    whole = await run(file, "--each-failure", "--out", "whole");
    for (const part of [1, 2]) await run(file, "--each-failure", "--shard", `${part}/2`, "--out", "parts");
  });

  it("fails that variant, with a fix and a witness", async () => {
    expect(whole.code, whole.stderr).toBe(1);
    expect(prose(whole.stdout)).toMatch(/^FAIL Choose \S*zone\.yaml: .*every objective/);
    expect(prose(whole.stdout)).toContain("Try for web");
    const witness = await run(
      whole.stdout.match(/whole\/risks\/variant-0\.\S+/)?.[0] ?? "",
      "--out",
      "witness",
    );
    expect(witness.code).toBe(1);
    expect(witness.stdout).toContain("RTO");
  });

  it("has the same files from shards", async () => {
    await workspace.inProcess("merge", "parts", "--out", "merged");
    expect(workspace.allTexts("merged")).toEqual(workspace.allTexts("whole"));
  });

  it("refuses damaged findings of a shard, and warns about a shard of an earlier version, which has none", async () => {
    const file = workspace.write("parts/placements.json", "[{");
    expect((await workspace.inProcess("merge", "parts", "--out", "damaged")).code).toBe(2);
    rmSync(join(workspace.folder, file));
    const { stdout } = await workspace.inProcess("merge", "parts", "--out", "earlier");
    expect(prose(stdout)).toMatch(/^WARN All 2 variants meet.*not challenged; add --variant 0/);
  });
});

it("puts an objective on the mean at risk, which fails a study with --fail-on-risk", async () => {
  const file = writeStudy("mean", rto(WEB, { over: "mean" }), ["host.yaml"]);
  const { code, stdout } = await run(file, "--each-failure", "--fail-on-risk", "--out", "mean");
  expect([code, stdout.slice(0, 4)]).toEqual([1, "WARN"]);
});
