import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, realpathSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { withExamplesFor } from "../../../src/app/cli/help.ts";
import { invocationOf } from "../../../src/app/cli/invocation.ts";
import { commandLine, withProgram } from "../../../src/base/command-line.ts";
import { deployment, MAIN, PLACEMENT, Workspace } from "./harness.ts";

const workspace = new Workspace();
const root = realpathSync(workspace.folder);
afterAll(() => workspace.remove());

function program(path: string): string {
  const file = join(root, workspace.write(path, ""));
  chmodSync(file, 0o755);
  return file;
}

function link(path: string, target: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  symlinkSync(target, join(root, path));
}

describe("the words that start Seatrial", () => {
  const script = program("my clone/dist/cli/main.js");
  const byPath = `node '${script}'`;
  for (const path of ["system/node", "kubectl/kubectl", "shims/seatrial"]) program(path);
  for (const path of ["linked/seatrial", "plugin/kubectl-seatrial", "node_modules/.bin/seatrial"])
    link(path, script);
  link("other/seatrial", program("old/dist/cli/main.js"));
  link("dangling/seatrial", join(root, "deleted"));
  workspace.write("folder/seatrial/README.md", "");
  const found = (folders: readonly string[], env = {}, folder?: string): string => {
    const PATH = folders.map((name) => join(root, name)).join(delimiter);
    return invocationOf({ script, node: "/opt/node" }, { PATH, ...env }, folder);
  };

  it.each([
    ["linked", "seatrial"],
    ["shims", "seatrial"],
    ["node_modules/.bin", "seatrial"],
    ["plugin kubectl", "kubectl seatrial"],
    ["plugin", byPath],
    ["other linked", byPath],
    ["dangling folder", byPath],
  ])("depend on the PATH: %s", (folders, expected) => {
    expect(found([...folders.split(" "), "system"])).toBe(expected);
  });

  it("ignore the folder that npm adds for one process", () => {
    const env = { npm_config_user_agent: "npm/10" };
    expect(found(["node_modules/.bin", "system"], env)).toBe(byPath);
    expect(found(["node_modules/.bin", "linked"], env)).toBe("seatrial");
  });

  it("use a relative path inside the working directory", () => {
    expect(found(["system"], {}, join(root, "my clone"))).toBe("node dist/cli/main.js");
    expect(found(["system"], {}, join(root, "old"))).toBe(byPath);
  });

  it("name Node.js by its path if that is not on the PATH either", () => {
    expect(found([])).toBe(`/opt/node '${script}'`);
  });

  it("replace only the program", () => {
    expect(withProgram(commandLine(["run", "seatrial x"]), "$& y")).toBe("$& y run 'seatrial x'");
    expect(
      withExamplesFor("$&", "Usage: seatrial run\n  seatrial run\n  a | seatrial init\n  # seatrial merge"),
    ).toBe("Usage: seatrial run\n  $& run\n  a | $& init\n  # seatrial merge");
  });
});

it("prints commands that work without seatrial on the PATH, and keeps them out of the files", async () => {
  workspace.write("scenario.yaml", PLACEMENT);
  workspace.write("pods.yaml", deployment(2));
  const shell = (line: string): string =>
    execFileSync("/bin/sh", ["-c", line], { cwd: root, env: { PATH: "" }, encoding: "utf8" });
  const start = `'${process.execPath}' '${MAIN}'`;
  const init = /(\S+ \S+main\.js'? init .*)/.exec(shell(`${start} run pods.yaml --workers 0 2>&1 || :`));
  const next = /access to the cluster: (.*)/.exec(shell(`${init?.[1]} --out new`));
  expect(shell(`${next?.[1]} --help`)).toContain("main.js run study.yaml");
  const shard = shell(`${start} run scenario.yaml --workers 0 --shard 1/2 --out 'my shards'`);
  await workspace.inFolder("run", "scenario.yaml", "--shard", "2/2", "--out", "my shards");
  shell(`${/combine them: (.*)/.exec(shard)?.[1]} --out merged`);
  expect(JSON.parse(workspace.read("merged/manifest.json")).inputs.command).toBe(
    "seatrial run scenario.yaml --policy default",
  );
  for (const text of Object.values(workspace.texts("merged"))) expect(text).not.toContain("main.js");
});

it.skipIf(process.platform === "win32")("does not take a pipe for an empty file", () => {
  const manifest = "{ apiVersion: v1, kind: Namespace, metadata: { name: a } }";
  const script = 'echo "$2" | "$0" "$1" validate /dev/stdin';
  const output = execFileSync("sh", ["-c", script, process.execPath, MAIN, manifest], { encoding: "utf8" });
  expect(output).toContain("valid (1 object)");
});
