import { describe, expect, it } from "vitest";
import { lossFitsOf } from "../../src/capacity/loss-fits.ts";
import type { ScenarioSpec } from "../../src/scenario/schema/scenario.ts";
import { partly } from "../hand-made.ts";
import { app, company } from "../outages/company.ts";

const lost = (centre: string, more = {}) => ({
  name: centre,
  kind: "power",
  scope: { centre },
  at: "2m",
  ...more,
});

/** Three nodes of 8 cores. Two of them hold these pods, unless each has got a small one before the large one comes. */
const UNEVEN = [...app("web", 2, { cpu: 3 }), ...app("search", 1, { cpu: 6 })];
const PINNED = app("web", 1, { pod: { nodeSelector: { "topology.kubernetes.io/zone": "b" } } });
const SMALL = app("web", 3, { cpu: 4 });

async function lossesOf(objects: readonly object[], more: object = {}, spec = partly<ScenarioSpec>({})) {
  return (await lossFitsOf(company(1, objects, { failures: [lost("a")], ...more }), spec))?.losses;
}

describe("the placement test of a scenario's losses", () => {
  it("finds the pod that stays Pending in some order, and what it lacks", async () => {
    expect(await lossesOf(UNEVEN)).toEqual([
      { fit: { pending: ["deployment/default/search"], lacking: ["cpu"] } },
    ]);
  });

  it("leaves out the pods that may stay Pending", async () => {
    const spec = partly<ScenarioSpec>({ plan: { allowPending: ["default/search-*"] } });
    const objects = [...app("web", 2), ...app("search", 3, { cpu: 6 })];
    expect(await lossesOf(objects, {}, spec)).toEqual([{ fit: { pending: [], allowsPending: true } }]);
  });

  it("answers for each failure that takes a centre and leaves a node, in runs of its own", async () => {
    const scopes = { b: { centre: "b" }, node: { node: "a-w-0" }, all: { site: "city" }, c: { centre: "c" } };
    const failures = Object.entries(scopes).map(([name, scope]) => lost(name, { scope, separateRuns: true }));
    const losses = await lossesOf(PINNED, { failures });
    expect(losses?.map(({ failure, fit }) => [failure, fit.pending.length])).toEqual([
      ["b", 1],
      ["c", 0],
    ]);
  });

  it.each([
    ["20m", 1],
    ["1m", 0],
  ])("takes two failures together only if they overlap (the first lasts %s)", async (duration, count) => {
    const failures = [lost("a", { for: duration }), lost("b", { at: "9m" })];
    expect((await lossesOf(SMALL, { failures }))?.[0]?.fit.pending).toHaveLength(count);
  });

  it("is not made if a runbook changes the pods", async () => {
    const step = { scale: { of: "deployment/default/search", replicas: 0 } };
    expect(await lossesOf(UNEVEN, { actors: [{ name: "shed", at: "3m", do: [step] }] })).toBeUndefined();
  });
});
