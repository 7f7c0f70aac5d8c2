/** The cases of `seatrial check --fix` that edit nothing. */
import { afterAll, expect, it } from "vitest";
import { workloadOf } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const fix = (path: string) => workspace.inProcess("check", path, "--fix", "--workers", "0", "--out", "out");

it("reports invalid input as such, and not as an interrupt", async () => {
  const { code, stderr } = await fix("-");
  expect([code, stderr]).toEqual([2, expect.stringContaining("--fix:")]);
});

it("says after the verdict that it has edited no file", async () => {
  workspace.write("web.json", JSON.stringify(workloadOf("web", 0)));
  const { stdout } = await fix("web.json");
  expect(stdout.trimEnd().split("\n\n").at(-1)).toMatchSnapshot();
});
