import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CheckReview } from "../../../src/base/check/review.js";
import { deployment, ROOT, Workspace } from "./harness.js";

let workspace: Workspace;
const pathOf = (file: string): string => join(workspace.folder, file);

beforeEach(() => {
  workspace = new Workspace();
  cpSync(join(ROOT, "docs/examples/webshop"), pathOf("k8s"), { recursive: true });
});
afterEach(() => workspace.remove());

async function check(...args: string[]) {
  const { code, stdout, stderr } = await workspace.seatrial(
    "check",
    "--format",
    "json",
    "--workers",
    "0",
    ...args,
  );
  expect(stdout, stderr).not.toBe("");
  return { code, stdout, stderr, ...(JSON.parse(stdout) as CheckReview & { readonly files: string[] }) };
}

describe("seatrial check", () => {
  it("passes known findings from standard input, and fails when replicas are pinned to one zone", async () => {
    const baseline = await check("--no-fixes", "--fail-on", "never");
    expect(baseline).toMatchObject({
      code: 0,
      findings: [{ severity: "critical" }, { severity: "warning" }],
    });
    workspace.write("baseline.json", baseline.stdout);
    const pinned = workspace
      .read("k8s/cart.yaml")
      .replace("replicas: 1", "replicas: 2")
      .replace("      containers:", "      nodeSelector: { topology.kubernetes.io/zone: zone-a }\n$&");
    const { child, ended } = workspace.start(
      "check",
      "-",
      "--no-fixes",
      "--workers=0",
      "--baseline=baseline.json",
    );
    child.stdin.end(`${pinned}---\n${workspace.read("k8s/frontend.yaml")}`);
    const { code, stdout } = await ended;
    expect(stdout).toMatch(
      /^FAIL [\s\S]*\(new\) shop\/cart[\s\S]*pinned-placement, at standard input:[\s\S]*Already in the baseline:\nWARNING/,
    );
    expect(code).toBe(1);
  });

  it("does not pass if no Service could be checked, and replaces no result if one cannot be written", async () => {
    workspace.write("worker.yaml", deployment(2));
    const args = ["check", "worker.yaml", "--no-fixes", "--workers", "0", "--out", "out"];
    expect(await workspace.inProcess(...args)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^NOT CHECKED/),
    });
    workspace.write("old/findings.json", "earlier");
    mkdirSync(pathOf("old/summary.md"));
    const { code, stderr } = await workspace.inProcess(...args.slice(0, -1), "old");
    expect([code, workspace.list("old"), workspace.read("old/findings.json")]).toEqual([
      2,
      ["findings.json", "summary.md"],
      "earlier",
    ]);
    expect(stderr).toContain("could not be written");
  });

  it("writes and edits nothing after Ctrl-C", async () => {
    const before = workspace.texts("k8s");
    const { child, ended } = workspace.start("check", "--fix", "--workers", "1");
    while (!workspace.has("results/check") && child.exitCode === null) await setTimeout(10);
    child.kill("SIGINT");
    expect(await ended).toMatchObject({
      code: 130,
      stdout: "",
      stderr: expect.stringContaining("was stopped"),
    });
    expect([workspace.list("results/check"), workspace.texts("k8s")]).toEqual([[], before]);
  });

  it.each([
    [["k8s", "--fail-on", "high"], "critical, warning, info, never"],
    [["k8s", "--fix", "--no-fixes"], "cannot be used with"],
    [["-", "--fix"], "--fix: expected files to edit"],
    [
      ["k8s", "--config", "none.yaml", "--baseline", "none.json"],
      /none.json: expected the output.*\nnone.yaml: expected a Check file/,
    ],
  ])("rejects %j before it writes anything", async (args, message) => {
    const { code, stderr } = await workspace.inProcess("check", ...args, "--workers", "0", "--out", "out");
    expect(stderr).toMatch(message);
    expect([code, workspace.has("out")]).toEqual([2, false]);
  });
});
