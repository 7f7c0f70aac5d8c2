/** Block volumes that follow their pods, by hand from pkg/controller/volume/attachdetach. Attaching takes 2 s, detaching 1 s. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.js";
import { AttachableVolumes } from "../../../src/cluster/volumes/attachable.js";
import type { KubernetesObject, PodSpec } from "../../../src/kube/api/objects.js";
import { NodeHarness } from "../node-harness.js";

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

function storageClass(provisioner: string): KubernetesObject {
  return {
    kind: "StorageClass",
    metadata: meta("block"),
    provisioner,
    volumeBindingMode: "WaitForFirstConsumer",
    allowedTopologies: [],
    isDefault: false,
  };
}

const OBJECTS = [storageClass("ebs.csi.aws.com"), claim("ReadWriteOnce", "block")];
const DATA: Partial<PodSpec> = { volumes: [{ name: "data", claimName: "data" }] };

/** Pod `old` runs on node 0; at 100 s `new` is bound to node 1, and `old` is told to go. */
function harness(): NodeHarness {
  const made = new NodeHarness({ zones: [2], objects: OBJECTS });
  made.at(0, () => made.lead());
  made.at(1, () => made.pod(0, DATA, { name: "old" }));
  made.at(100, () => {
    made.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND });
    made.pod(1, DATA, { name: "new" });
  });
  return made;
}

describe("a block volume", () => {
  it("is attached before its pod starts, and follows it when the old node has let it go", () => {
    const { run, when } = bound(harness());
    run(130);
    // Attached 2 s after the binding, then three stages of 0.5 s.
    expect(when("podStatus old on 0 Running ready")[0]).toBeCloseTo(4.5, 1);
    // Ends after 1 s; its node says so within 10 s; 1 s and 2 s to detach and attach, 1.5 s to start.
    const [ready] = when("podStatus new on 1 Running ready");
    expect(ready).toBeGreaterThan(105.5);
    expect(ready).toBeLessThan(115.6);
  });

  it("stays for six minutes with a node that says nothing, and is then taken from it by force", () => {
    const made = harness();
    const { run, when } = bound(made);
    made.at(50, () => made.powerOff(0));
    made.at(95, () => made.apply({ type: "nodeReady", node: 0, ready: "Unknown" }));
    run(459);
    expect(when("new on 1 Running")).toEqual([]);
    run(470);
    expect(when("podStatus new on 1 Running ready")[0]).toBeCloseTo(464.5, 1);
  });

  it("is free as soon as its node is marked out of service and the old pod's object is gone", () => {
    const made = harness();
    const { run, when } = bound(made);
    const key = "node.kubernetes.io/out-of-service";
    made.at(50, () => made.powerOff(0));
    made.at(95, () => made.apply({ type: "nodeReady", node: 0, ready: "Unknown" }));
    made.at(150, () =>
      made.apply({ type: "nodeTaints", node: 0, add: [{ key, value: "", effect: "NoExecute" }], remove: [] }),
    );
    run(200);
    const [gone] = when("podRemoved old");
    expect(gone).toBeLessThan(171);
    expect(when("podStatus new on 1 Running ready")[0]).toBeCloseTo((gone ?? 0) + 4.5, 1);
  });
});

describe("volumes that are attached to one node at a time", () => {
  it.each([
    ["a block device", "ReadWriteOnce", "ebs.csi.aws.com", true],
    ["a share that many may write", "ReadWriteMany", "ebs.csi.aws.com", false],
    ["a share for one", "ReadWriteOnce", "efs.csi.aws.com", false],
    ["an NFS share by an old provisioner", "ReadWriteOnce", "cluster.local/nfs-client", false],
    ["a directory of the node", "ReadWriteOnce", "rancher.io/local-path", false],
  ] as const)("%s: %s of %s: %s", (_, accessMode, provisioner, attached) => {
    const volumes = new AttachableVolumes([storageClass(provisioner), claim(accessMode, "block")]);
    const pod = new NodeHarness({ zones: [1] }).pod(0, DATA);
    expect(volumes.of(pod)).toEqual(attached ? ["default/data"] : []);
  });
});

function bound(made: NodeHarness) {
  return { run: (seconds: number) => made.run(seconds), when: (text: string) => made.when(text) };
}
