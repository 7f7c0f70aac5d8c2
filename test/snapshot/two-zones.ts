import { compiledOf } from "../cluster/scenarios.ts";

/** Two zones with one node each, and a workload with two replicas. The zone a fails. */
export function twoZones(kind: string, podSpec: string, ...others: string[]) {
  const zone = (name: string) =>
    `{ name: ${name}, nodePools: [{ name: p, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }`;
  const template = `{ metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: i, resources: { requests: { cpu: "1" } } }], ${podSpec} } }`;
  const workload = `{ apiVersion: apps/v1, kind: ${kind}, metadata: { name: web }, spec: { replicas: 2, selector: { matchLabels: { app: web } }, template: ${template} } }`;
  return compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: displacement }
spec:
  warmUp: 1m
  horizon: 10m
  controlPlane: { managed: true }
  topology: { sites: [{ name: s, centres: [${zone("a")}, ${zone("b")}] }] }
  workload: { objects: [${[workload, ...others].join(", ")}] }
  failures: [{ at: 2m, kind: power, scope: { centre: a } }]
`);
}
