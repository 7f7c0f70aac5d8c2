/**
 * Tests changes that a user makes on the web page, such as injecting a failure. A change must not affect the
 * run before the time at which it happens. The page must also show how each component's view of a node lags
 * behind the node's actual state.
 */
import { describe, expect, it } from "vitest";
import { changeableOf } from "../../../src/app/web/changeable.ts";
import { changedFolder } from "../../../src/app/web/changed-scenario.ts";
import type { Change } from "../../../src/app/web/changes.ts";
import { divergenceTime } from "../../../src/app/web/divergence.ts";
import { viewLanes } from "../../../src/app/web/view-lanes.ts";
import { present } from "../../../src/base/assert.ts";
import { simulateNodeViews } from "../../../src/cluster/node-views/node-views.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { playbackOf } from "../../../src/report/playback/playback.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";

const SCENARIO = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: branch }
spec:
  horizon: 12m
  topology:
    sites:
      - name: here
        centres:
          - { name: a, nodePools: [{ name: web, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }
          - { name: b, nodePools: [{ name: web, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }
          - { name: c, nodePools: [{ name: web, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 8
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: web, image: web, resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    traffic: [{ service: default/web, from: { here: 10/s } }]
`;

function compiledOf(changes: readonly Change[], text = SCENARIO) {
  const path = "s.yaml";
  const { files } = changedFolder({ id: "", path, files: [{ path, text }] }, changes);
  const { compiled, scenario, problems } = loadScenario(path, withTexts(NO_FILES, "", files));
  const [policy] = compiled?.policies ?? [];
  if (compiled === undefined || scenario === undefined || policy === undefined)
    throw new Error(JSON.stringify(problems.list()));
  return { model: compiled.model, policy, changeable: changeableOf(scenario, compiled.model) };
}

function simulated(changes: readonly Change[]) {
  const { model, policy } = compiledOf(changes);
  return {
    playback: present(playbackOf(simulate(model, policy, 0, { playback: true })), "the run is recorded"),
  };
}

const POWER: Change = {
  kind: "fail",
  failure: "power",
  scope: "centre",
  target: ["b"],
  atSeconds: 200,
  forSeconds: 120,
  skipsLaterFailures: false,
};

describe("a run with a manual change", () => {
  const before = simulated([]);

  it.each<[string, Change]>([
    ["a failure", POWER],
    [
      "a scaled workload",
      { kind: "scale", workload: "Deployment", name: "default/web", replicas: 9, atSeconds: 200 },
    ],
    ["nodes that join", { kind: "nodes", like: "b-web-0", count: 2, atSeconds: 200 }],
    ["another policy", { kind: "policy", policy: "BestFit", atSeconds: 200 }],
    ["a timer", { kind: "timer", timer: "nodeMonitorGracePeriod", seconds: 20, atSeconds: 200 }],
  ])("is identical to the original run until the time of the change: %s", (_, change) => {
    const divergesAt = divergenceTime(before.playback, simulated([change]).playback);
    expect(divergesAt).toBeGreaterThanOrEqual(200);
    expect(divergesAt).toBeLessThan(201);
  });

  it("never diverges from an identical run", () => {
    expect(divergenceTime(before.playback, simulated([]).playback)).toBeUndefined();
  });
});

describe("restoring a failure", () => {
  it("changes nothing before the time of the repair", () => {
    const [failure] = compiledOf([POWER]).changeable.restorable;
    const { entry, field } = present(failure, "the failure can be restored");
    const { playback } = simulated([
      POWER,
      { kind: "restore", target: "", entry, field, forSeconds: 30, atSeconds: 230 },
    ]);
    expect(playback.failures).toMatchObject([{ from: 200, to: 230 }]);
    expect(divergenceTime(simulated([POWER]).playback, playback)).toBe(230);
  });

  it("is offered only where it affects no other occurrence or target", () => {
    const failures = `  failures:
    - { kind: power, scope: { node: a-web-0 }, at: 1m, timeToRepair: 1m }
    - { name: twice, kind: power, scope: { node: a-web-1 }, at: [1m, 5m], for: 1m }
    - { name: all, kind: isolate, scope: { eachCentre: true }, at: 7m }
    - { name: turns, kind: power, scope: { eachCentre: true }, at: 8m, separateRuns: true }
    - { name: last, kind: drain, scope: { node: c-web-0 }, at: 9m }
`;
    const { restorable } = compiledOf([], SCENARIO + failures).changeable;
    expect(restorable.map(({ name, entry, field }) => `${entry} ${name} ${field}`)).toEqual([
      "0 power-node-a-web-0 timeToRepair",
      "3 turns/a for",
      "3 turns/b for",
      "3 turns/c for",
      "4 last for",
    ]);
  });
});

describe("each component's view of a node", () => {
  it("lags behind a power failure", () => {
    const { model, policy } = compiledOf([POWER]);
    const node = model.topology.nodes.findIndex(({ name }) => name === "b-web-0");
    const lanes = viewLanes(simulateNodeViews(model, policy, node, 0), 720);
    const at = (seconds: number) =>
      lanes.slice(0, 3).map(({ label, segments }) => {
        const segment = segments.find(({ from, to }) => from <= seconds && seconds < to);
        return `${label}: ${segment?.text} (${segment?.health})`;
      });
    expect(at(210)).toEqual([
      "kubelet: off (down)",
      "node controller: Ready (ok)",
      "scheduler: schedulable (ok)",
    ]);
    expect(at(300)).toEqual([
      "kubelet: off (down)",
      "node controller: Unknown, NoExecute (down)",
      "scheduler: tainted: unreachable (down)",
    ]);
  });
});
