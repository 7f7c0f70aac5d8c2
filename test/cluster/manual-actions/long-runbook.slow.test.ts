import { expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { compiledOf, unstartedCluster } from "../scenarios.ts";
import { SCALE_STANDBY, twoSites } from "./runbook-support.ts";

it("a runbook runs 10,000 steps that take no time", () => {
  const steps = Array.from({ length: 10_000 }, () => ({ waitUntil: { reachable: "far" } }));
  const actors = [{ name: "dr", at: "5m", do: [...steps, SCALE_STANDBY] }];
  const cluster = unstartedCluster(compiledOf(JSON.stringify(twoSites({ actors }))));
  cluster.start();
  cluster.sim.run(6 * MINUTE);
  expect(cluster.actors.runs[0]?.steps[10_000]?.startUs).toBe(5 * MINUTE);
});
