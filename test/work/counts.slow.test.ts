/**
 * Holds the cost of whole commands by counts, which do not depend on the machine. `npm run counts` rewrites them. The same
 * commands give the jobs of their challenges, margins and checks of node counts to workers, which must change no result.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { textOf } from "../assessment/challenge/support.ts";
import { countWork, type Work } from "./count-work.ts";
import { JOBS } from "./jobs.ts";

/** A job that fails also has the simulations that it made before it said so. */
type Counts = Work & { readonly simulationsBeforeFail?: number };

const FILE = new URL("counts.json", import.meta.url);
const IS_WRITING = process.env.SEATRIAL_WRITE_COUNTS === "1";
/** A gain that is not recorded could be lost again unnoticed. */
const FALL_MAX = 0.2;

const recorded: Record<string, Counts> = JSON.parse(readFileSync(FILE, "utf8"));
const workspace = new Workspace();

afterAll(() => {
  workspace.remove();
  if (IS_WRITING) writeFileSync(FILE, `${JSON.stringify(recorded, undefined, 2)}\n`);
});

describe.each(Object.entries(JOBS))("%s", (name, { spec, command, flags, fails }) => {
  const resultsWith = async (workers: number, onErrorLine?: (line: string) => void) => {
    rmSync(join(workspace.folder, name), { recursive: true, force: true });
    const file = workspace.write(`${name}.yaml`, textOf(spec));
    const args = [command, file, ...flags, "--out", name, `--workers=${workers}`];
    const { code, stdout, stderr } = await workspace.watched(args, onErrorLine);
    // A job that ends early would look cheap.
    expect(code, stderr).toBe(fails ? 1 : 0);
    return { stdout, files: workspace.allTexts(name) };
  };
  let withoutWorkers: Counts & { result: object };
  beforeAll(async () => {
    let simulationsBeforeFail: number | undefined;
    const work = await countWork((simulationsSoFar) =>
      resultsWith(0, (line) => {
        if (line.startsWith("Verdict (FAIL)")) simulationsBeforeFail ??= simulationsSoFar();
      }),
    );
    withoutWorkers = {
      ...work,
      ...(fails && { simulationsBeforeFail: simulationsBeforeFail ?? work.simulations }),
    };
  });

  it("takes no more work than recorded", () => {
    const { result: _, ...work } = withoutWorkers;
    if (IS_WRITING) recorded[name] = work;
    const changes = Object.entries(work).flatMap(([key, count]) => {
      const before = recorded[name]?.[key as keyof Counts];
      const isHeld = before !== undefined && count <= before && count >= (1 - FALL_MAX) * before;
      return isHeld ? [] : `${key} changed from ${before} to ${count}`;
    });
    expect(changes, "run `npm run counts`; if a count has risen, the commit must say why").toEqual([]);
  });

  it("has the same results with workers", async () => {
    expect(await resultsWith(2)).toEqual(withoutWorkers.result);
  });
});
