import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, PLACEMENT, Workspace } from "./harness.js";

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
});
afterAll(() => workspace.remove());

function scenarioWithObjective(atMost: string): string {
  const objective = `metric: fullCapacity, of: deployment/default/web, atMost: ${atMost}`;
  const text = PLACEMENT.replace("metric: podsPendingAtEnd, atMost: 0", objective).replace(
    "mode: ideal",
    "managed: true",
  );
  return workspace.write("scenario.yaml", text);
}

describe("seatrial worst", () => {
  it("finds a failure that breaks an objective, the same one on workers, and writes a runnable study", async () => {
    workspace.write("pods.yaml", deployment(3));
    const args = ["worst", scenarioWithObjective("1s"), "--most=1"];
    const found = await workspace.inFolder(...args);
    expect(found).toMatchObject({ code: 1, stdout: expect.stringMatching(/^1 failure breaks/) });
    expect(await workspace.inFolder(...args, "--workers=2")).toEqual(found);
    expect(await workspace.inFolder("run", "results/worst.yaml")).toMatchObject({ code: 0 });
  });

  it("finds a failure that breaks the requirements of a file without objectives", async () => {
    workspace.write("pods.yaml", deployment(3));
    const text = PLACEMENT.replace("mode: ideal", "managed: true").replace(
      /objectives:[^}]*\}\]?/,
      "requirements: { recoverFrom: [anyNode, anyCentre] }",
    );
    const file = workspace.write("required.yaml", text);
    const found = await workspace.inProcess("worst", file, "--out", "broken.yaml", "--most=1");
    expect(found).toMatchObject({ code: 1, stdout: expect.stringMatching(/Pending|not replaced/) });
  });

  it("does not take a run that ended before the eviction for a missed objective", async () => {
    workspace.write("pods.yaml", deployment(4));
    const search = (atMost: string) => {
      const file = scenarioWithObjective(atMost);
      const second =
        '          - { name: two, nodePools: [{ name: web, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }\n';
      const text = workspace.read(file).replace("horizon: 1m", "horizon: 4m");
      workspace.write(file, text.replace("  workload:", `${second}  workload:`));
      return workspace.inProcess("worst", file, "--out", "early.yaml", "--tries=8", "--most=1");
    };
    expect(await search("1h")).toMatchObject({ code: 0 });
    expect(await search("5m")).toMatchObject({ code: 1 });
    expect(workspace.read("early.yaml")).toMatch(/spec\.horizon: \[\d+m/);
  });

  it("warns about an objective that no schedule tested", async () => {
    workspace.write("pods.yaml", deployment(0));
    const args = ["worst", scenarioWithObjective("2h"), "--tries=4", "--most=1"];
    const { code, stdout, stderr } = await workspace.inFolder(...args);
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^None of 4 schedules/)]);
    expect(stderr).toMatch(/^warning: fullCapacity of deployment\/default\/web: /);
    expect(stderr).toMatchSnapshot();
  });
});
