import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, PLACEMENT, Workspace } from "./harness.ts";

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
    const args = ["worst", scenarioWithObjective("1s"), "--max-failures=1"];
    const found = await workspace.inFolder(...args);
    expect(found).toMatchObject({ code: 1, stdout: expect.stringMatching(/^1 failure breaks/) });
    expect(await workspace.inFolder(...args, "--workers=2")).toEqual(found);
    expect(await workspace.inFolder("run", "results/worst.yaml")).toMatchObject({ code: 0 });
  });
});
