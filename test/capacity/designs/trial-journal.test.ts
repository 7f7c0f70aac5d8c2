import { afterAll, expect, it } from "vitest";
import { TODAY } from "../../../src/capacity/designs/design.ts";
import { scenarioOf } from "../../../src/capacity/designs/design-scenario.ts";
import { type StoredTrial, TrialRunner } from "../../../src/capacity/designs/trial-runner.ts";
import type { EndedRun } from "../../../src/experiments/runner/runs.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { rto, searchOf } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

it("a resumed search finds its trials in the journal, also if it asks for them in another order", async () => {
  const { basis, goal, runner } = await searchOf(workspace, { objectives: [rto("5m", "anyCentre")] });
  const scenario = scenarioOf(TODAY, { standing: {}, added: {} }, basis, goal);
  const cases = await runner.casesOf({ scenario, goal, stage: "centres" });
  const ended: EndedRun<StoredTrial>[] = [];
  const add = (run: EndedRun<StoredTrial>): EndedRun<StoredTrial> => {
    ended.push(run);
    return run;
  };
  const resumed = () => new TrialRunner(basis, { workers: 0 }, workspace.folder, { ended, add });
  const trials = await resumed().run(cases, "");
  expect(await resumed().run(cases.toReversed(), "")).toEqual(trials.toReversed());
  expect(ended).toHaveLength(4);
});
