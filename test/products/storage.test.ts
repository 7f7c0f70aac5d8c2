/** Checks what the storage products make of a StorageClass. The simulator sees only these traits. */
import { describe, expect, it } from "vitest";
import type { StorageClass } from "../../src/kube/api/storage.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { KnownProducts } from "../../src/kube/read/products.ts";
import { reducedByProduct, reducedManifest } from "../../src/kube/read/reduce/reduce.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { volumeRuleOf } from "../../src/scenario/storage/volume-rules.ts";

const PROVISIONERS = [
  "driver.longhorn.io",
  "pxd.portworx.com",
  "rook-ceph.rbd.csi.ceph.com",
  "cephfs.csi.ceph.com",
];
const DELETION_POLICY = {
  apiVersion: "longhorn.io/v1beta2",
  kind: "Setting",
  metadata: { name: "node-down-pod-deletion-policy" },
  value: "delete-statefulset-pod",
};

function classOf(provisioner: string, parameters = {}, ...others: object[]): StorageClass {
  const manifest = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "data" } };
  const text = [{ ...manifest, provisioner, parameters }, ...others]
    .map((object) => JSON.stringify(object))
    .join("\n---\n");
  const problems = new Problems();
  const [storageClass] = readManifests(readYaml(text, "storage.yaml", problems), problems, {
    products: KNOWN_PRODUCTS,
  });
  if (storageClass?.kind !== "StorageClass") throw new Error("expected a StorageClass");
  return storageClass;
}

describe("the storage products", () => {
  it("name the parameters that a reduced copy of a class keeps", () => {
    const products = new KnownProducts([
      { storageDriver: { provisioners: /example/, parameters: ["copies"] } },
    ]);
    const parameters = { copies: "2", type: "fast", numberOfReplicas: "2", password: "secret" };
    const manifest = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", parameters };
    expect(reducedManifest(manifest, products).parameters).toEqual({ copies: "2", type: "fast" });
    expect(reducedManifest(manifest, KNOWN_PRODUCTS).parameters).toEqual({
      numberOfReplicas: "2",
      type: "fast",
    });
  });

  it.each(PROVISIONERS)("leave %s to one of them, whose volumes work in every zone", (provisioner) => {
    expect(
      KNOWN_PRODUCTS.storageDrivers.filter(({ provisioners }) => provisioners.test(provisioner)),
    ).toHaveLength(1);
    expect(classOf(provisioner)).toMatchObject({ isNetworkStorage: true, replication: "allZones" });
  });

  it.each(PROVISIONERS)("have a rule for the replicas that they find in a class of %s", (provisioner) => {
    const storageClass = classOf(provisioner);
    expect(volumeRuleOf(storageClass) === undefined).toBe(storageClass.replicas === undefined);
  });

  it("say which of their drivers attach no volumes", () => {
    expect(PROVISIONERS.filter((provisioner) => classOf(provisioner).skipsAttach)).toEqual([
      "cephfs.csi.ceph.com",
    ]);
  });

  it("apply a global setting only to their own classes", () => {
    expect(classOf("driver.longhorn.io", {}, DELETION_POLICY).podDeletion?.ownerKinds).toEqual([
      "StatefulSet",
    ]);
    expect(classOf("pxd.portworx.com", {}, DELETION_POLICY)).toEqual(classOf("pxd.portworx.com"));
  });

  it("delete no pod whose node has the only replica of its volume", () => {
    expect(classOf("driver.longhorn.io", { numberOfReplicas: "1" }, DELETION_POLICY)).toMatchObject({
      isOnNodeOfPod: true,
      podDeletion: { ownerKinds: [] },
    });
  });

  it("keep derived settings in a reduced copy, but not where only verbatim fields may be", () => {
    const pool = {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephBlockPool",
      metadata: { name: "fast" },
      spec: { replicated: { size: 3 }, deviceClass: "ssd" },
    };
    expect(reducedByProduct(pool, KNOWN_PRODUCTS)?.spec).toEqual({
      failureDomain: "host",
      replicated: { size: 3, replicasPerFailureDomain: 1 },
      parameters: { min_size: "2" },
    });
    expect(reducedByProduct(pool, KNOWN_PRODUCTS, { onlyVerbatim: true })).toBeUndefined();
  });
});
