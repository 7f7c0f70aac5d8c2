/** Runs `--each-failure` and its challenge on small scenarios that exist only in memory. */

import { resolve } from "node:path";
import { openScenarioExperiment } from "../../../src/app/experiments/scenario-experiment.ts";
import { type ChallengeOptions, challengePlacements } from "../../../src/assessment/challenge/placements.ts";
import { startSampler } from "../../../src/assessment/challenge/screened-samples.ts";
import { present } from "../../../src/base/assert.ts";
import type { Micros } from "../../../src/base/units/time.ts";
import type { FailureModel } from "../../../src/cluster/model/failures.ts";
import { evaluateInMemory } from "../../../src/experiments/execution/in-memory.ts";
import type { Version } from "../../../src/experiments/input/derived-scenario.ts";
import { withUnwritten } from "../../../src/experiments/input/files.ts";
import { openScenario } from "../../../src/experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../../../src/experiments/input/options.ts";
import { compileWithFailures } from "../../../src/outages/compile-failures.ts";

export const ZONE = "topology.kubernetes.io/zone";
export const HOST = "kubernetes.io/hostname";
const FILE = resolve("challenged.yaml");

export function spread(name: string, topologyKey: string, whenUnsatisfiable: string, more = {}) {
  const labelSelector = { matchLabels: { app: name } };
  return {
    topologySpreadConstraints: [{ maxSkew: 1, topologyKey, whenUnsatisfiable, labelSelector, ...more }],
  };
}

export function rto(of: string, more = {}) {
  return { metric: "rto", of, atMost: "3m", over: "worst", under: ["anyCentre"], ...more };
}

/** `nodes` has the number of nodes in each centre. */
export function specOf(
  objects: readonly object[],
  more: object = {},
  workload: object = {},
  nodes: Readonly<Record<string, number>> = { a: 2, b: 2, c: 2 },
) {
  const centres = Object.entries(nodes).map(([name, count]) => ({
    name,
    nodePools: [{ name: "w", count, allocatable: { cpu: "8", memory: "32Gi" } }],
  }));
  return {
    warmUp: "2m",
    horizon: "10m",
    controlPlane: { managed: true },
    topology: { sites: [{ name: "city", centres }] },
    workload: { objects, defaultTraffic: { rate: "10/s" }, ...workload },
    ...more,
  };
}

export function textOf(spec: object): string {
  return JSON.stringify(
    { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "shop" }, spec },
    undefined,
    1,
  );
}

function filesOf(spec: object) {
  return withUnwritten(new Map([[FILE, textOf(spec)]]));
}

export function isCentreLoss({ kind, targets }: FailureModel): boolean {
  return kind === "power" && targets[0]?.kind === "centre";
}

export async function openedOf(spec: object, eachFailure: boolean) {
  const opened = await openScenario(FILE, { eachFailure, replications: 1 }, "first", filesOf(spec));
  return { opened, version: await compileWithFailures(opened) };
}

/** By default, it challenges only the loss of the first centre. */
export async function challengeOf(spec: object, options: Partial<ChallengeOptions> = {}, eachFailure = true) {
  const { opened, version } = await openedOf(spec, eachFailure);
  const defaults = {
    workers: 0,
    depth: "full",
    purpose: "comparison",
    isWanted: ({ name }: FailureModel) => name === "centre a lost",
  } as const;
  return present(
    await challengePlacements(opened, version, { ...defaults, ...options }),
    "nothing interrupts it",
  );
}

/** Returns the samples of both passes, with the shortages after every loss. */
export async function samplesOf(version: Version, atUs: Micros, workers = 0, rounds = 1) {
  const { ownPlacements, take } = await startSampler(
    version,
    { atUs, pool: { workers }, unoptimised: true },
    rounds,
  );
  return { ownPlacements, samples: (await take({ inNewCluster: [], afterHistory: [] })).samples };
}

/** Does what `seatrial run` does, without writing files. */
export async function resultOf(spec: object, options: ExperimentInputOptions = {}) {
  const input = { playback: false, ...options };
  const experiment = await openScenarioExperiment(FILE, input, "first", undefined, filesOf(spec));
  return (await evaluateInMemory(experiment, { workers: 0 })).details;
}
