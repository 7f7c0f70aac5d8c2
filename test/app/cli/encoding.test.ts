import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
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
