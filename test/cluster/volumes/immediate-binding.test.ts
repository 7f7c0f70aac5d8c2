import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { NO_REASONS } from "../../../src/base/metrics/pending-reasons.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { storageAssumptions } from "../../../src/kube/rules/storage-assumptions.ts";
import { VolumeTable } from "../../../src/policies/framework/volumes.ts";
import { bindImmediateClaims } from "../../../src/policies/kubernetes/volume-controller.ts";
import { constraintOf } from "../../../src/report/phrases/constraints.ts";
import { estimateLayout } from "../../../src/scenario/init/nodes.ts";
import { scenarioSnapshot } from "../../../src/snapshot/queries/scenario-snapshot.ts";
import { compiledOf } from "../scenarios.ts";

const ZONE = "topology.kubernetes.io/zone";
const EBS = { provisioner: "ebs.csi.aws.com" };
const CLAIM = {
  storageClassName: "disk",
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "1Gi" } },
};

/** The zones are declared out of order, because the provisioner sorts them. */
function scenarioText(storageClass: object, objects: readonly object[], failures: readonly object[] = []) {
  const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "4", memory: "16Gi" } }];
  const disk = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "disk" },
    ...storageClass,
  };
  const spec = {
    horizon: "10m",
    topology: { regions: [{ name: "home", zones: ["c", "a", "b"].map((name) => ({ name, nodePools })) }] },
    controlPlane: { managed: true },
    workload: { objects: [disk, ...objects] },
    failures,
  };
  return JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "disks" },
    spec,
  });
}

function compiled(...parts: Parameters<typeof scenarioText>) {
  return compiledOf(scenarioText(...parts));
}

function claim(name: string): object {
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec: CLAIM };
}

/** Returns the zones of each claim's volume, or "any". */
function zonesOf(storageClass: object, names: readonly string[], others: readonly object[] = []): string[] {
  const { model } = compiled(storageClass, [...names.map(claim), ...others]);
  const table = VolumeTable.of(model.objects);
  bindImmediateClaims(table, () => model.topology.nodes);
  return names.map((name) => {
    const [term] = table.volume(`pvc-default-${name}`)?.object.nodeAffinity ?? [];
    return term?.matchExpressions.flatMap(({ values }) => values).join("+") ?? "any";
  });
}

function allowing(key: string, ...values: string[]): object {
  return { allowedTopologies: [{ matchLabelExpressions: [{ key, values }] }] };
}

describe("the zone of a volume with Immediate binding", () => {
  // FNV-1 of "a" is 0x050c5d7e, and of "foobar" 0x31f0b262.
  const [ofA, ofFoobar] = [0x050c5d7e, 0x31f0b262];
  const zoneAt = (offset: number, zones = "abc") => zones[offset % zones.length];

  it("follows from the hash of the claim's name", () => {
    expect(zonesOf(EBS, ["a", "foobar"])).toEqual([zoneAt(ofA), zoneAt(ofFoobar)]);
  });

  it("rotates with the ordinal, and is the same for all claims of a pod", () => {
    const names = ["data-foobar-0", "data-foobar-1", "wal-my-foobar-1", "foobar-2"];
    expect(zonesOf(EBS, names)).toEqual([0, 1, 1, 2].map((ordinal) => zoneAt(ofFoobar + ordinal)));
  });

  it.each([ZONE, "topology.ebs.csi.aws.com/zone"])("is one of the sorted allowedTopologies of %s", (key) => {
    const zones = zonesOf({ ...EBS, ...allowing(key, "c", "b", "c") }, ["a-0", "a-1"]);
    expect(zones).toEqual([zoneAt(ofA, "bc"), zoneAt(ofA + 1, "bc")]);
  });

  it("includes the next zone for a regional disk, and all zones for a zone-redundant one", () => {
    const regional = {
      provisioner: "pd.csi.storage.gke.io",
      parameters: { "replication-type": "regional-pd" },
    };
    expect(zonesOf(regional, ["a"])).toEqual([`${zoneAt(ofA)}+${zoneAt(ofA + 1)}`]);
    expect(
      zonesOf({ provisioner: "disk.csi.azure.com", parameters: { skuName: "Premium_ZRS" } }, ["a"]),
    ).toEqual(["any"]);
  });

  it.each([
    "efs.csi.aws.com",
    "cluster.local/nfs-subdir",
    "rook-ceph.rbd.csi.ceph.com",
    "driver.longhorn.io",
  ])("is not restricted for %s", (provisioner) => {
    expect(zonesOf({ provisioner }, ["a"])).toEqual(["any"]);
    expect(storageAssumptions(compiled({ provisioner }, [claim("a")]).model.objects)).toEqual([]);
  });

  it("is not restricted for a regional disk of Alibaba", () => {
    const parameters = { type: "cloud_regional_disk_auto" };
    expect(zonesOf({ provisioner: "diskplugin.csi.alibabacloud.com", parameters }, ["a"])).toEqual(["any"]);
  });

  it("is a stated assumption for an unknown provisioner, unless the input shows its topology", () => {
    const unknown = { provisioner: "disk.example.com" };
    const drivers = [{ name: "disk.example.com", nodeID: "n", topologyKeys: [ZONE] }];
    const csiNode = {
      apiVersion: "storage.k8s.io/v1",
      kind: "CSINode",
      metadata: { name: "a-w-0" },
      spec: { drivers },
    };
    const assumed = (objects: object[]) => storageAssumptions(compiled(unknown, objects).model.objects);
    expect(zonesOf(unknown, ["a"])).toEqual(["any"]);
    expect(assumed([claim("a")])).toEqual([expect.stringContaining("whether disk.example.com is zonal")]);
    expect(zonesOf(unknown, ["a"], [csiNode])).toEqual([zoneAt(ofA)]);
    expect(assumed([claim("a"), csiNode])).toEqual([]);
    expect(assumed([]), "no claim uses the class").toEqual([]);
  });
});

