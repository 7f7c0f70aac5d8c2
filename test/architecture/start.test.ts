/** Checks which modules a command loads at start-up (docs/internals/performance.md). */
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { describe, expect, it } from "vitest";

const { metafile } = await build({
  absWorkingDir: fileURLToPath(new URL("../..", import.meta.url)),
  entryPoints: ["src/app/cli/start/command-script.ts"],
  bundle: true,
  write: false,
  metafile: true,
  format: "esm",
  platform: "node",
  packages: "external",
});

/** Returns the files and packages that a module loads statically, directly or indirectly. */
function loadedWith(name: string): string[] {
  const loaded = new Set([`src/${name}.ts`]);
  for (const file of loaded) {
    for (const { path, kind } of metafile.inputs[file]?.imports ?? []) {
      if (kind !== "dynamic-import") loaded.add(path);
    }
  }
  return [...loaded];
}

describe("the start-up of a command", () => {
  it.each([
    "app/cli/start/command-script",
    "app/cli/commands/check",
    "app/cli/commands/run",
    "app/cli/commands/compare",
  ])("%s does not load the scenario reader, so that a worker can start first", (name) => {
    const loaded = loadedWith(name);
    expect(loaded).toContain("commander");
    expect(loaded.filter((path) => /^(zod|yaml|src\/(policies|cluster)\/)/.test(path))).toEqual([]);
  });

  it.each(["app/experiments/open", "app/cli/commands/validate"])("%s does not load the simulator", (name) => {
    expect(loadedWith(name)).toContain("src/scenario/compile/compile.ts");
    expect(loadedWith(name)).not.toContain("src/cluster/cluster.ts");
  });

  it.each(["app/experiments/open", "app/cli/commands/init", "app/cli/commands/plan"])(
    "%s does not load the libraries for workbooks",
    (name) => {
      expect(loadedWith(name)).toContain("src/kube/read/table-file.ts");
      expect(loadedWith(name).filter((path) => /^(hucre|fflate)/.test(path))).toEqual([]);
    },
  );

  it("detects that a module which simulates in the main thread loads the simulator", () => {
    expect(loadedWith("app/cli/first-difference")).toContain("src/cluster/cluster.ts");
  });
});
