import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildOnDemand, isUsedInPlace } from "../../tools/build/on-demand.mjs";

describe("a build on demand", () => {
  let root: string;
  const write = (path: string, text = ""): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const builds = async (options = {}, meanwhile = () => {}): Promise<boolean> => {
    let hasBuilt = false;
    await buildOnDemand(root, options, async () => {
      meanwhile();
      await setTimeout(20);
      write("dist/cli/main.js");
      hasBuilt = true;
      return true;
    });
    return hasBuilt;
  };

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "seatrial-build-"));
    write("src/a.ts");
    for (const path of ["src", "src/a.ts"]) utimesSync(join(root, path), 1, 1);
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it("completes a light build once, and keeps a complete one unless it is forced", async () => {
    const built: boolean[] = [];
    for (const options of [{ light: true }, { light: true }, {}, {}, { light: true }, { force: true }])
      built.push(await builds(options));
    expect(built).toEqual([true, false, true, false, false, true]);
  });

  it("runs once for several scripts that start together", async () => {
    expect(await Promise.all([builds(), builds(), builds()])).toEqual([true, false, false]);
  });

  it("is repeated after an edit during the build", async () => {
    await builds({}, () => write("src/a.ts", "edited"));
    expect(await builds()).toBe(true);
  });

  it.each(["src/a.ts", "dist"])(
    "is incomplete if only a light build followed the removal of %s",
    async (path) => {
      await builds();
      rmSync(join(root, path), { recursive: true });
      expect([await builds({ light: true }), await builds()]).toEqual([true, true]);
    },
  );

  it("is repeated after a failure", async () => {
    await builds();
    expect([await buildOnDemand(root, { force: true }, () => false), await builds()]).toEqual([false, true]);
  });

  it("takes over the lock of a process that has ended", async () => {
    write("build/lock", String(spawnSync(process.execPath, ["--version"]).pid));
    expect(await builds()).toBe(true);
  });

  it("precedes every npm script that runs a comparison, whose worker threads need it", () => {
    const scripts: Record<string, string> = JSON.parse(readFileSync("package.json", "utf8")).scripts;
    const comparisons = Object.values(scripts).filter((text) => text.includes(" tools/validation/"));
    expect(comparisons).not.toEqual([]);
    for (const script of comparisons) expect(script).toMatch(/^node tools\/build\/ensure\.mjs /);
  });
});

it.each([
  [true, { npm_command: "ci" }],
  [true, { npm_command: "install" }],
  [true, { npm_command: "link" }],
  [false, { npm_command: "pack" }],
  [false, { npm_command: undefined }],
  [false, { npm_config_global: "true" }],
  [false, { npm_config_location: "global" }],
  [false, { npm_config_local_prefix: ".." }],
  [false, { _PACOTE_NO_PREPARE_: "git+file:///seatrial" }],
])("prepare builds for use in the clone: %s with %o", (expected, env) => {
  const clone = mkdtempSync(join(tmpdir(), "seatrial-clone-"));
  const isLight = () =>
    isUsedInPlace(clone, { npm_command: "install", npm_config_local_prefix: clone, ...env });
  expect(isLight()).toBe(expected);
  mkdirSync(join(clone, "build"));
  writeFileSync(join(clone, "build/finished"), "");
  expect(isLight(), "after a complete build").toBe(false);
  rmSync(clone, { recursive: true });
});
