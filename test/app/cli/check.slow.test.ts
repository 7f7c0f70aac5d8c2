import { chmodSync, cpSync, lstatSync, mkdirSync, renameSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CheckReview } from "../../../src/base/check/review.ts";
import { configText } from "../../report/check/results.ts";
import { deployment, ROOT, Workspace } from "./harness.ts";

let workspace: Workspace;
const pathOf = (file: string): string => join(workspace.folder, file);

beforeEach(() => {
  workspace = new Workspace();
  cpSync(join(ROOT, "docs/examples/webshop"), pathOf("k8s"), { recursive: true });
});
afterEach(() => workspace.remove());

async function check(...args: string[]) {
  const { code, stdout, stderr } = await workspace.inFolder(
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
  it("fails on a critical finding, and with --fix repairs all but the accepted one", async () => {
    workspace.write(
      "k8s/seatrial.yaml",
      configText("  accepted: [{ rule: drain-blocked, subject: '*', reason: No drains. }]"),
    );
    renameSync(pathOf("k8s/cart.yaml"), pathOf(".cart.yaml"));
    symlinkSync("../.cart.yaml", pathOf("k8s/cart.yaml"));
    chmodSync(pathOf(".cart.yaml"), 0o640);
    const frontend = workspace.read("k8s/frontend.yaml");
    // The results are inside the checked folder, where the second check must not read them as manifests.
    const before = await check("k8s", "--out", "k8s/out");
    expect(before).toMatchObject({
      code: 1,
      findings: [{ rule: "single-replica", file: "k8s/cart.yaml", line: 7, fix: { resolves: true } }],
      accepted: [{ rule: "drain-blocked" }],
    });
    expect(workspace.read("k8s/out/findings.json")).toBe(before.stdout);
    workspace.write("k8s/out/notes.txt", "mine");

    workspace.write("baseline.json", before.stdout);
    const after = await check("k8s", "--out", "k8s/out", "--fix", "--baseline", "baseline.json");
    expect(after).toMatchObject({
      code: 0,
      findings: [],
      baseline: { fixed: [{ subject: "service/shop/cart" }] },
    });
    expect(after.stderr).toContain("Edited k8s/cart.yaml");
    expect(workspace.read(".cart.yaml")).toContain("replicas: 2");
    expect([
      lstatSync(pathOf("k8s/cart.yaml")).isSymbolicLink(),
      statSync(pathOf(".cart.yaml")).mode & 0o777,
    ]).toEqual([true, 0o640]);
    expect(workspace.read("k8s/frontend.yaml")).toBe(frontend);
    expect(
      before.files.filter((file) => workspace.has(`k8s/out/${file}`) !== after.files.includes(file)),
    ).toEqual([]);
    expect([workspace.has("k8s/out/fixes"), workspace.has("k8s/out/notes.txt")]).toEqual([false, true]);
  });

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
    const out = args.at(-1) ?? "";
    const before = workspace.read(`${out}/findings.json`);
    // The write fails only after the check has run, as on a full disk.
    mkdirSync(pathOf(`${out}/.seatrial-partial-summary.md`));
    const { code, stderr } = await workspace.inProcess(...args, "--fail-on", "never");
    expect([code, workspace.read(`${out}/findings.json`)]).toEqual([2, before]);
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
