/** A scenario with three zones, a control plane in a fourth, and the manifests of one application. */

import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { pairedRunsOf } from "../../../src/cluster/simulate.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

export const DB = "statefulset/default/db";

/** A workload whose pods may run only in these zones, one in each. */
export function workload(
  name: string,
  zones: readonly string[],
  more: { kind?: string; metadata?: object; container?: object } = {},
) {
  const labels = { app: name };
  const zone = "topology.kubernetes.io/zone";
  const affinity = {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: zone, operator: "In", values: zones }] }],
      },
    },
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: zone, labelSelector: { matchLabels: labels } },
      ],
    },
  };
  return {
    apiVersion: "apps/v1",
    kind: more.kind ?? "StatefulSet",
    metadata: { name, ...more.metadata },
    spec: {
      replicas: zones.length,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { affinity, containers: [{ name: "main", image: "example", ...more.container }] },
      },
    },
  };
}

/** Returns a StatefulSet whose pods each have a volume, and its StorageClass `disk`. */
export function withVolumes(set: { readonly spec: object }): object[] {
  const spec = {
    storageClassName: "disk",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  return [
    { ...set, spec: { ...set.spec, volumeClaimTemplates: [{ metadata: { name: "data" }, spec }] } },
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "disk" },
      provisioner: "disk.example",
      volumeBindingMode: "WaitForFirstConsumer",
    },
  ];
}

export function service(name: string, selector: object) {
  return { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector, ports: [{ port: 80 }] } };
}

export function scenarioText(
  objects: readonly object[],
  spec: object = {},
  traffic: readonly string[] = [],
): string {
  const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi" } }];
  const centres = [...["a", "b", "c"].map((name) => ({ name, nodePools })), { name: "control" }];
  const links = [
    { between: ["a", "b"], oneWay: "1ms" },
    { between: ["a", "c"], oneWay: "10ms" },
    { between: ["b", "c"], oneWay: "10ms" },
  ];
  const controlPlane = {
    etcd: { members: { control: 1 } },
    apiServers: { control: 1 },
    controllerManager: { instances: ["control"] },
    scheduler: { instances: ["control"] },
  };
  const whole = {
    warmUp: "2m",
    horizon: "20m",
    topology: { sites: [{ name: "site", centres }], links },
    controlPlane,
    workload: { objects, traffic: traffic.map((name) => ({ service: name, from: { c: "10/s" } })) },
    ...spec,
  };
  return JSON.stringify(
    { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "test" }, spec: whole },
    null,
    1,
  );
}

/** Runs a scenario, with all invariants checked. The users enter in zone c. */
export const run = runner({ isPaired: true });

/** Like {@link run}, without the further runs that decide which failure or runbook caused or ended an outage. */
export const runUnpaired = runner({ isPaired: false });

function runner({ isPaired }: { readonly isPaired: boolean }) {
  return (objects: readonly object[], spec: object, traffic: readonly string[] = ["db"], replication = 0) => {
    const compiled = compiledOf(scenarioText(objects, spec, traffic));
    const { cluster } = clusterOf(compiled, replication);
    cluster.sim.run(compiled.model.horizonUs);
    const policy = present(compiled.policies[0], "a scenario has a policy");
    const paired = isPaired
      ? pairedRunsOf(compiled.model, policy, replication, {}, registryWith())
      : undefined;
    return outcomeOf(cluster.results(replication, paired));
  };
}

function outcomeOf(result: Replication) {
  const metric = (name: string, of = DB) =>
    present(
      result.metrics.find((one) => one.metric === name && one.of === of),
      `${name} is reported for ${of}`,
    );
  return {
    result,
    metric,
    /** The length of a full outage that would lose as many requests. */
    outageSeconds: (name = "db") => metric("requestsLost", `service/default/${name}`).value / 10,
    causes: (result.conditions ?? [])
      .filter(({ condition }) => condition === "noQuorum" || condition === "noPrimary")
      .map(({ condition, cause }) => `${condition}/${cause}`),
    primaries: (result.events ?? []).filter(({ kind, atUs }) => kind === "Primary" && atUs > 120 * SECOND),
  };
}
