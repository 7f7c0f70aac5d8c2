/** Tests that a pod follows a disk that spans zones. */
import { describe, expect, it } from "vitest";
import type { CheckSettings } from "../../src/check/types.ts";
import { withReplicaZone } from "../../src/kube/api/storage.ts";
import { completeSnapshot } from "../../src/kube/rules/snapshot/complete.ts";
import { objectsOf } from "../kube/helpers.ts";
import { assessed } from "./harness.ts";

const CLAIM = "accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } }";
const storageClass = (parameters: string): string =>
  `{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: default }, provisioner: disk.example.com, volumeBindingMode: WaitForFirstConsumer, parameters: { ${parameters} } }`;
const APP = [
  "{ apiVersion: apps/v1, kind: Deployment, metadata: { name: wiki }, spec: { strategy: { type: Recreate }, selector: { matchLabels: { app: wiki } }, template: { metadata: { labels: { app: wiki } }, spec: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }], containers: [{ name: c, image: i }] } } } }",
  `{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data }, spec: { storageClassName: default, ${CLAIM} } }`,
  "{ apiVersion: v1, kind: Service, metadata: { name: wiki }, spec: { selector: { app: wiki }, ports: [{ port: 80 }] } }",
];

describe("a zone outage", () => {
  it.each<[string, string[], CheckSettings["cluster"], boolean]>([
    ["a zonal disk", [storageClass("skuName: Premium_LRS")], {}, true],
    ["a zone-redundant disk", [storageClass("skuName: Premium_ZRS")], {}, false],
    ["a regional disk", [storageClass("replication-type: regional-pd")], {}, false],
    ["a built-in class of AKS", [], { provider: "aks" }, false],
  ])(
    "keeps the pod of a zonal disk Pending, and makes any other wait for the detach: %s",
    async (_, classes, cluster, isZonal) => {
      const { findings } = await assessed([...APP, ...classes].join("\n---\n"), { cluster });
      const { why } = findings.find(({ trial }) => trial.kind === "zoneOutage") ?? {};
      expect(why).toContain(isZonal ? "mounted" : "attached");
      expect(why).toMatchSnapshot();
    },
  );
});

describe("a replicated disk", () => {
  it("has its second copy in the next zone", () => {
    const zones = ["c", "a", "b", "a"];
    expect(["a", "c"].map((zone) => withReplicaZone(zone, zones))).toEqual([
      ["a", "b"],
      ["c", "a"],
    ]);
  });

  it.each([
    ["type: pd-ssd", ["a"]],
    ["replication-type: regional-pd", ["a", "b"]],
    ["skuname: StandardSSD_ZRS", undefined],
  ])("that a snapshot lacks has the zones of its class: %s", (parameters, zones) => {
    const objects = [
      storageClass(parameters),
      ...["a", "b", "c"].map(
        (zone) =>
          `{ apiVersion: v1, kind: Node, metadata: { name: ${zone}, labels: { topology.kubernetes.io/zone: ${zone} } } }`,
      ),
      `{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data }, spec: { storageClassName: default, volumeName: v, ${CLAIM} }, status: { phase: Bound } }`,
      "{ apiVersion: v1, kind: Pod, metadata: { name: p }, spec: { nodeName: a, containers: [{ name: c, image: i }], volumes: [{ name: d, persistentVolumeClaim: { claimName: data } }] }, status: { phase: Running } }",
    ];
    const volumes = completeSnapshot(objectsOf(objects.join("\n---\n"))).objects.filter(
      (one) => one.kind === "PersistentVolume",
    );
    expect(volumes.map(({ nodeAffinity }) => nodeAffinity?.[0]?.matchExpressions[0]?.values)).toEqual([
      zones,
    ]);
  });
});
