/**
 * Tests how a block volume is detached and attached when its pod moves to another node. The expected values
 * are derived from Kubernetes' pkg/controller/volume/attachdetach. In the harness, attaching takes 2 s and
 * detaching 1 s.
 */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { AttachableVolumes } from "../../../src/cluster/volumes/attachable.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import type { PodSpec } from "../../../src/kube/api/pods.ts";
import { Field } from "../../../src/kube/read/field.ts";
import { readStorageClass } from "../../../src/kube/read/kinds/volumes.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { NodeHarness } from "../node-harness.ts";

const meta = (name: string, namespace = "") => ({
  name,
  namespace,
  uid: "",
  labels: {},
  annotations: {},
  ownerReferences: [],
});

function claim(accessMode: "ReadWriteOnce" | "ReadWriteMany", storageClassName: string): KubernetesObject {
  const spec = {
    accessModes: [accessMode],
    storage: 1n,
    storageClassName,
    volumeMode: "Filesystem" as const,
  };
  return { kind: "PersistentVolumeClaim", metadata: meta("data", "default"), spec };
}

/** The reader finds out what the name of a provisioner means. */
function storageClass(provisioner: string): KubernetesObject {
  const manifest = { metadata: { name: "block" }, provisioner, volumeBindingMode: "WaitForFirstConsumer" };
  const [document] = readYaml(JSON.stringify(manifest), "class.yaml", new Problems());
  const field = Field.root(present(document, "the manifest of the class"), new Problems());
  return readStorageClass(field, { products: KNOWN_PRODUCTS });
}

const OBJECTS = [storageClass("ebs.csi.aws.com"), claim("ReadWriteOnce", "block")];
const DATA: Partial<PodSpec> = { volumes: [{ name: "data", claimName: "data" }] };

/** Pod `old` runs on node 0. At 100 s it is deleted, and `new` is bound to node 1. */
function harness(): NodeHarness {
  const nodes = new NodeHarness({ zones: [2], objects: OBJECTS });
  nodes.at(0, () => nodes.lead());
  nodes.at(1, () => nodes.pod(0, DATA, { name: "old" }));
  nodes.at(100, () => {
    nodes.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND });
    nodes.pod(1, DATA, { name: "new" });
  });
  return nodes;
}

describe("a block volume", () => {
  it("is attached before its pod starts, and moves to the next pod's node once the old node has unmounted it", () => {
    const { run, when } = bound(harness());
    run(130);
    // The pod is bound at 1 s and its volume is attached 2 s later. The sandbox, the image pull and the
    // container start then take 0.5 s each.
    expect(when("podStatus old on 0 Running ready")[0]).toBeCloseTo(4.5, 1);
    // The old pod is deleted at 100 s and exits 1 s later. Its node reports the unmount within 10 s.
    // Detaching then takes 1 s, attaching 2 s and starting the new pod 1.5 s.
    const [ready] = when("podStatus new on 1 Running ready");
    expect(ready).toBeGreaterThan(105.5);
    expect(ready).toBeLessThan(115.6);
  });

  it("stays on an unreachable node until six minutes after its pod is removed", () => {
    const nodes = harness();
    const { run, when } = bound(nodes);
    nodes.at(50, () => nodes.powerOff(0));
    nodes.at(95, () => nodes.apply({ type: "nodeReady", node: 0, ready: "Unknown" }));
    nodes.at(600, () => nodes.apply({ type: "removePod", pod: 0 }));
    run(959);
    expect(when("new on 1 Running")).toEqual([]);
    run(970);
    expect(when("podStatus new on 1 Running ready")[0]).toBeCloseTo(964.5, 1);
  });

  it("is detached as soon as its node is marked out of service and the old pod is removed", () => {
    const nodes = harness();
    const { run, when } = bound(nodes);
    const key = "node.kubernetes.io/out-of-service";
    nodes.at(50, () => nodes.powerOff(0));
    nodes.at(95, () => nodes.apply({ type: "nodeReady", node: 0, ready: "Unknown" }));
    nodes.at(150, () =>
      nodes.apply({
        type: "nodeTaints",
        node: 0,
        add: [{ key, value: "", effect: "NoExecute" }],
        remove: [],
      }),
    );
    run(200);
    const [gone] = when("podRemoved old");
    expect(gone).toBeLessThan(171);
    expect(when("podStatus new on 1 Running ready")[0]).toBeCloseTo((gone ?? 0) + 4.5, 1);
  });
});

describe("whether a volume attaches to one node at a time", () => {
  it.each([
    ["a block device", "ReadWriteOnce", "ebs.csi.aws.com", true],
    ["a volume for many writers", "ReadWriteMany", "ebs.csi.aws.com", false],
    ["a network share for one writer", "ReadWriteOnce", "efs.csi.aws.com", false],
    ["an NFS share from an external provisioner", "ReadWriteOnce", "cluster.local/nfs-client", false],
    ["a local directory", "ReadWriteOnce", "rancher.io/local-path", false],
  ] as const)("%s: %s of %s: %s", (_, accessMode, provisioner, attached) => {
    const volumes = new AttachableVolumes([storageClass(provisioner), claim(accessMode, "block")]);
    const pod = new NodeHarness({ zones: [1] }).pod(0, DATA);
    expect(volumes.of(pod)).toEqual(attached ? ["default/data"] : []);
  });
});

function bound(nodes: NodeHarness) {
  return { run: (seconds: number) => nodes.run(seconds), when: (text: string) => nodes.when(text) };
}
