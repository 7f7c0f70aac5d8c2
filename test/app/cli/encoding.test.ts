import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { app } from "../../check/repository/in-memory.ts";
import { GBK_TABLE } from "../../kube/hand-made-workbooks.ts";
import { Workspace } from "./harness.ts";

describe("--encoding", () => {
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  it("lets init read a table in GBK", async () => {
    writeFileSync(join(workspace.folder, "t.csv"), GBK_TABLE);
    const codes = [];
    for (const flags of [[], ["--encoding", "ansi"], ["--encoding", "GB2312"]])
      codes.push((await workspace.inFolder("init", "t.csv", ...flags)).code);
    expect(codes).toEqual([2, 2, 0]);
  });

  it.each([
    [["drill", "s.yaml"], "--measured"],
    [["plan", "s.yaml"], "--forecast or --prices"],
    [["schedule", "--snapshot", "s.json"], "--prices"],
  ])("needs a table in %j", async (args, flags) => {
    const { code, stderr } = await workspace.inFolder(...args, "--encoding", "gbk");
    expect([code, stderr]).toEqual([2, expect.stringContaining(flags)]);
  });
});

describe("a manifest with a comment in Latin-1", () => {
  it.each([
    ["alone", {}],
    [
      "beside a kustomization",
      { "web/kustomization.yaml": "resources: [app.yaml]\n", "web/app.yaml": app("web") },
    ],
  ])("stops init, %s, so that no scenario lacks it", async (_, others) => {
    const workspace = new Workspace();
    onTestFinished(() => workspace.remove());
    const files = { ...others, "k8s/cart.yaml": app("cart"), "k8s/pay.yaml": `${app("pay")}# Köln\n` };
    for (const [path, text] of Object.entries(files)) workspace.write(path, Buffer.from(text, "latin1"));
    const { code, stderr } = await workspace.inFolder("init", ".", "--out", "study");
    expect([code, stderr]).toEqual([2, expect.stringMatching(/^\S*k8s\/pay.yaml:15:.*UTF-8/)]);
    expect(workspace.has("study")).toBe(false);
  });
});
