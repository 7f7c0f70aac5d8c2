import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { cacheFileOf, loadScript } from "../../../src/app/cli/start/load-script.ts";
import { builtFile } from "../../../src/base/package-files.ts";
import { Workspace } from "./harness.ts";

interface Exports {
  answer(): number;
  fail(): never;
}

const workspace = new Workspace();
afterAll(() => workspace.remove());
afterEach(() => vi.restoreAllMocks());

const scriptText = (answer: number): string => `(function (module) {
  module.exports.answer = () => ${answer};
  module.exports.fail = function fail() { throw new Error("failed"); };
})`;

/** Each script gets its own path, because V8 remembers the scripts of this process by their paths and sources. */
function cachedScript(name: string): URL {
  const fileNamed = (path: string): URL =>
    pathToFileURL(join(workspace.folder, workspace.write(path, scriptText(1))));
  const [original, file] = [loadScript<Exports>(fileNamed(`built/${name}.js`)), fileNamed(`${name}.js`)];
  original.exports.answer();
  writeFileSync(cacheFileOf(file), original.createCache());
  return file;
}

function editCache(script: URL, edit: (bytes: Buffer) => Uint8Array): void {
  writeFileSync(cacheFileOf(script), edit(readFileSync(cacheFileOf(script))));
}

describe("a script's code cache", () => {
  it("is used after both files have moved, and keeps the functions and lines of a stack trace", () => {
    const { usesCache, exports } = loadScript<Exports>(cachedScript("moved"));
    expect([usesCache, exports.answer()]).toEqual([true, 1]);
    expect(() => exports.fail()).toThrow(
      expect.objectContaining({ stack: expect.stringMatching(/fail.*moved\.js:3:\d+/) }),
    );
  });

  it("is ignored after an edit that keeps the length of the script", () => {
    const file = cachedScript("edited");
    writeFileSync(file, scriptText(2));
    const { usesCache, exports } = loadScript<Exports>(file);
    expect([usesCache, exports.answer()]).toEqual([false, 2]);
  });

  it.each<[string, (script: URL) => unknown]>([
    ["missing", (script) => rmSync(cacheFileOf(script))],
    ["empty", (script) => editCache(script, () => new Uint8Array())],
    ["truncated", (script) => editCache(script, (bytes) => bytes.subarray(0, -8))],
    ["damaged", (script) => editCache(script, (bytes) => bytes.fill(0xff, 100, 140))],
    ["unreadable", (script) => [rmSync(cacheFileOf(script)), mkdirSync(cacheFileOf(script))]],
    [
      "from another Node.js",
      () => vi.spyOn(process, "versions", "get").mockReturnValue({ ...process.versions, node: "1.0.0" }),
    ],
  ])("is ignored, and not written, if it is %s", (name, spoil) => {
    const file = cachedScript(name);
    spoil(file);
    const before = workspace.list();
    const { usesCache, exports } = loadScript<Exports>(file);
    expect([usesCache, exports.answer(), workspace.list()]).toEqual([false, 1, before]);
  });

  it("is ignored under other V8 flags", () => {
    const code = `
      import { loadScript } from "${builtFile("cli/load-script.js")}";
      const { usesCache, exports } = loadScript(new URL("${cachedScript("flags")}"));
      console.log(JSON.stringify([usesCache, exports.answer()]));`;
    const { stdout } = spawnSync(process.execPath, ["--no-lazy", "--input-type=module", "-e", code]);
    expect(JSON.parse(String(stdout))).toEqual([false, 1]);
  });
});
