/** What a command has to load before its work begins (docs/internals/performance.md, "Compiling"). */
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { describe, expect, it } from "vitest";

const { metafile } = await build({
  absWorkingDir: fileURLToPath(new URL("../..", import.meta.url)),
  entryPoints: ["src/app/cli/main.ts"],
  bundle: true,
  write: false,
  metafile: true,
  format: "esm",
  platform: "node",
  packages: "external",
});

/** Files and packages that come with a file of the command line, without those that it asks for later. */
function loadedWith(name: string): string[] {
  const loaded = new Set([`src/${name}.ts`]);
  for (const file of loaded) {
    for (const { path, kind } of metafile.inputs[file]?.imports ?? []) {
      if (kind !== "dynamic-import") loaded.add(path);
    }
  }
  return [...loaded];
}

describe("a command's start", () => {
  it.each([
    "app/cli/main",
    "app/cli/commands/run",
    "app/cli/commands/compare",
  ])("%s comes without what reads a scenario: a worker starts first", (name) => {
    const loaded = loadedWith(name);
    expect(loaded).toContain("commander");
    expect(loaded.filter((path) => /^(zod|yaml|src\/(policies|cluster)\/)/.test(path))).toEqual([]);
  });

  it.each([
    "analysis/experiments/open",
    "app/cli/commands/validate",
  ])("%s leaves the simulation to whoever runs it", (name) => {
    expect(loadedWith(name)).toContain("src/scenario/compile/compile.ts");
    expect(loadedWith(name)).not.toContain("src/cluster/cluster.ts");
  });

  it("would notice: who simulates in this thread loads it", () => {
    expect(loadedWith("app/cli/first-difference")).toContain("src/cluster/cluster.ts");
  });
});
