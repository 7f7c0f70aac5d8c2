/** Stops each kind of plan at the start of each of its steps, in a folder with complete results, and resumes it from there. */

import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { planCapacity } from "../../src/app/experiments/plan.ts";
import { planDesign } from "../../src/app/experiments/plan-design.ts";
import { type PlanHooks, type PlanOptions, PlanStopped } from "../../src/capacity/plan-options.ts";
import { PHASE_TEXTS, type PlanPhase } from "../../src/capacity/plan-phases.ts";
import { Workspace } from "../app/cli/harness.ts";
import { writeSmallInputs } from "../app/cli/small-inputs.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { CITY, rpo, scenarioOfCompany } from "./designs/support.ts";
import { simulateOneSeed } from "./one-seed.ts";
import { writePlanWithSecondAnswer } from "./second-answer-input.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

writeSmallInputs(workspace);
const MIXED = writePlanWithSecondAnswer(workspace, { controlPlane: { mode: "ideal" } });
const COMPANY = workspace.write(
  "company.yaml",
  scenarioOfCompany({
    pods: 1,
    replicas: 1,
    objectives: [rpo("1d", CITY)],
    layouts: { only: ["homeOnly"] },
    spec: { controlPlane: { managed: true, price: 0.1 } },
  }),
);
const SURVIVING = workspace.write(
  "surviving.yaml",
  workspace.read("outage.yaml").replace(/metric: fullCapacity.+1s/, "metric: podsPendingAtEnd, atMost: 0"),
);
const BY_MONTH: PlanOptions = { growth: 0.01, months: 1, range: 0.25 };

const PLANS: readonly [name: string, file: string, options: PlanOptions, phases: PlanPhase[]][] = [
  ["all pools", MIXED, {}, ["search", "confirmation", "secondAnswer"]],
  ["months", MIXED, BY_MONTH, ["search", "months", "secondAnswer", "range"]],
  ["one pool", SURVIVING, {}, ["search", "challenge"]],
  ["designs", COMPANY, {}, ["designs", "tradeOffs", "layouts", "fixes", "replay"]],
];

describe("a plan", () => {
  simulateOneSeed();
  limitSamples(2);

  it.each(PLANS)("of %s can be stopped in each phase", async (name, file, given, phases) => {
    const out = name.replace(" ", "-");
    const options = { ...given, replications: 1, out: join(workspace.folder, out) };
    const path = resolve(workspace.folder, file);
    /** Returns the message about the stop. */
    const plan = (hooks: PlanHooks, resume = false): Promise<string | undefined> =>
      (file === COMPANY
        ? planDesign(path, { ...options, resume }, hooks).then(() => undefined)
        : planCapacity(path, { ...options, resume }, hooks).then(({ stoppedText }) => stoppedText)
      ).catch((error: unknown) => {
        if (error instanceof PlanStopped) return error.message;
        throw error;
      });
    const whole = stoppingAt(undefined);
    expect(await plan(whole.hooks)).toBeUndefined();
    const uninterrupted = workspace.allTexts(out);

    // Without a mark, a file that is written again would look unchanged.
    for (const name of Object.keys(uninterrupted)) appendFileSync(join(options.out, name), "\n");
    const before = workspace.allTexts(out);
    const unfinished = new Set<string | undefined>();
    for (const step of whole.steps) {
      const message = await plan(stoppingAt(step).hooks, step !== whole.steps[0]);
      unfinished.add(Object.entries(PHASE_TEXTS).find(([, text]) => message?.includes(`${text};`))?.[0]);
      expect(workspace.allTexts(out), step).toMatchObject(before);
      const added = Object.keys(workspace.allTexts(out)).filter((name) => !(name in before));
      expect(
        added.filter((name) => !/^(?:stopped|unfinished)\//.test(name) || /\.(?:patch|yaml)$/.test(name)),
      ).toEqual([]);
    }

    // A file that was edited would be set aside.
    for (const [name, text] of Object.entries(uninterrupted))
      writeFileSync(join(options.out, name), text, "latin1");
    const resumed = stoppingAt(undefined);
    expect(await plan(resumed.hooks, true)).toBeUndefined();
    expect(resumed.runs.length).toBeLessThan(whole.runs.length);
    rmSync(join(options.out, "stopped"), { recursive: true, force: true });
    expect(workspace.allTexts(out)).toEqual(uninterrupted);
    expect([...unfinished]).toEqual(expect.arrayContaining(phases));
    expect(unfinished).not.toContain(undefined);
  });
});

it("Ctrl-C during the second answer keeps the complete results and the journal", async () => {
  // This module is loaded into the command's process, and sends the signal as soon as the status line names the phase.
  workspace.write(
    "ctrl-c.mjs",
    `const { write } = process.stderr;
Object.assign(process.stderr, { isTTY: true, columns: 200 });
process.stderr.write = (text, ...rest) => {
  if (String(text).includes("with changed manifests")) {
    process.stderr.write = write;
    process.kill(process.pid, "SIGINT");
  }
  return write.call(process.stderr, text, ...rest);
};`,
  );
  // With 13 runs, the plan tries no other seed.
  const args = ["plan", MIXED, "--replications=13", "--no-challenge", "--workers=0", "--out", "signal"];
  await workspace.inFolder(...args);
  const before = workspace.allTexts("signal");
  expect(before).toHaveProperty(["fixes.patch"]);
  const { code } = await workspace.runPrinted(
    `TERM=xterm CI= NODE_OPTIONS=--import=./ctrl-c.mjs seatrial ${args.join(" ")}`,
  );
  expect(code).toBe(130);
  expect(JSON.parse(workspace.read("signal/stopped/plan.json"))).toMatchObject({
    unfinished: "secondAnswer",
  });
  expect(workspace.allTexts("signal")).toMatchObject(before);
  expect(workspace.has("signal/unfinished")).toBe(true);
  await workspace.inFolder(...args, "--resume");
  expect(workspace.allTexts("signal")).toMatchObject(before);
  expect(workspace.has("signal/unfinished")).toBe(false);
});

/** A step is the first call of a hook in a phase. The first run stands for all runs of its phase. */
function stoppingAt(last: string | undefined) {
  const stop = new AbortController();
  const [steps, runs]: [string[], string[]] = [[], []];
  let phase = "";
  const reach = (event: string): void => {
    const step = `${phase}: ${event}`;
    if (!steps.includes(step)) steps.push(step);
    if (step === last) stop.abort();
  };
  const hooks: PlanHooks = {
    workers: 0,
    signal: stop.signal,
    onPhase: (name) => {
      phase = name;
      reach("start");
    },
    onSearching: () => reach("placement"),
    onSimulating: (label) => {
      // A challenge reports no runs.
      if (label === "other placements") reach(label);
      return () => {
        runs.push(label);
        reach(label === "the replay" ? label : "run");
      };
    },
  };
  return { hooks, steps, runs };
}
