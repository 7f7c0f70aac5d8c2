import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { compiledOf } from "../scenarios.ts";

/** Returns five minutes of a cluster with the centres `a` and `b` in the site `city`, and `far`. It runs `web`. */
export function stretchedEtcd(fields: object, members: object = { a: 1, b: 1, far: 1 }): ScenarioModel {
  const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "8Gi" } }];
  const sites = [
    { name: "city", centres: ["a", "b"].map((name) => ({ name, nodePools })) },
    { name: "remote", centres: [{ name: "far", nodePools }] },
  ];
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web" }] } };
  const web = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web" },
    spec: { replicas: 2, selector: { matchLabels: labels }, template },
  };
  const spec = {
    warmUp: "30s",
    horizon: "5m",
    topology: { sites },
    controlPlane: { etcd: { members } },
    workload: { objects: [web] },
    ...fields,
  };
  return compiledOf(
    JSON.stringify({
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Scenario",
      metadata: { name: "cut" },
      spec,
    }),
  );
}
