/** Checks which modules a command loads at start-up (docs/internals/performance.md). */
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { describe, expect, it } from "vitest";
import { filesWithFixes } from "../../tools/lists/fix-table.ts";
import { ROOT } from "../../tools/lists/lists.ts";

const FILES_WITH_FIXES = filesWithFixes(ROOT);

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

function fixesLoadedWith(name: string): string[] {
  return loadedWith(name).filter((path) => FILES_WITH_FIXES.includes(path));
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

  it("loads the simplifications without the compiler, the simulator or the fixes", () => {
    const loaded = loadedWith("simplifications/lists/evidence");
    expect(loaded).toContain("src/simplifications/kept-backup.ts");
    const later = /^src\/(scenario\/compile\/compile\.ts|cluster\/cluster\.ts|remedies\/|assessment\/)/;
    expect(loaded.filter((path) => later.test(path))).toEqual([]);
  });

  it.each(["app/experiments/open", "app/cli/commands/init", "app/cli/commands/plan"])(
    "%s does not load the libraries for workbooks",
    (name) => {
      expect(loadedWith(name)).toContain("src/kube/read/table-file.ts");
      expect(loadedWith(name).filter((path) => /^(hucre|fflate)/.test(path))).toEqual([]);
    },
  );

  it.each([
    "app/cli/check",
    "app/cli/experiment",
    "app/cli/commands/drill",
    "app/cli/commands/etcd",
    "app/cli/commands/explain",
    "app/cli/commands/init",
    "app/cli/commands/merge",
    "app/cli/commands/schedule",
    "app/cli/commands/validate",
    "app/cli/commands/views",
    "app/cli/commands/worst",
    "app/experiments/open",
    "app/experiments/study",
    "remedies/list/list",
  ])("%s does not load the fixes", (name) => {
    expect(metafile.inputs).toHaveProperty([`src/${name}.ts`]);
    expect(fixesLoadedWith(name)).toEqual([]);
    expect(loadedWith(name)).not.toContain("src/products/lists/edits.ts");
  });

  it("detects that the search for fixes loads them", () => {
    expect(fixesLoadedWith("app/experiments/improvements")).toContain("src/remedies/fixes/timers.ts");
  });

  it("detects that a module which simulates in the main thread loads the simulator", () => {
    expect(loadedWith("app/cli/first-difference")).toContain("src/cluster/cluster.ts");
  });
});
