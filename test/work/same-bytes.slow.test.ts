/** Challenges, margins and checks of node counts give their jobs to workers, which must change no result. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.js";
import { textOf } from "../challenges/support.js";
import { JOBS } from "./jobs.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

it.each(Object.entries(JOBS))("%s has the same results with and without workers", async (name, job) => {
  const file = workspace.write(`${name}.yaml`, textOf(job.spec));
  const resultsWith = async (workers: number) => {
    rmSync(join(workspace.folder, name), { recursive: true, force: true });
    const flags = [...job.flags, "--out", name, `--workers=${workers}`];
    const { code, stdout, stderr } = await workspace.inProcess(job.command, file, ...flags);
    expect(code, stderr).toBe(0);
    return { stdout, files: workspace.allTexts(name) };
  };
  expect(await resultsWith(3)).toEqual(await resultsWith(0));
});
