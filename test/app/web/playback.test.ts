/**
 * Tests the web page's playback of a run. At any time, it must show the same pods on each node as the run's
 * pod table (pods.csv).
 */
import nodePath from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { nodePlaces } from "../../../src/analysis/results/report-input.js";
import { ClusterState, type Playback, POD, playbackOf } from "../../../src/app/web/playback.js";
import * as path from "../../../src/app/web/shims/path.js";
import type { Replication } from "../../../src/base/metrics/replication.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { fileSource } from "../../../src/kube/read/files.js";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

/**
 * A scenario with a running pod, a Pending pod, and a StatefulSet whose pod is recreated under the same name.
 */
const SNAPSHOT = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: snapshot }
spec:
  horizon: 12m
  failures: [{ name: plug, kind: shutdown, scope: { node: a }, at: 2m, for: 3m }]
  workload:
    objects:
      - { apiVersion: v1, kind: Node, metadata: { name: a, labels: { topology.kubernetes.io/zone: z } }, status: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" } } }
      - { apiVersion: v1, kind: Node, metadata: { name: b, labels: { topology.kubernetes.io/zone: z } }, status: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" } } }
      - { apiVersion: v1, kind: Pod, metadata: { name: there }, spec: { nodeName: a, containers: [{ name: main, image: app }] }, status: { phase: Running, conditions: [{ type: Ready, status: "True" }] } }
      - { apiVersion: v1, kind: Pod, metadata: { name: large }, spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: "9" } } }] } }
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec: { replicas: 2, serviceName: db, selector: { matchLabels: { app: db } }, template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: db, image: db }] } } }
`;

function simulated(file: string, from = fileSource()): { run: Replication; playback: Playback } {
  const { study, problems } = loadScenario(file, from);
  const [policy] = study?.policies ?? [];
  if (study === undefined || policy === undefined) throw new Error(JSON.stringify(problems.list()));
  const run = simulate(study.model, policy, 0, { events: true });
  return { run, playback: playbackOf(run, study.model, nodePlaces(study.model.topology)) };
}

/**
 * Computes from the run's pod table which pods are on each node at the given time, and how many pods have no
 * node yet.
 */
function byTables({ pods }: Replication, { nodes }: Playback, seconds: number) {
  const at = seconds * 1e6;
  const existing = pods
    .map((pod, row) => ({ ...pod, row }))
    .filter(({ createdUs, endedUs }) => createdUs <= at && (endedUs === null || endedUs > at));
  const isBound = ({ scheduledUs }: (typeof existing)[number]): boolean =>
    scheduledUs !== null && scheduledUs <= at;
  return {
    on: nodes.map(({ name }) =>
      existing.filter((pod) => isBound(pod) && pod.node === name).map(({ row }) => row),
    ),
    waiting: existing.filter((pod) => !isBound(pod)).length,
  };
}

describe("a replayed run", () => {
  it.each([
    ["a shipped scenario", () => simulated(`${ROOT}scenarios/node-failure-defaults/scenario.yaml`)],
    [
      "a snapshot with pods of its own",
      () => simulated("s.yaml", withTexts(NO_FILES, "", [{ path: "s.yaml", text: SNAPSHOT }])),
    ],
  ])("places the pods as the pod table does, moving forwards and backwards: %s", (_, simulateCase) => {
    const { run, playback } = simulateCase();
    const state = new ClusterState(playback);
    // Events happen at whole microseconds. Adding half a microsecond puts each sample between events, so that
    // the order of simultaneous events does not matter.
    const times = Array.from({ length: 40 }, (_, index) => (index * playback.endSeconds) / 40 + 0.000_000_5);
    for (const seconds of [...times, ...times.toReversed()]) {
      state.moveTo(seconds);
      const on = state.podsOn.map((pods) => pods.toSorted((a, b) => a - b));
      expect({ on, waiting: state.waiting }, `at ${seconds} s`).toEqual(byTables(run, playback, seconds));
    }
    expect(state.podState.includes(POD.waiting)).toBe(state.waiting > 0);
    expect(playback.failures.map(({ nodes }) => nodes.length)).toEqual([1]);
  });
});

describe("the node:path shim", () => {
  it("returns the same results as node:path", () => {
    const paths = [
      "",
      ".",
      "a",
      "a/b.yaml",
      "./a//b/",
      "a/../b",
      "../a",
      "a/../../b",
      "/",
      "/a",
      "/a/../..",
      "a/b/../c",
    ];
    for (const one of paths) {
      expect(path.normalize(one), `normalize ${one}`).toBe(nodePath.posix.normalize(one));
      expect(path.dirname(one), `dirname ${one}`).toBe(nodePath.posix.dirname(one));
      expect(path.basename(one), `basename ${one}`).toBe(nodePath.posix.basename(one));
      for (const other of paths) {
        expect(path.join(one, other), `join ${one} ${other}`).toBe(nodePath.posix.join(one, other));
        if (!`${one}${other}`.includes("..") && path.isAbsolute(one) === path.isAbsolute(other))
          expect(path.relative(one, other), `relative ${one} ${other}`).toBe(
            nodePath.posix.relative(one, other),
          );
      }
    }
  });
});
