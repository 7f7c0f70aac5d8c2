import { describe, expect, it } from "vitest";
import { parseQuantity } from "../../src/base/units/quantity.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { reducedSnapshot, renderManifests } from "../../src/kube/read/snapshot.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { objectOf, problemsIn, readSnapshot } from "./helpers.ts";

const GI = parseQuantity("1Gi") ?? -1n;
const META = { namespace: "", uid: "", labels: {}, annotations: {}, ownerReferences: [] };
const CLAIM = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}";

describe("Reading volume objects", () => {
  it("reads a bound claim as kubectl prints it", () => {
    const text = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: shop, uid: u1, annotations: {pv.kubernetes.io/bind-completed: "yes"}}
spec: {${CLAIM}, storageClassName: fast, volumeMode: Block, volumeName: pv-1, selector: {matchLabels: {disk: ssd}}}
status: {phase: Bound, accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}}`;
    expect(objectOf("PersistentVolumeClaim", text)).toEqual({
      kind: "PersistentVolumeClaim",
      metadata: {
        ...META,
        name: "data",
        namespace: "shop",
        uid: "u1",
        annotations: { "pv.kubernetes.io/bind-completed": "yes" },
      },
      spec: {
        accessModes: ["ReadWriteOnce"],
        storage: GI,
        storageClassName: "fast",
        volumeMode: "Block",
        volumeName: "pv-1",
        selector: { matchLabels: { disk: "ssd" }, matchExpressions: [] },
      },
      phase: "Bound",
    });
  });

  it("reads a claim without a phase or class, and prefers the legacy class annotation", () => {
    const claim = (rest: string) =>
      objectOf("PersistentVolumeClaim", `kind: PersistentVolumeClaim\nmetadata: {name: data${rest}`);
    const plain = claim(`}\nspec: {${CLAIM}}`);
    expect(plain).not.toHaveProperty("phase");
    expect(plain.spec).toEqual({ accessModes: ["ReadWriteOnce"], storage: GI, volumeMode: "Filesystem" });
    const old = claim(
      `, annotations: {volume.beta.kubernetes.io/storage-class: old}}\nspec: {${CLAIM}, storageClassName: new}`,
    );
    expect(old.spec.storageClassName).toBe("old");
    expect(claim(`}\nspec: {${CLAIM}, storageClassName: ""}`).spec.storageClassName).toBe("");
  });

  it("translates an in-tree volume to its CSI driver", () => {
    const csiOf = (source: string) =>
      objectOf(
        "PersistentVolume",
        `kind: PersistentVolume\nmetadata: {name: pv}\nspec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, ${source}}`,
      ).csi;
    expect(csiOf("awsElasticBlockStore: {volumeID: 'aws://us-east-1a/vol-1'}")).toEqual({
      driver: "ebs.csi.aws.com",
      volumeHandle: "vol-1",
    });
    expect(csiOf("gcePersistentDisk: {pdName: disk}")).toEqual({
      driver: "pd.csi.storage.gke.io",
      volumeHandle: "disk",
    });
    expect(csiOf("hostPath: {path: /data}")).toBeUndefined();
  });

  it("reads a zonal CSI volume", () => {
    const text = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: pv-1}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce, ReadWriteMany]
  claimRef: {apiVersion: v1, kind: PersistentVolumeClaim, namespace: shop, name: data, uid: u1}
  csi: {driver: csi.example.com, volumeHandle: h-1}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [a]}]}]}
status: {phase: Bound}`;
    expect(objectOf("PersistentVolume", text)).toEqual({
      kind: "PersistentVolume",
      metadata: { ...META, name: "pv-1" },
      storage: GI,
      accessModes: ["ReadWriteOnce", "ReadWriteMany"],
      storageClassName: "",
      volumeMode: "Filesystem",
      claimRef: { namespace: "shop", name: "data", uid: "u1" },
      csi: { driver: "csi.example.com", volumeHandle: "h-1" },
      nodeAffinity: [
        {
          matchExpressions: [{ key: "topology.kubernetes.io/zone", operator: "In", values: ["a"] }],
          matchFields: [],
        },
      ],
      phase: "Bound",
    });
  });

  it("reads StorageClasses, CSI objects and VolumeAttachments", () => {
    expect(
      objectOf(
        "StorageClass",
        `apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: c, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: csi.example.com\nvolumeBindingMode: WaitForFirstConsumer
allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a, b]}]}]`,
      ),
    ).toMatchObject({
      provisioner: "csi.example.com",
      volumeBindingMode: "WaitForFirstConsumer",
      allowedTopologies: [[{ key: "zone", values: ["a", "b"] }]],
      isDefault: true,
    });
    expect(objectOf("StorageClass", "kind: StorageClass\nmetadata: {name: c}\nprovisioner: p")).toMatchObject(
      { volumeBindingMode: "Immediate", allowedTopologies: [], isDefault: false },
    );
    expect(
      objectOf(
        "CSINode",
        "kind: CSINode\nmetadata: {name: n1}\nspec: {drivers: [{name: d, nodeID: i, topologyKeys: [zone], allocatable: {count: 3}}, {name: e, nodeID: i}]}",
      ).drivers,
    ).toEqual([
      { name: "d", topologyKeys: ["zone"], volumesMax: 3 },
      { name: "e", topologyKeys: [] },
    ]);
    expect(
      objectOf("CSIDriver", "kind: CSIDriver\nmetadata: {name: d}\nspec: {storageCapacity: true}"),
    ).toMatchObject({ storageCapacity: true });
    const capacity = "kind: CSIStorageCapacity\nmetadata: {name: c}\nstorageClassName: s\n";
    const whole = objectOf(
      "CSIStorageCapacity",
      `${capacity}nodeTopology: {matchLabels: {zone: a}}\ncapacity: 9Gi\nmaximumVolumeSize: 1Gi`,
    );
    expect(whole).toMatchObject({ storageClassName: "s", volumeMax: GI });
    expect(whole.nodeTopology?.matchLabels).toEqual({ zone: "a" });
    expect(objectOf("CSIStorageCapacity", `${capacity}capacity: 1Gi`)).toMatchObject({ volumeMax: GI });
    expect(objectOf("CSIStorageCapacity", capacity)).not.toHaveProperty("volumeMax");
    expect(
      objectOf(
        "VolumeAttachment",
        "kind: VolumeAttachment\nmetadata: {name: a}\nspec: {attacher: d, nodeName: n1, source: {persistentVolumeName: pv}}",
      ),
    ).toMatchObject({ attacher: "d", nodeName: "n1", persistentVolumeName: "pv" });
  });

  it("reads a pod's claims, ephemeral volumes and disks, and keeps little of other volumes", () => {
    const pod = objectOf(
      "Pod",
      `kind: Pod
metadata: {name: p}
spec:
  containers: [{name: c}]
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data}}
    - {name: tmp, ephemeral: {volumeClaimTemplate: {metadata: {labels: {a: b}}, spec: {${CLAIM}}}}}
    - {name: gce, gcePersistentDisk: {pdName: pd, readOnly: true}}
    - {name: ebs, awsElasticBlockStore: {volumeID: v}}
    - {name: iscsi, iscsi: {iqn: q, targetPortal: t, lun: 0}}
    - {name: rbd, rbd: {monitors: [m], image: i}}
    - {name: empty, emptyDir: {}}
`,
    );
    expect(pod.spec.volumes).toEqual([
      { name: "data", claimName: "data" },
      {
        name: "tmp",
        ephemeral: {
          labels: { a: "b" },
          annotations: {},
          spec: { accessModes: ["ReadWriteOnce"], storage: GI, volumeMode: "Filesystem" },
        },
      },
      { name: "gce", disk: { type: "gcePersistentDisk", pdName: "pd", readOnly: true } },
      { name: "ebs", disk: { type: "awsElasticBlockStore", volumeID: "v" } },
      { name: "iscsi", disk: { type: "iscsi", iqn: "q", readOnly: false } },
      { name: "rbd", disk: { type: "rbd", monitors: ["m"], pool: "rbd", image: "i", readOnly: false } },
      { name: "empty", local: true, emptyDir: {} },
    ]);
  });

  it("adds a StatefulSet's claim templates to its pods, replacing volumes of the same name", () => {
    const { template } = objectOf(
      "StatefulSet",
      `kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {${CLAIM}}}]
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: c}], volumes: [{name: data, emptyDir: {}}, {name: tmp, emptyDir: {}}]}
`,
    );
    expect(template.spec.volumes).toEqual([
      {
        name: "data",
        volumeClaimTemplate: {
          labels: {},
          annotations: {},
          spec: { accessModes: ["ReadWriteOnce"], storage: GI, volumeMode: "Filesystem" },
        },
      },
      { name: "tmp", local: true, emptyDir: {} },
    ]);
  });

  it.each([
    [
      "kind: PersistentVolumeClaim\nmetadata: {name: d}\nspec: {resources: {requests: {storage: 1Gi}}}",
      "spec.accessModes",
    ],
    [
      "kind: PersistentVolumeClaim\nmetadata: {name: d}\nspec: {accessModes: [ReadWriteTwice]}",
      "spec.accessModes[0]",
    ],
    ["kind: PersistentVolumeClaim\nmetadata: {name: d}", "spec"],
    [
      "kind: PersistentVolume\nmetadata: {name: d}\nspec: {accessModes: [ReadWriteOnce], capacity: {storage: 1GB}}",
      "spec.capacity.storage",
    ],
    [
      "kind: PersistentVolume\nmetadata: {name: d}\nspec: {accessModes: [ReadWriteOnce], csi: {driver: d}}",
      "spec.csi.volumeHandle",
    ],
    ["kind: StorageClass\nmetadata: {name: c}", "provisioner"],
    [
      "kind: StorageClass\nmetadata: {name: c}\nprovisioner: p\nvolumeBindingMode: Later",
      "volumeBindingMode",
    ],
    [
      "kind: CSINode\nmetadata: {name: n1}\nspec: {drivers: [{name: d, allocatable: {count: -1}}]}",
      "spec.drivers[0].allocatable.count",
    ],
  ])("reports the error in %s", (text, path) => {
    const problems = problemsIn(text).filter((problem) => problem.path === path);
    expect(problems).toHaveLength(1);
    expect(problems.map(formatProblem)[0]).toMatchSnapshot();
  });

  it("keeps the phase of claims and volumes in an imported snapshot", () => {
    const text = `
kind: List
items:
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: d}, spec: {${CLAIM}}, status: {phase: Pending}}
  - {apiVersion: v1, kind: PersistentVolume, metadata: {name: v}, spec: {accessModes: [ReadWriteOnce]}, status: {phase: Released}}
  - {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: c}, provisioner: p}`;
    const problems = new Problems();
    const files = reducedSnapshot(readSnapshot(text, "s.yaml", problems), KNOWN_PRODUCTS).flatMap(
      renderManifests,
    );
    expect(files.map(({ path }) => path)).toEqual([
      "persistent-volume-claims.yaml",
      "persistent-volumes.yaml",
      "storage-classes.yaml",
    ]);
    expect(files[0]?.text).toContain("phase: Pending");
    expect(files[1]?.text).toContain("phase: Released");
  });
});
