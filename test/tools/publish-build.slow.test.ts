import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { publish } from "../../tools/build/publish.mjs";

let folder: string;
const inDist = (...path: string[]): string => join(folder, "dist", ...path);

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seatrial-build-"));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Publishes a build whose command prints `version`, and returns the folder of its code. */
function build(version: string): string {
  const staging = mkdtempSync(join(folder, "staging-"));
  const texts = {
    "code/cli/main.js": 'await import("../workers/worker.js");',
    "code/workers/worker.js": `process.stdout.write("${version}");`,
    [`files/${version}.d.ts`]: "",
  };
  for (const [name, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(staging, name)), { recursive: true });
    writeFileSync(join(staging, name), text);
  }
  publish({ code: join(staging, "code"), files: join(staging, "files") }, inDist());
  return inDist("builds", readFileSync(inDist("current-build"), "utf8").trim());
}

const backdate = (path: string): void => utimesSync(path, 1, 1);

describe("publishing a build", () => {
  it("switches the command, and leaves a running one its own files", () => {
    const old = build("old");
    build("new");
    expect(execFileSync(inDist("cli/main.js"), { encoding: "utf8" })).toBe("new");
    expect(readFileSync(join(old, "workers/worker.js"), "utf8")).toContain("old");
  });

  it("changes nothing if the build is the same", () => {
    const state = () =>
      readdirSync(inDist(), { recursive: true, encoding: "utf8" }).map((name) => {
        const { ino, mtimeMs } = statSync(inDist(name));
        return { name, ino, mtimeMs };
      });
    build("same");
    const before = state();
    build("same");
    expect(state()).toEqual(before);
  });

  it("keeps the files of earlier builds out of the package", () => {
    const manifest = { name: "example", version: "1.0.0", files: ["dist"] };
    writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
    const [old, current] = [basename(build("old")), basename(build("new"))];
    const packed = execFileSync("npm", ["pack", "--dry-run", "--json"], { cwd: folder, encoding: "utf8" });
    for (const name of ["new.d.ts", current]) expect(packed).toContain(name);
    for (const name of ["old.d.ts", old]) expect(packed).not.toContain(name);
  });

  it("restores a file that is missing", () => {
    const worker = join(build("same"), "workers/worker.js");
    rmSync(worker);
    build("same");
    expect(existsSync(worker)).toBe(true);
  });

  it("removes old files, except the last five builds that it replaced", () => {
    const builds = [..."abcdefgh"].map(build);
    expect(builds.filter(existsSync)).toEqual(builds);
    for (const path of [...builds, inDist("a.d.ts")]) backdate(path);
    build("i");
    expect(builds.filter(existsSync)).toHaveLength(5);
    expect(builds.filter(existsSync)).toContain(builds.at(-1));
    expect(existsSync(inDist("a.d.ts"))).toBe(false);
  });
});
