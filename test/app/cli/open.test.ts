import { chmodSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { deployment, PLACEMENT, Workspace } from "./harness.ts";

describe.skipIf(process.platform === "win32")("--open", () => {
  let workspace: Workspace;

  beforeEach(() => {
    workspace = new Workspace();
    workspace.write("scenario.yaml", PLACEMENT);
    workspace.write("pods.yaml", deployment(2));
    vi.stubEnv("PATH", join(workspace.folder, "bin"));
  });

  afterEach(() => {
    vi.unstubAllEnvs();
    workspace.remove();
  });

  /** Installs a mock opener that records its arguments, one on each line. */
  function mockOpener(exitCode: number): void {
    const script = `#!/bin/sh\nprintf '%s\\n' "$@" > '${workspace.folder}/opened'\nexit ${exitCode}\n`;
    for (const name of ["xdg-open", "open"])
      chmodSync(join(workspace.folder, workspace.write(`bin/${name}`, script)), 0o755);
  }

  const run = (out: string, ...flags: string[]) =>
    workspace.inProcess("run", "scenario.yaml", "--workers", "0", "--quiet", "--out", out, ...flags);

  it("passes the report's path to the opener as one argument, unchanged", async () => {
    mockOpener(0);
    const out = "R&D's $HOME; results";
    expect(await run(out, "--open")).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(realpathSync(workspace.read("opened").slice(0, -1))).toBe(
      realpathSync(join(workspace.folder, out, "report.html")),
    );
  });

  it("opens nothing without the flag", async () => {
    mockOpener(0);
    await run("out");
    expect(workspace.has("opened")).toBe(false);
  });

  it("prints the address and keeps the exit code if there is no opener or no browser", async () => {
    const missing = await run("out", "--open");
    expect(missing.code).toBe(0);
    expect(missing.stderr).toMatch(/open\b.*PATH.*\nfile:\/\/.*\/out\/report\.html\n$/);
    mockOpener(3);
    const failed = await run("out", "--open");
    expect(failed.code).toBe(0);
    expect(failed.stderr).toMatch(/open\b.*code 3/);
    // The opener is xdg-open on Linux, and open on macOS.
    const firstLines = [missing, failed].map(({ stderr }) => stderr.split("\n")[0]?.replace("xdg-", ""));
    expect(firstLines).toMatchSnapshot();
  });

  it("is rejected for a shard, and opens the report of the merged shards", async () => {
    mockOpener(0);
    expect((await run("out", "--shard", "1/2", "--open")).code).toBe(2);
    await run("a", "--shard", "1/2");
    await run("b", "--shard", "2/2");
    expect((await workspace.inProcess("merge", "a", "b", "--out", "all", "--open")).code).toBe(0);
    expect(workspace.read("opened")).toMatch(/\/all\/report\.html\n$/);
  });
});
