/**
 * Compares one run of three clusters with three runs of one cluster each, which have the same nodes, pods, users and
 * failures. The memory is the heap that the finished runs and their tables hold.
 */
import { runModel, tablesOf } from "../src/cluster/simulate.ts";
import { collectGarbage, cpuSeconds } from "./measure.ts";
import { deployment, modelOf } from "./models.ts";
import { interleaved, measurements } from "./report.ts";

const CENTRES = ["a", "b", "c"];
const [NODES, APPLICATIONS, REPLICAS] = [30, 15, 20];
const ROUNDS = 5;

const names = Array.from({ length: APPLICATIONS }, (_, nth) => `app-${nth}`);
const objects = names.flatMap((name) => [
  deployment(name, REPLICAS, { cpuMilli: 1_000, mebibytes: 2_048 }),
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 80 }] },
  },
]);

/** Each centre has a cluster, in which a rack loses power for 20 minutes. */
function scenarioOf(centres: readonly string[]) {
  const nodePools = [{ name: "web", count: NODES, allocatable: { cpu: "16", memory: "64Gi" } }];
  const from = Object.fromEntries(centres.map((centre) => [centre, "100/s"]));
  return modelOf(
    {
      warmUp: "5m",
      horizon: "1h",
      topology: {
        sites: centres.map((name) => ({ name: `site-${name}`, centres: [{ name, racks: 5, nodePools }] })),
      },
      clusters: centres.map((name) => ({ name, centres: [name] })),
      workload: { manifests: ["apps.yaml"], traffic: names.map((service) => ({ service, from })) },
      failures: centres.map((centre) => ({
        kind: "power",
        scope: { rack: `${centre}-r1` },
        at: `${10 + 5 * CENTRES.indexOf(centre)}m`,
        for: "20m",
      })),
    },
    objects,
  );
}

const counters: Record<string, number> = {};
const heapBytes: Record<string, number> = {};

function contender(name: string, scenarios: readonly ReturnType<typeof scenarioOf>[]): () => number {
  return () => {
    collectGarbage();
    const kept: { readonly steps: number; readonly pods: number; readonly held: unknown }[] = [];
    const seconds = cpuSeconds(() => {
      for (const { model, policy } of scenarios) {
        const simulated = runModel(model, policy, 0);
        const tables = tablesOf(simulated, model, 0);
        const running = tables.pods.filter(({ node, endedUs }) => node !== "" && endedUs === null);
        kept.push({ steps: tables.steps, pods: running.length, held: [simulated, tables] });
      }
    });
    counters[`${name}Steps`] = kept.reduce((sum, { steps }) => sum + steps, 0);
    counters[`${name}Pods`] = kept.reduce((sum, { pods }) => sum + pods, 0);
    const holding = liveBytes();
    kept.length = 0;
    heapBytes[name] = holding - liveBytes();
    counters[`${name}HeapBytes`] = heapBytes[name];
    return seconds * 1e6;
  };
}

/** V8 keeps some objects for a few collections after their last use. */
function liveBytes(): number {
  for (let collection = 0; collection < 3; collection++) collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const medianUs = await interleaved(ROUNDS, {
  together: contender("together", [scenarioOf(CENTRES)]),
  apart: contender(
    "apart",
    CENTRES.map((centre) => scenarioOf([centre])),
  ),
});
const of = { clusters: CENTRES.length, nodes: NODES, pods: APPLICATIONS * REPLICAS };
const agrees = counters.togetherPods === counters.apartPods;
measurements.push({ bench: "clusters", of, medianUs, rounds: ROUNDS, counters, agrees });
const ratioOf = ({ together = 0, apart = 1 }: Record<string, number>): string =>
  (together / apart).toFixed(2);
console.log(
  `three clusters in one run take ${ratioOf(medianUs)} times the CPU time and ${ratioOf(heapBytes)} times the memory of three runs`,
);
