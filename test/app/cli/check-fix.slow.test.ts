/** `seatrial check --fix`, `--unsafe-fixes` and `--diff`, as a user types them. */
import { chownSync, linkSync, mkdirSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { applyPatch } from "diff";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CheckReview } from "../../../src/base/check/review.ts";
import { application } from "../../check/fixes/applications.ts";
import { Workspace } from "./harness.ts";

const SERVER = application("web");
const SINGLETON = application("invoicer", { spec: { strategy: { type: "Recreate" } } });

let workspace: Workspace;
const pathOf = (file: string): string => join(workspace.folder, file);
const check = (...args: string[]) =>
  workspace.inFolder("check", "k8s", "--workers", "0", "--out", "out", ...args);

const paragraphWith = (term: string, text: string) =>
  text.split("\n\n").find((paragraph) => paragraph.includes(term));

beforeEach(() => {
  workspace = new Workspace();
  workspace.write("k8s/web.yaml", SERVER);
});
afterEach(() => workspace.remove());

describe("seatrial check --fix", () => {
  it("applies the safe fix, asks about the unsafe one, and applies that only with --unsafe-fixes", async () => {
    workspace.write("k8s/invoicer.yaml", SINGLETON);
    const first = await check("--fix");
    expect([first.code, workspace.read("k8s/invoicer.yaml")]).toEqual([1, SINGLETON]);
    expect(workspace.read("k8s/web.yaml")).toContain("replicas: 2");
    expect(first.stdout).toMatch(/\(unsafe\)\n {2}Confirm .*default\/invoicer/);
    expect(paragraphWith("--unsafe-fixes", first.stdout)).toMatchSnapshot("without --unsafe-fixes");
    const { findings } = JSON.parse(workspace.read("out/findings.json")) as CheckReview;
    expect(findings[0]?.fix).toMatchObject({
      applicability: "unsafe",
      resolves: true,
      patch: expect.stringContaining("replicas: 2"),
    });
    expect([workspace.list("out/fixes/patches"), workspace.has("out/fixes/original.yaml")]).toEqual([
      ["kustomization.yaml"],
      false,
    ]);
    expect(workspace.list("out/fixes/unsafe-patches")).toContain("invoicer-deployment.yaml");

    const second = await check("--fix", "--unsafe-fixes");
    expect(second.code).toBe(0);
    expect(paragraphWith("?", second.stdout)).toMatchSnapshot("with --unsafe-fixes");
    expect(workspace.read("k8s/invoicer.yaml")).toMatch(/replicas: 2[\s\S]*RollingUpdate/);
  });

  it("does not take its own probe as evidence for a second replica in a later run", async () => {
    workspace.write("k8s/web.yaml", application("web", { container: { readinessProbe: undefined } }));
    await check("--fix");
    const once = workspace.read("k8s/web.yaml");
    expect(once).toMatch(/replicas: 1[\s\S]*readinessProbe/);
    await check("--fix");
    expect(workspace.read("k8s/web.yaml")).toBe(once);
  });

  it("edits a file with several names once, and keeps its owner and links", async () => {
    const text = SERVER.replaceAll("\n", "\r\n");
    workspace.write("k8s/web.yaml", text);
    linkSync(pathOf("k8s/web.yaml"), pathOf("k8s/hard.yaml"));
    symlinkSync("web.yaml", pathOf("k8s/latest.yaml"));
    if (process.getuid?.() === 0) chownSync(pathOf("k8s/web.yaml"), 1000, 1000);
    const { ino, uid, gid } = statSync(pathOf("k8s/web.yaml"));

    const preview = await check("--diff");
    expect([preview.code, workspace.has("out"), workspace.read("k8s/web.yaml")]).toEqual([1, false, text]);
    expect(preview.stdout).toMatch(
      /^--- k8s\/hard.yaml\n\+\+\+ k8s\/hard.yaml\n@@ -7,1 \+7,1 @@\n- {2}replicas: 1\r\n/,
    );
    expect(preview.stdout).not.toContain("image");

    expect((await check("--fix")).code).toBe(0);
    expect(statSync(pathOf("k8s/web.yaml"))).toMatchObject({ ino, uid, gid, nlink: 2 });
    expect(workspace.read("k8s/latest.yaml")).toBe(applyPatch(text, preview.stdout));
  });

  it("has changed nothing if the results cannot be written", async () => {
    // The write fails only after the check has run, as on a full disk.
    mkdirSync(pathOf("out/.seatrial-partial-summary.md"), { recursive: true });
    const { code, stdout, stderr } = await check("--fix");
    expect([code, workspace.read("k8s/web.yaml")]).toEqual([2, SERVER]);
    expect(/^--fix: .*/m.exec(stderr)?.[0]).toMatchSnapshot();
    expect(stdout).toMatch(/^FAIL/);
  });
});
