/** A scenario with a burst of writes, in which every pod has only one node to go to. */
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { compiledOf } from "./scenarios.ts";

const CENTRES = ["a", "b", "c"];

export interface Burst {
  /** The entries of the scenario's lists, separated by commas. */
  readonly failures: string;
  readonly actors?: string;
  /** The size to which each centre's Deployment is scaled in minute 3. */
  readonly replicas: number;
  readonly etcd?: string;
  /** The one-way delay to centre c. */
  readonly remote?: string;
}

export function burstScenario({
  failures,
  actors = "",
  replicas,
  etcd = "members: { a: 1, b: 1, c: 1 }",
  remote = "15ms",
}: Burst): ScenarioModel {
  const pool = 'nodePools: [{ name: w, count: 1, allocatable: { cpu: "8", memory: 8Gi } }]';
  const scale = (centre: string) =>
    `{ name: scale-${centre}, at: 3m, do: [{ scale: { of: deployment/default/${centre}, replicas: ${replicas} } }] }`;
  return compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: burst }
spec:
  warmUp: 1m
  horizon: 14m
  topology:
    sites: [{ name: m, centres: [${CENTRES.map((name) => `{ name: ${name}, ${pool} }`)}] }]
    links: [{ between: [a, c], oneWay: ${remote} }, { between: [b, c], oneWay: ${remote} }]
  controlPlane: { etcd: { ${etcd} }, apiServers: { a: 1, b: 1, c: 1 } }
  workload:
    manifests: [web.yaml]
    traffic: [${CENTRES.map((name) => `{ service: default/${name}, from: { b: 10/s } }`)}]
  failures: [${failures}]
  actors: [${[...CENTRES.map(scale), actors].filter(Boolean)}]`,
    { "web.yaml": CENTRES.map(workloadIn).join("\n---") },
  );
}

function workloadIn(name: string): string {
  return `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { nodeSelector: { topology.kubernetes.io/zone: ${name} }, containers: [{ name: web, image: web }] }
---
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${name} }, ports: [{ port: 80 }] }`;
}
