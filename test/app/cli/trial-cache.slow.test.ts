import { readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { deserialize } from "node:v8";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { CHECKSUM_BYTES, TrialCache } from "../../../src/app/cli/trial-cache.ts";
import { cacheFolder } from "../../../src/app/cli/user-cache.ts";
import { checkManifests } from "../../../src/app/experiments/check.ts";
import type { TrialResults } from "../../../src/check/trials/types.ts";
import { weakApplication } from "./git-repository.ts";
import { Workspace } from "./harness.ts";

let space: Workspace;
let folder: string;

beforeEach(() => {
  space = new Workspace();
  folder = join(space.folder, "cache/seatrial/trials");
  vi.stubEnv("SEATRIAL_CACHE_DIR", "");
  vi.stubEnv("XDG_CACHE_HOME", join(space.folder, "cache"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  space.remove();
});

const entries = (): string[] => readdirSync(folder).map((name) => join(folder, name));
/** An entry that is simulated again is written to a new file. */
const inodes = (): number[] => entries().map((path) => statSync(path).ino);
/**
 * Equal results can have different bytes. V8 writes a whole number as a double once any object of the same shape has
 * held a fraction, so the bytes depend on what the process has run before.
 */
const storedResults = (): unknown[] =>
  entries().map((path) => deserialize(readFileSync(path).subarray(CHECKSUM_BYTES)));

describe("the cache of trial results", () => {
  const resultsOf = (value: unknown) => [value] as TrialResults[];
  const store = (key: string, value: unknown, sizeMaxBytes?: number): void =>
    new TrialCache(folder, "build", sizeMaxBytes).set(key, resultsOf(value));
  const load = (key: string, build = "build") => new TrialCache(folder, build).get(key);

  it("preserves what JSON would lose", () => {
    const replay = { b: Number.POSITIVE_INFINITY, a: undefined, map: new Map([[1, -0]]) };
    store("job", { symptoms: [{ replay }], observations: [{ replay }] });
    const [loaded] = load("job") ?? [];
    expect(Object.entries(loaded?.symptoms[0]?.replay ?? {})).toStrictEqual(Object.entries(replay));
    expect(loaded?.symptoms[0]?.replay).toBe(loaded?.observations[0]?.replay);
  });

  it("has nothing for another build", () => {
    store("job", 1);
    expect([load("job"), load("job", "other")]).toEqual([[1], undefined]);
  });

  it("treats an entry as missing if it is cut off anywhere or has any bit flipped", () => {
    store("job", { runs: 7 });
    const [path = ""] = entries();
    const bytes = readFileSync(path);
    for (const index of bytes.keys()) {
      const flipped = bytes.map((byte, at) => (at === index ? byte ^ (1 << (index % 8)) : byte));
      for (const damaged of [bytes.subarray(0, index), flipped]) {
        writeFileSync(path, damaged);
        expect(load("job"), `byte ${index}`).toBeUndefined();
      }
    }
  });

  it("stays within its limit, however many entries one check writes", () => {
    const cache = new TrialCache(folder, "build", 20_000);
    for (const [index, length] of [...Array(60).fill(700), 9000, 30_000, 700].entries()) {
      cache.set(`${index}`, resultsOf("x".repeat(length)));
      expect(entries().reduce((sum, path) => sum + statSync(path).size, 0)).toBeLessThanOrEqual(20_000);
    }
    expect(entries().length).toBeGreaterThan(10);
  });

  it("evicts what was used least recently, including unfinished files, but no file of another program", () => {
    const value = "x".repeat(1000);
    for (const job of ["used", "unused"]) store(job, value);
    const unfinished = `${entries()[0]}.${crypto.randomUUID()}`;
    for (const path of [unfinished, join(folder, "notes")]) writeFileSync(path, value);
    for (const path of entries()) utimesSync(path, 1, 1);
    load("used");
    store("new", value, 2500);
    expect(["used", "unused", "new"].map((job) => load(job))).toEqual([[value], undefined, [value]]);
    expect(entries()).toHaveLength(3);
    expect(entries()).toContain(join(folder, "notes"));
  });

  it.each([
    [{ HOME: "/h" }, "linux", "/h/.cache/seatrial"],
    [{ HOME: "/h" }, "darwin", "/h/Library/Caches/seatrial"],
    [{ HOME: "/h", LOCALAPPDATA: "/local" }, "win32", "/local/seatrial"],
    [{ HOME: "/h", XDG_CACHE_HOME: "/x" }, "darwin", "/x/seatrial"],
    [{ HOME: "/h", XDG_CACHE_HOME: "relative" }, "linux", "/h/.cache/seatrial"],
    [{ XDG_CACHE_HOME: "/x", SEATRIAL_CACHE_DIR: "own" }, "linux", resolve("own")],
    [{ HOME: "" }, "linux", undefined],
  ] as const)("with %j on %s is in %s", (env, platform, expected) => {
    expect(cacheFolder(env, platform)).toBe(expected);
  });
});

describe("seatrial check with a cache", () => {
  const ARGS = ["check", "app.yaml", "--details", "--out", "out"];
  const withPassword = (password: string): string =>
    weakApplication("cart").replace('"image"', `"env": [{"name": "PASSWORD", "value": "${password}"}], $&`);

  function filesIn(out: string): Record<string, string> {
    const paths = readdirSync(join(space.folder, out), { recursive: true, encoding: "utf8" });
    const files = paths.filter((path) => statSync(join(space.folder, out, path)).isFile());
    return Object.fromEntries(files.map((path) => [path, space.read(join(out, path))]));
  }

  async function check(...flags: string[]) {
    return { ...(await space.inFolder(...ARGS, ...flags)), files: filesIn("out") };
  }

  it("gives the same bytes with no cache, and with a cold, a warm, a damaged and an unwritable one", async () => {
    space.write("app.yaml", weakApplication("cart"));
    const expected = await check("--no-cache");
    expect(Object.keys(expected.files).join(" ")).toMatch(/fixes\/.*trials\/|trials\/.*fixes\//);
    expect(space.has("cache")).toBe(false);
    expect(await check()).toEqual(expected);
    const written = inodes();
    expect(await check()).toEqual(expected);
    expect(inodes()).toEqual(written);

    const [first = "", second = ""] = entries();
    const intact = storedResults();
    writeFileSync(first, readFileSync(second));
    writeFileSync(second, readFileSync(second).subarray(0, 100));
    expect(await check()).toEqual(expected);
    expect(storedResults()).toStrictEqual(intact);

    vi.stubEnv("XDG_CACHE_HOME", join(space.folder, "app.yaml"));
    expect(await check("--no-fixes")).toEqual(await check("--no-fixes", "--no-cache"));
  });

  it("simulates only the workload that has changed", async () => {
    const paths = [join(space.folder, "app.yaml")];
    const simulatedJobs = async (text: string): Promise<number> => {
      space.write("app.yaml", `${weakApplication("shop")}---\n${text}`);
      let jobs = 0;
      const known = new TrialCache(folder, "build");
      const options = { known, workers: 0, fixes: false, out: join(space.folder, "out") };
      await checkManifests(paths, { ...options, onProgress: (_, __, total) => (jobs = total) });
      return jobs;
    };
    expect(await simulatedJobs(weakApplication("cart"))).toBeGreaterThan(0);
    expect(await simulatedJobs(weakApplication("cart"))).toBe(0);
    expect(await simulatedJobs(weakApplication("cart").replace('"selector"', '"replicas": 2, $&'))).toBe(1);
  });

  it("has the same names for any password, so that none can be guessed from them", async () => {
    expect(withPassword("first")).toContain("first");
    space.write("app.yaml", withPassword("first"));
    await check("--no-fixes");
    const [names, written] = [entries(), inodes()];
    space.write("app.yaml", withPassword("second"));
    await check("--no-fixes");
    expect([entries(), inodes()]).toEqual([names, written]);
  });

  it("is not used by a library call", async () => {
    const paths = [join(space.folder, space.write("app.yaml", weakApplication("cart")))];
    await checkManifests(paths, { workers: 0, fixes: false, out: join(space.folder, "out") });
    expect(space.has("cache")).toBe(false);
  });

  it("keeps the work of a killed check, and serves checks that run at the same time", async () => {
    space.write("app.yaml", weakApplication("cart"));
    const { child, ended } = space.start(...ARGS);
    const hasEntry = () => expect(entries().filter((path) => /[0-9a-f]{64}$/.test(path))).not.toEqual([]);
    await vi.waitFor(hasEntry, { timeout: 120_000, interval: 5 });
    child.kill("SIGKILL");
    await ended;
    const { files, ...printed } = await check("--no-fixes", "--no-cache");
    space.write("other/app.yaml", space.read("app.yaml"));
    const [inOtherProcess, withWorker] = await Promise.all([
      space.runPrinted(`seatrial ${ARGS.join(" ")} --no-fixes --workers 0`, "other"),
      check("--no-fixes", "--workers=1"),
    ]);
    expect([inOtherProcess, filesIn("other/out")]).toEqual([printed, files]);
    expect(withWorker).toEqual({ ...printed, files });
  });
});
