import { describe, expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import {
  placeOf,
  reducedSnapshot,
  renderManifests,
  type Snapshot,
  unlabelledNodeCount,
} from "../../src/kube/read/snapshot.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { expectProblems, objectsOf, readSnapshot } from "./helpers.ts";

/** Shortened output of `kubectl get nodes,pods,deployments,replicasets,configmaps,namespaces -A -o yaml`. */
const SNAPSHOT = `apiVersion: v1
items:
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2025-01-01T00:00:00Z"
    labels:
      kubernetes.io/hostname: n1
      topology.kubernetes.io/region: metro
      topology.kubernetes.io/zone: production
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:metadata:
          f:labels:
            .: {}
            k:{"type":"Ready"}: {}
      manager: kubelet
      operation: Update
    name: n1
    resourceVersion: "17"
    uid: 7f3c
  spec:
    podCIDR: 10.0.0.0/24
  status:
    allocatable:
      cpu: "16"
      memory: 64Gi
      pods: "110"
    conditions:
    - status: "True"
      type: Ready
    nodeInfo:
      kubeletVersion: v1.34.1
- apiVersion: v1
  kind: Node
  metadata:
    name: n2
    uid: 8a
  status:
    capacity:
      cpu: "8"
      memory: 32Gi
    conditions:
    - status: Unknown
      type: Ready
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: "3"
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"apps/v1","kind":"Deployment"}
    name: web
    namespace: shop
    uid: d1
  spec:
    replicas: 1
    selector:
      matchLabels:
        app: web
    template:
      metadata:
        creationTimestamp: null
        labels:
          app: web
      spec:
        containers:
        - image: web:1
          name: web
          resources:
            requests:
              cpu: 250m
        restartPolicy: Always
  status:
    replicas: 1
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    name: web-1
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: Deployment
      name: web
      uid: d1
  spec:
    replicas: 1
    selector:
      matchLabels:
        app: web
    template:
      metadata:
        labels:
          app: web
      spec:
        containers:
        - name: web
- apiVersion: v1
  kind: Pod
  metadata:
    generateName: web-1-
    labels:
      app: web
    name: web-1-abc
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      controller: true
      kind: ReplicaSet
      name: web-1
      uid: r1
  spec:
    containers:
    - name: web
    nodeName: n1
    priority: 0
  status:
    conditions:
    - status: "True"
      type: Ready
    phase: Running
- apiVersion: v1
  kind: Pod
  metadata:
    name: alone
    namespace: shop
  spec:
    containers:
    - name: web
    nodeName: n1
  status:
    phase: Running
- apiVersion: v1
  kind: Pod
  metadata:
    name: ended
    namespace: shop
  spec:
    containers:
    - name: web
  status:
    phase: Succeeded
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: a
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: b
- apiVersion: v1
  kind: Secret
  metadata:
    name: c
kind: List
metadata:
  resourceVersion: ""
`;

function read(text: string): { snapshot: Snapshot; problems: readonly Problem[] } {
  const problems = new Problems();
  const snapshot = readSnapshot(text, "cluster.yaml", problems);
  return { snapshot, problems: problems.list() };
}

describe("A snapshot", () => {
  const { snapshot, problems } = read(SNAPSHOT);

  it("gives its objects and bound pods, and lists each ignored kind once", () => {
    expect(snapshot.objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).toEqual([
      "Node n1",
      "Node n2",
      "Deployment web",
      "ReplicaSet web-1",
      "Pod web-1-abc",
      "Pod alone",
      "Pod ended",
    ]);
    expect(snapshot.objects[4]).toMatchObject({
      spec: { nodeName: "n1" },
      status: { phase: "Running", ready: true },
    });
    expect(snapshot.objects[1]).toMatchObject({ ready: false });
    expect(problems).toMatchObject([
      {
        file: "cluster.yaml",
        severity: "warning",
        message: expect.stringContaining("2 ConfigMap, 1 Secret"),
      },
    ]);
  });

  it("gives the same result from JSON", () => {
    const [document] = readYaml(SNAPSHOT, "f", new Problems());
    expect(read(JSON.stringify(document?.data, null, 4)).snapshot).toEqual(snapshot);
  });

  it("takes regions and zones from the node labels", () => {
    expect(snapshot.objects.filter((object) => object.kind === "Node").map(placeOf)).toEqual([
      { region: "metro", zone: "production" },
      { region: "region-1", zone: "zone-1" },
    ]);
    expect(unlabelledNodeCount(snapshot.objects)).toBe(1);
  });

  it("is rendered as manifests without owned pods or server-side fields", () => {
    const files = reducedSnapshot(snapshot, KNOWN_PRODUCTS).flatMap(renderManifests);
    expect(files.map(({ path }) => path)).toEqual(["nodes.yaml", "deployments.yaml", "pods.yaml"]);
    const text = files.map((file) => file.text).join("---\n");
    expect(text).not.toMatch(/managedFields|resourceVersion|last-applied|revision|replicas: 1\n.*status/);
    const again = objectsOf(text);
    expect(again.map(({ metadata }) => metadata.name)).toEqual(["n1", "n2", "web", "alone"]);
    expect(again[1]).toMatchObject({
      ready: false,
      metadata: {
        labels: { "topology.kubernetes.io/zone": "zone-1", "topology.kubernetes.io/region": "region-1" },
      },
    });
    expect(again[2]).toMatchObject({ ...snapshot.objects[2], metadata: { annotations: {} } });
    expect(again[3]).toMatchObject({ spec: { nodeName: "n1" }, status: { phase: "Running" } });
  });

  it("keeps owned pods on their nodes if requested", () => {
    const text = reducedSnapshot(snapshot, KNOWN_PRODUCTS, { owned: true })
      .flatMap(renderManifests)
      .map((file) => file.text)
      .join("---\n");
    const again = objectsOf(text);
    expect(again.map(({ metadata }) => metadata.name)).toEqual([
      "n1",
      "n2",
      "web",
      "web-1",
      "web-1-abc",
      "alone",
    ]);
    expect(again[4]).toMatchObject({
      metadata: { ownerReferences: [{ kind: "ReplicaSet", name: "web-1", controller: true }] },
      status: { phase: "Running", ready: true },
    });
  });

  it("keeps a Job's status, so that a finished Job does not run again", () => {
    const text =
      "apiVersion: batch/v1\nkind: Job\nmetadata: {name: backup}\n" +
      "spec: {template: {spec: {restartPolicy: Never, containers: [{name: c}]}}}\n" +
      'status: {succeeded: 1, startTime: "2026-01-01T00:00:00Z", conditions: [{type: Complete, status: "True"}]}\n';
    const [file] = reducedSnapshot(read(text).snapshot, KNOWN_PRODUCTS).flatMap(renderManifests);
    const again = read(file?.text ?? "").snapshot.objects[0];
    expect(again).toMatchObject({ kind: "Job", status: { finished: "Complete", succeeded: 1, failed: 0 } });
  });

  it("writes the apiVersion for items of a typed list", () => {
    const text = JSON.stringify({
      apiVersion: "apps/v1",
      kind: "DeploymentList",
      items: [
        {
          metadata: { name: "web", namespace: "shop" },
          spec: {
            selector: { matchLabels: { app: "web" } },
            template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "web" }] } },
          },
        },
      ],
    });
    const [file] = reducedSnapshot(read(text).snapshot, KNOWN_PRODUCTS).flatMap(renderManifests);
    expect(file?.text).toMatch(/^# Do not deploy.*\napiVersion: apps\/v1\nkind: Deployment\n/);
  });

  it("is rejected if the file contains no objects", () => {
    expectProblems(read("").problems, ["cluster.yaml warning", "cluster.yaml error"]);
  });
});
