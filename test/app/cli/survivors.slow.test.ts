/** Tests that the answer of the placement test reaches every output, also from shards. */
import { afterAll, expect, it } from "vitest";
import { limitSamples } from "../../assessment/challenge/few-samples.ts";
import { rto, specOf, textOf } from "../../assessment/challenge/support.ts";
import { app } from "../../outages/company.ts";
import { prose } from "../../printed-text.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(1);

const WEB = "deployment/default/web";
const PENDING = "can stay Pending";

// The repair comes before any pod is replaced, so no run has a Pending pod.
const spec = specOf(
  [...app("web", 3, { cpu: 2 }), ...app("search", 3, { cpu: 5 }).slice(0, 1)],
  {
    replications: 2,
    horizon: "5m",
    failures: [{ kind: "power", scope: { centre: "a" }, at: "2m", for: "2m" }],
    objectives: [rto(WEB, { under: undefined })],
  },
  { load: [{ of: WEB, busy: "10%" }] },
  { a: 1, b: 1, c: 1 },
);
const file = workspace.write("shop.yaml", textOf(spec));

it("names the pods that a plan would leave Pending, keeps the label, and has the same files from shards", async () => {
  const { stdout } = await workspace.inProcess("run", file, "--out", "whole");
  expect(prose(stdout)).toMatch(/^PASS .* The survivors carry the load in every run/);
  expect(prose(stdout)).toContain(PENDING);
  expect(workspace.read("whole/report.html")).toContain(PENDING);

  for (const part of [1, 2])
    await workspace.inProcess("run", file, "--shard", `${part}/2`, "--out", `parts/shard-${part}-of-2`);
  await workspace.inProcess("merge", "parts", "--out", "merged");
  expect(workspace.allTexts("merged")).toEqual(workspace.allTexts("whole"));
});

it("says only what the runs show with --no-challenge", async () => {
  const { stdout } = await workspace.inProcess("run", file, "--no-challenge", "--out", "declined");
  expect(prose(stdout)).toContain("The survivors carry the load in every run");
  expect(prose(stdout)).not.toContain(PENDING);
});
