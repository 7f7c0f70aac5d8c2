/** Compares the built command, which has a code cache, with the same command without one and with the separate modules. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { builtFile } from "../../src/base/package-files.ts";
import { MAIN, ROOT, Workspace } from "../app/cli/harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

function stdoutOf(...args: string[]): string {
  const options = { cwd: workspace.folder, encoding: "utf8", maxBuffer: Infinity } as const;
  const { stdout, stderr } = spawnSync(process.execPath, args, options);
  expect(stdout, stderr).not.toBe("");
  return stdout;
}

describe("the built scripts", () => {
  it("have code caches that V8 accepts under the command's flags", () => {
    const code = `
      import { loadScript } from "${builtFile("cli/load-script.js")}";
      import { tuneV8 } from "${builtFile("cli/v8-flags.js")}";
      tuneV8();
      console.log(JSON.stringify(process.argv.slice(1).map((url) => loadScript(new URL(url)).usesCache)));`;
    const scripts = ["command", "worker"].map((name) => builtFile(`scripts/${name}.js`).href);
    expect(JSON.parse(stdoutOf("--input-type=module", "-e", code, ...scripts))).toEqual([true, true]);
  });

  it("write the same results when V8 rejects the caches", () => {
    const run = [MAIN, "run", join(ROOT, "docs/examples/zone-outage.yaml"), "--replication=0", "--workers=1"];
    stdoutOf(...run, "--out", "cached");
    stdoutOf("--no-flush-bytecode", ...run, "--out", "compiled");
    for (const file of ["recovery.csv", "summary.csv"])
      expect(workspace.read(`cached/${file}`)).toBe(workspace.read(`compiled/${file}`));
  });

  it("print the patterns of the schema as the source has them, although they hold only ASCII", async () => {
    expect(stdoutOf(MAIN, "schema")).toBe((await workspace.inProcess("schema")).stdout);
  });
});
