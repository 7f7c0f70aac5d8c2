/**
 * Tests changes that a user makes on the web page, such as injecting a failure. A change must not affect the
 * run before the time at which it happens. The page must also show how each component's view of a node lags
 * behind the node's actual state.
 */
import { describe, expect, it } from "vitest";
import { nodePlaces } from "../../../src/analysis/results/report-input.js";
import { changedScenario } from "../../../src/app/web/changed-scenario.js";
import type { Change } from "../../../src/app/web/changes.js";
import { divergenceTime } from "../../../src/app/web/divergence.js";
import { lanesOf, lanesOfViews, textAt } from "../../../src/app/web/lanes.js";
import { playbackOf } from "../../../src/app/web/playback.js";
import { simulateNodeViews } from "../../../src/cluster/node-views/node-views.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";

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

function simulated(changes: readonly Change[]) {
  const text = changedScenario(SCENARIO, changes);
  const { study, problems } = loadScenario("s.yaml", withTexts(NO_FILES, "", [{ path: "s.yaml", text }]));
  const [policy] = study?.policies ?? [];
  if (study === undefined || policy === undefined) throw new Error(JSON.stringify(problems.list()));
  const { model } = study;
  const run = simulate(model, policy, 0, { events: true });
  return { model, policy, playback: playbackOf(run, model, nodePlaces(model.topology)) };
}

const POWER = { kind: "fail", failure: "power", forSeconds: 120, skipsLaterFailures: false } as const;

describe("a run with a manual change", () => {
  const before = simulated([]);

  it.each<[string, Change]>([
    ["a failure", { ...POWER, scope: { centre: "b" }, atSeconds: 200 }],
    [
      "a scaled workload",
      { kind: "scale", workload: "deployment", name: "default/web", replicas: 9, atSeconds: 200 },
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

describe("the state lanes", () => {
  const { model, policy, playback } = simulated([{ ...POWER, scope: { centre: "b" }, atSeconds: 200 }]);
  const nodeIds = playback.nodes.flatMap(({ centre }, id) => (centre === "b" ? [id] : []));

  it("show the delay with which the node controller notices a power failure and its repair", () => {
    const [actual, control] = lanesOf(playback, { kind: "centre", name: "b" }, nodeIds);
    if (actual === undefined || control === undefined) throw new Error("there are two lanes");
    const at = (seconds: number) => [textAt(actual, seconds), textAt(control, seconds)];
    expect(at(199)).toEqual(["healthy", "Ready"]);
    expect(at(210)).toEqual(["no power", "Ready"]);
    expect(at(300)).toEqual(["no power", "Unknown"]);
    expect(at(321)).toEqual(["healthy", "Unknown"]);
    expect(at(719)).toEqual(["healthy", "Ready"]);
    expect(lanesOf(playback, { kind: "link", name: "a – b" }, [])).toEqual([
      { observer: "actual state", spans: [{ from: 0, text: "up" }] },
    ]);
  });

  it("show each component's view of a node", () => {
    const lanes = lanesOfViews(simulateNodeViews(model, policy, nodeIds[0] ?? -1, 0));
    const at = (seconds: number) =>
      Object.fromEntries(lanes.map((lane) => [lane.observer, textAt(lane, seconds)]));
    expect(at(210)).toMatchObject({ kubelet: "off", "node controller": "Ready", scheduler: "schedulable" });
    expect(at(300)).toMatchObject({ kubelet: "off", "node controller": "Unknown, NoExecute" });
  });
});
