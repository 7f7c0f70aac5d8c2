/** Checks that an imported log is reported as exact only while nothing in it is random. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";

/** Job 3 fits beside job 1, and ends before job 2 can start. */
const LOG = `; MaxProcs: 4
1 0 -1 100 3 -1 -1 3 100 -1 1 1 1 1 1 -1 -1 -1
2 10 -1 100 4 -1 -1 4 100 -1 1 2 1 1 1 -1 -1 -1
3 20 -1 50 1 -1 -1 1 50 -1 1 1 1 1 1 -1 -1 -1
`;

const workspace = new Workspace();
afterAll(() => workspace.remove());
beforeAll(async () => {
  workspace.write("log.swf", LOG);
  await workspace.inFolder("import", "swf", "log.swf", "--out", "recorded");
  await workspace.inFolder("import", "swf", "log.swf", "--resample", "--out", "resampled");
});

async function compared(scenario: string, policy: string): Promise<string> {
  const flags = ["--policy", "Fcfs", "--policy", policy, "--replications", "1"];
  return (await workspace.inFolder("compare", scenario, ...flags)).stdout;
}

it("gives exact figures for a log in recorded order", async () => {
  const text = await compared("recorded", "EasyBackfill");
  expect(text).toMatch(
    /^Choose EasyBackfill.*\nEasyBackfill .*30s .*\nFcfs .*1m 30s .*exact for this workload/s,
  );
});

it.each([
  ["recorded", "Random"],
  ["resampled", "EasyBackfill"],
])("does not call one run of the %s log under %s exact", async (scenario, policy) => {
  expect(await compared(scenario, policy)).toMatch(/^(?!.*exact).*One run each/s);
});
