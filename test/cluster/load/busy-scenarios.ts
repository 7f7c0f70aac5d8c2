/** Small scenarios with `busy`: four pods of web, each on a node with one core, and 100 requests a second. */
import type { Mapping } from "../fuzz/combinations/draft.ts";

export function workloadOf(
  name: string,
  replicas: number,
  container: Mapping = {},
  pod: Mapping = {},
  kind = "Deployment",
): Mapping[] {
  const labels = { app: name };
  const containers = [{ name: "main", image: "app:1", resources: { requests: { cpu: "1" } }, ...container }];
  const template = { metadata: { labels }, spec: { containers, ...pod } };
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata: { name },
      spec: { replicas, selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: labels, ports: [{ port: 80 }] },
    },
  ];
}

export const USERS = { service: "default/web", from: { a: "100/s" } };

export function busyScenario(workload: Mapping = {}, spec: Mapping = {}, pool: Mapping = {}): string {
  const nodePools = [{ name: "app", count: 2, allocatable: { cpu: "1", memory: "8Gi" }, ...pool }];
  return JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "busy" },
    spec: {
      warmUp: "1m",
      horizon: "12m",
      topology: {
        sites: [{ name: "city", centres: ["a", "b"].map((name) => ({ name, nodePools })) }],
        links: [{ between: ["a", "b"], oneWay: "1ms" }],
      },
      ...(spec.clusters === undefined && { controlPlane: { etcd: { members: { a: 1 } } } }),
      workload: { objects: workloadOf("web", 4), traffic: [USERS], load: [{ busy: "60%" }], ...workload },
      ...spec,
    },
  });
}
