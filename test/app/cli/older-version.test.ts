/** The folder `stored-by-0.1.0` holds a killed study and two shards, exactly as release 0.1.0 wrote them. */
import { cpSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { VERSION } from "../../../src/base/version.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
const run = (...args: string[]) => workspace.inProcess("run", "study.yaml", "--workers", "0", ...args);
const merge = () => workspace.inProcess("merge", "shards", "--out", "merged");
const portable = (text: string) => text.replaceAll(`${workspace.folder}/`, "").replaceAll(VERSION, "VERSION");

beforeAll(() => cpSync(new URL("stored-by-0.1.0", import.meta.url), workspace.folder, { recursive: true }));
afterAll(() => workspace.remove());

describe("results of release 0.1.0", () => {
  it("are simulated again by --resume, with a warning", async () => {
    // A value that no run produces shows whether a stored run was reused.
    const table = "killed/unfinished/replications.csv";
    workspace.write(table, workspace.read(table).replace(/(podsPendingAtEnd,cluster,)1,/, "$1777,"));
    expect(workspace.read(table)).toContain(",777,");
    const { code, stderr } = await run("--out", "killed", "--resume");
    expect(code).toBe(0);
    expect(stderr).toContain("0.1.0");
    expect(portable(stderr)).toMatchSnapshot();
    await run("--out", "fresh");
    expect(workspace.texts("killed")).toEqual(workspace.texts("fresh"));
  });

  it("are set aside without --resume, with the version that can continue them", async () => {
    cpSync(new URL("stored-by-0.1.0/killed", import.meta.url), `${workspace.folder}/forgotten`, {
      recursive: true,
    });
    const { stderr } = await run("--out", "forgotten");
    expect(stderr).toMatch(/0\.1\.0.*--resume/);
    expect(portable(stderr)).toMatchSnapshot();
    expect(workspace.list("forgotten/set-aside-1/unfinished")).toEqual([
      "cells.csv",
      "replications.csv",
      "study.json",
    ]);
  });

  it("are merged under their own version, with a warning", async () => {
    const { code, stderr } = await merge();
    expect(code).toBe(0);
    expect(stderr).toMatch(/warning: .*0\.1\.0/);
    expect(portable(stderr)).toMatchSnapshot();
    expect(JSON.parse(workspace.read("merged/manifest.json"))).toMatchObject({
      seatrial: "0.1.0",
      complete: true,
      // The shards have `npx` before it.
      inputs: { command: "seatrial run study.yaml" },
    });
  });

  it("are never merged with runs of this version", async () => {
    const repeated = await run("--shard", "2/2", "--out", "shards/shard-2-of-2", "--resume");
    expect(repeated.stderr).toContain("0.1.0");
    expect(await merge()).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(`${VERSION} and 0.1.0`),
    });
  });
});
