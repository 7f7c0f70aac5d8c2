/** Recorded runs of small scenarios. */
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import type { RunOptions } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { type Playback, playbackOf } from "../../../src/report/playback/playback.ts";
import { compiledOf } from "../../cluster/scenarios.ts";

interface Parts {
  /** The items of `spec.failures`. */
  readonly failures?: string;
  readonly controlPlane?: string;
  /** Further fields of `spec`. */
  readonly spec?: string;
  /** The items of `workload.load`. */
  readonly load?: string;
  /** Further items of `workload.objects`. */
  readonly objects?: string;
}

const zone = (name: string): string =>
  `{ name: ${name}, racks: 1, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }`;

export function workload(kind: string, name: string, replicas: number, requests: string): string {
  const labels = `{ app: ${name} }`;
  const spread = `{ maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: ${labels} } }`;
  const pod = `{ topologySpreadConstraints: [${spread}], containers: [{ name: main, image: app, resources: { requests: { ${requests} } } }] }`;
  const service = kind === "StatefulSet" ? `serviceName: ${name}, ` : "";
  return `{ apiVersion: apps/v1, kind: ${kind}, metadata: { name: ${name} }, spec: { replicas: ${replicas}, ${service}selector: { matchLabels: ${labels} }, template: { metadata: { labels: ${labels} }, spec: ${pod} } } }`;
}

/** Zones a, b and c have two nodes each and a third of the traffic. The Deployment `web` has a pod on each node. */
export function scenarioText({
  failures = "",
  controlPlane = "etcd: { members: { a: 1, b: 1, c: 1 } }",
  spec = "",
  load = "",
  objects = "",
}: Parts): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: zones }
spec:
  replications: 3
  warmUp: 30s
  horizon: 5m
  topology: { regions: [{ name: eu, zones: [${["a", "b", "c"].map(zone).join(", ")}] }] }
  controlPlane: { apiServer: { defaultUnreachableTolerationSeconds: 20 }, ${controlPlane} }
  failures: [${failures}]
  ${spec}
  workload:
    ${load === "" ? "" : `load: [${load}]`}
    traffic: [{ service: default/web, from: { a: 100/s, b: 100/s, c: 100/s } }]
    objects: [
      ${workload("Deployment", "web", 6, "cpu: 500m, memory: 1Gi")},
      { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } },
      ${objects}
      ]
`;
}

export function simulated(parts: Parts, options: RunOptions, replication = 0): Replication {
  const { model, policies } = compiledOf(scenarioText(parts));
  return simulate(model, present(policies[0], "there is a policy"), replication, options);
}

export function recorded(parts: Parts): { readonly run: Replication; readonly playback: Playback } {
  const run = simulated(parts, { playback: true, events: true });
  return { run, playback: present(playbackOf(run), "the run was recorded") };
}
