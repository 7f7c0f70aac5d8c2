import { afterAll, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

it("a plan that is interrupted in its challenge names that as unfinished", async () => {
  const spec = { warmUp: "20s", horizon: "30s", objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }] };
  const file = writeScenario(workspace, { a: [nodePool("web", 3)] }, [workloadOf("web", 1)], spec);
  const stop = new AbortController();
  let searches = 0;
  // The confirmation searches the placements on the two planned nodes, and the challenge those on today's three.
  const onSimulating = (label: string): undefined => {
    if (label === "other placements" && ++searches === 2) stop.abort();
  };
  const plan = await findPlan(
    file,
    { out: `${file}-plan`, survive: ["anyNode"], challenge: true },
    { workers: 0, signal: stop.signal, onSimulating },
  );
  expect(plan.report).toMatchObject({ stopped: true, unfinished: "challenge" });
});
