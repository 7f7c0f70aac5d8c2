/** Tests commands whose current folder is deleted. */
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { deployment, Workspace } from "./harness.ts";

// Node.js remembers the path of the current folder until the next call of chdir.
it.each([
  ["before its path is known", "process.chdir(folder)", "expected a current folder"],
  ["later", "", "--out: expected a writable folder"],
])(
  "ends with an error if the current folder is deleted %s",
  async (_, forget, message) => {
    const [current, input] = [new Workspace(), new Workspace()];
    const hook = `import { rmdirSync } from "node:fs"; const folder = process.cwd(); ${forget}; rmdirSync(folder);`;
    vi.stubEnv("NODE_OPTIONS", `--import=data:text/javascript,${encodeURIComponent(hook)}`);
    const file = join(input.folder, input.write("web.yaml", deployment(1)));
    const { child, ended } = current.start("check", file, "--no-fixes", "--workers=0");
    vi.unstubAllEnvs();
    onTestFinished(() => {
      child.kill("SIGKILL");
      input.remove();
    });
    const { code, stderr } = await ended;
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  },
  60_000,
);