describe("a scenario that is opened as a snapshot", () => {
  it.each(["Immediate", "WaitForFirstConsumer"])(
    "keeps the volumes of its placed pods with %s",
    (volumeBindingMode) => {
      const spec = {
        containers: [{ name: "main", image: "db:1" }],
        volumes: [{ name: "data", persistentVolumeClaim: { claimName: "a" } }],
      };
      const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "db" }, spec };
      const text = scenarioText({ ...EBS, volumeBindingMode }, [claim("a"), pod]);
      const from = { readFile: () => text, list: () => undefined };
      const { snapshot } = scenarioSnapshot(
        "scenario.yaml",
        from,
        { isSettled: true, atUs: undefined },
        () => {},
      );
      expect(snapshot.objects.filter(({ kind }) => kind === "PersistentVolume")).toMatchObject([
        { claimRef: { name: "a" }, nodeAffinity: [{ matchExpressions: [{ key: ZONE }] }] },
      ]);
    },
  );
});

describe("a pod whose volume is in a zone", () => {
  /** Returns the advice for each pod that is Pending at the end. */
  function pending(storageClass: object, pod: object, failures: readonly object[] = []): string[] {
    const labels = { app: "db" };
    const spec = {
      replicas: 3,
      serviceName: "db",
      podManagementPolicy: "Parallel",
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "main", image: "db:1" }], ...pod } },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM }],
    };
    const statefulSet = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" }, spec };
    const { model, policies } = compiled(storageClass, [statefulSet], failures);
    const { pods } = simulate(model, present(policies[0], "a scenario has a policy"), 0, {
      pendingReasons: true,
    });
    return pods
      .filter(({ outcome }) => outcome === "Pending")
      .map(({ reasons = NO_REASONS }) => constraintOf(reasons)?.text ?? "");
  }

  it("stays Pending if it excludes that zone, which WaitForFirstConsumer prevents", () => {
    const pod = { nodeSelector: { [ZONE]: "a" } };
    const advice = expect.stringContaining("WaitForFirstConsumer");
    expect(pending(EBS, pod)).toEqual([advice, advice]);
    expect(pending({ ...EBS, volumeBindingMode: "WaitForFirstConsumer" }, pod)).toEqual([]);
  });

  it("stays Pending if that zone is lost, which no binding mode prevents", () => {
    const failures = [{ kind: "terminateInstance", scope: { zone: "a" }, at: "2m" }];
    expect(pending(EBS, {}, failures)).toEqual([expect.not.stringContaining("WaitForFirstConsumer")]);
    const efs = { provisioner: "efs.csi.aws.com", volumeBindingMode: "WaitForFirstConsumer" };
    expect(pending(efs, {}, failures)).toEqual([]);
  });

  const zoneLost = [{ kind: "terminateInstance", scope: { zone: "a" }, at: "2m" }];

  describe.each(["Immediate", "WaitForFirstConsumer"])("with %s", (volumeBindingMode) => {
    it("starts if allowedTopologies uses the driver's own zone label", () => {
      const allowed = allowing("topology.ebs.csi.aws.com/zone", "a", "b");
      expect(pending({ ...EBS, ...allowed, volumeBindingMode }, {})).toEqual([]);
    });

    it("cannot leave the zone if allowedTopologies names only a region", () => {
      const allowed = allowing("topology.kubernetes.io/region", "home");
      expect(pending({ ...EBS, ...allowed, volumeBindingMode }, {}, zoneLost)).toHaveLength(1);
    });
  });

  it.each([
    ["driver.longhorn.io", "numberOfReplicas"],
    ["pxd.portworx.com", "repl"],
  ])("can leave the zone only if %s replicates the volume", (provisioner, key) => {
    const withCopies = (count: string) =>
      pending(
        { provisioner, parameters: { [key]: count }, volumeBindingMode: "WaitForFirstConsumer" },
        {},
        zoneLost,
      );
    expect(withCopies("1")).toHaveLength(1);
    expect(withCopies("3")).toEqual([]);
  });
});

describe("the nodes that are estimated for manifests", () => {
  it("are in the zones that a StorageClass names by the driver's own label", () => {
    const { model } = compiled(EBS, []);
    const allowedTopologies = [[{ key: "topology.ebs.csi.aws.com/zone", values: ["x", "y", "z"] }]];
    const classes = model.objects.flatMap((one) =>
      one.kind === "StorageClass" ? { ...one, allowedTopologies } : [],
    );
    expect(estimateLayout(classes).zones).toEqual(["x", "y", "z"]);
  });
});
