import { join } from "node:path";
import { afterAll, beforeEach, expect, it } from "vitest";
import { planCapacity } from "../../src/app/experiments/plan.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { Workspace } from "../app/cli/harness.ts";
import { writeSmallInputs } from "../app/cli/small-inputs.ts";
import { simulateOneSeed } from "./one-seed.ts";
import { writePlanWithSecondAnswer } from "./second-answer-input.ts";

const workspace = new Workspace();
beforeEach(() => writeSmallInputs(workspace));
afterAll(() => workspace.remove());
simulateOneSeed();

const pathOf = (name: string): string => join(workspace.folder, name);
const BY_MONTH = { forecast: pathOf("forecast.csv") };

/** Returns the number of runs that were simulated, and all messages. */
async function plan(out: string, options: PlanOptions, stopAfter = Number.POSITIVE_INFINITY) {
  const stop = new AbortController();
  const lines: string[] = [];
  let runs = 0;
  const execution = {
    workers: 0,
    signal: stop.signal,
    onWarning: (line: string) => lines.push(line),
    onSimulating: () => () => ++runs === stopAfter && stop.abort(),
  };
  const last = await planCapacity(pathOf("scenario.yaml"), { ...options, out: pathOf(out) }, execution).then(
    ({ stoppedText }) => stoppedText,
    String,
  );
  return { runs, text: [...lines, last].join("\n") };
}

it.each([
  ["pool", {}, 3, "nodes-6/manifest.json"],
  ["months", BY_MONTH, 1, "plan.json"],
])(
  "a stopped plan (%s) writes beside a complete one, and resumes without repeating a run",
  async (out, options, done, partial) => {
    await plan(out, { ...options, seed: "earlier" });
    const before = workspace.allTexts(out);
    expect((await plan(out, options, done)).text).toMatch(
      /are in \S+stopped; the complete .* unchanged\.\n.*--resume/,
    );
    expect(workspace.allTexts(out)).toMatchObject(before);
    expect(workspace.has(`${out}/stopped/${partial}`)).toBe(true);
    const { runs } = await plan(`${out}-whole`, options);
    expect((await plan(out, { ...options, resume: true })).runs).toBe(runs - done);
    for (const file of ["plan.json", "planned.yaml"])
      expect(workspace.read(`${out}/${file}`)).toBe(workspace.read(`${out}-whole/${file}`));
  },
);

it("a plan that is stopped in its second answer keeps the earlier patch", async () => {
  const file = writePlanWithSecondAnswer(workspace);
  const options = { out: pathOf("second"), simulate: false };
  await planCapacity(file, options, { workers: 0 });
  const before = workspace.allTexts("second");
  expect(Object.keys(before)).toEqual(expect.arrayContaining(["fixes.patch", "fixed.yaml"]));
  const stop = new AbortController();
  const onPhase = () => stop.abort();
  expect(await planCapacity(file, options, { workers: 0, signal: stop.signal, onPhase })).toMatchObject({
    folder: pathOf("second/stopped"),
    planned: undefined,
    report: { stopped: true, unfinished: "secondAnswer" },
  });
  expect(workspace.allTexts("second")).toMatchObject(before);
});

it("a plan resumes only with the same options and files", async () => {
  await plan("changed", BY_MONTH, 1);
  workspace.write("forecast.csv", "month,load\n2027-01,100\n2027-02,160\n");
  const { text } = await plan("changed", {
    ...BY_MONTH,
    utilisation: 0.9,
    policy: ["BestFit"],
    resume: true,
  });
  expect(text).toContain("changed: forecast.csv, --policy, --utilisation");
});

it("a plan does without a journal if a user's file has its name", async () => {
  workspace.write("taken/unfinished", "mine");
  expect((await plan("taken", {})).text).toContain("cannot be resumed");
  expect([workspace.read("taken/unfinished"), workspace.has("taken/planned.yaml")]).toEqual(["mine", true]);
});

it("a stopped plan keeps the report of a complete run", async () => {
  await workspace.inProcess("run", "scenario.yaml", "--out", "shared");
  const before = workspace.allTexts("shared");
  await plan("shared", BY_MONTH, 1);
  expect(workspace.allTexts("shared")).toMatchObject(before);
});

it("a plan with a policy file reuses no run, because the file may import another", async () => {
  workspace.write(
    "own.mjs",
    'import { definePolicy } from "seatrial";\nexport default definePolicy({ name: "Own", score: () => 0 });',
  );
  const policy = [pathOf("own.mjs")];
  await plan("own", { policy }, 2);
  const resumed = await plan("own", { policy, resume: true });
  expect(resumed.text).toContain("all runs are repeated");
  expect(resumed.runs).toBe((await plan("own-whole", { policy })).runs);
});
