/** Small scenarios for the tests of `--each-failure`. */
import { resolve } from "node:path";
import { withUnwritten } from "../../../src/experiments/input/files.ts";
import { openScenario } from "../../../src/experiments/input/open-scenario.ts";
import type { ScenarioOptions } from "../../../src/experiments/input/options.ts";
import { compileWithFailures } from "../../../src/outages/compile-failures.ts";

export const pool = (count: number): string =>
  `nodePools: [{ name: w, count: ${count}, allocatable: { cpu: "8", memory: 32Gi } }]`;
export const oneZone = (count: number): string =>
  `{ regions: [{ name: eu, zones: [{ name: a, ${pool(count)} }] }] }`;
export const TWO_REGIONS = `{ regions: [
    { name: eu, zones: [{ name: a, racks: 1, ${pool(2)} }, { name: b, racks: 1, ${pool(1)} }] },
    { name: us, zones: [{ name: c, ${pool(1)} }] } ] }`;

export function workload(kind: string, name: string, replicas: number): string {
  return `
      - apiVersion: apps/v1
        kind: ${kind}
        metadata: { name: ${name} }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: ${name} } }
          template:
            metadata: { labels: { app: ${name} } }
            spec: { containers: [{ name: main, image: "app:1", resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { app: ${name} }, ports: [{ port: 80 }] } }`;
}

export function scenario(topology: string, more = "", objects = workload("Deployment", "web", 2)): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  warmUp: 30s
  horizon: 10m
  controlPlane: { managed: true }
  topology: ${topology}
  workload:
    defaultTraffic: { rate: 10/s }
    objects:${objects}
${more}`;
}

export async function compiledFrom(text: string, options: ScenarioOptions = { eachFailure: true }) {
  const file = resolve("compiled.yaml");
  return compileWithFailures(
    await openScenario(file, options, "all", withUnwritten(new Map([[file, text]]))),
  );
}
