/** Tests the volume plugins rule by rule against the behaviour of kube-scheduler v1.34.1. */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import type { Labels } from "../../src/kube/api/metadata.ts";
import type { InTreeDisk, Volume } from "../../src/kube/api/pods.ts";
import type { VolumeObject } from "../../src/kube/api/storage.ts";
import { SchedulingFramework } from "../../src/policies/framework/framework.ts";
import { Nominator } from "../../src/policies/framework/nominator.ts";
import type { PluginFactory } from "../../src/policies/framework/plugin.ts";
import { ensureClaims } from "../../src/policies/framework/volumes.ts";
import { nodeVolumeLimits } from "../../src/policies/kubernetes/node-volume-limits.ts";
import { volumeBinding } from "../../src/policies/kubernetes/volume-binding.ts";
import { SELECTED_NODE } from "../../src/policies/kubernetes/volume-claims.ts";
import { bindImmediateClaims, bindPodVolumes } from "../../src/policies/kubernetes/volume-controller.ts";
import { volumeRestrictions } from "../../src/policies/kubernetes/volume-restrictions.ts";
import { volumeZone } from "../../src/policies/kubernetes/volume-zone.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { SmallCluster, type TestPod, verdict } from "./small-cluster.ts";
import { claim, csiNode, GIB, meta, storageClass, tableOf, volume, within } from "./small-volumes.ts";

const ZONE = "topology.kubernetes.io/zone";
const REGION = "topology.kubernetes.io/region";
const ZONE_BETA = "failure-domain.beta.kubernetes.io/zone";

interface Case {
  readonly rule: string;
  readonly objects?: readonly VolumeObject[];
  /** The incoming pod's volumes. A string is the name of a claim. */
  readonly mounts?: readonly (string | Volume)[];
  readonly pod?: TestPod;
  /** The labels of each node. The default is one node in zone "a". */
  readonly nodes?: readonly Labels[];
  /** The pods on each node. */
  readonly existing?: readonly (readonly TestPod[])[];
  /**
   * The expected result. It is a string if PreFilter rejects the pod or skips the plugin ("skip"). Otherwise
   * it is a list with each node's filter result.
   */
  readonly expected: string | readonly string[];
}

function mount(what: string | Volume, index: number): Volume {
  return typeof what === "string" ? { name: `v${index}`, claimName: what } : what;
}

function mounting(...what: (string | Volume)[]): TestPod {
  return { volumes: what.map(mount) };
}

function runCase(factory: PluginFactory, { objects = [], mounts = [], pod, nodes, existing }: Case): unknown {
  const testNodes = (nodes ?? [{ [ZONE]: "a" }]).map((labels, i) => {
    return { name: `n${i}`, labels, pods: existing?.[i] ?? [] };
  });
  const cluster = new SmallCluster(testNodes);
  cluster.cache.setVolumes(tableOf(...objects));
  const plugin = cluster.plugin(factory);
  const incoming = cluster.pod({ name: "new", ...pod, volumes: mounts.map(mount) });
  const answer = plugin.preFilter?.(cluster.cache, incoming);
  if (answer === undefined || answer.kind === "skip") return "skip";
  if (answer.kind === "reject") return verdict(answer.rejection);
  return testNodes.map((_, node) => verdict(plugin.filter?.(cluster.cache, incoming, node, answer.state)));
}

function table(factory: PluginFactory, cases: readonly Case[]): void {
  it.each(cases)("$rule", (row) => {
    expect(runCase(factory, row)).toEqual(row.expected);
  });
}

const DISK = "U node(s) had no available disk";
// Verbatim from kube-scheduler.
const IN_USE =
  "U node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod";

function disk(of: InTreeDisk): Volume {
  return { name: "disk", disk: of };
}

const gce = (readOnly: boolean, pdName = "pd") => disk({ type: "gcePersistentDisk", pdName, readOnly });
const ebs = (volumeID: string) => disk({ type: "awsElasticBlockStore", volumeID });
const iscsi = (readOnly: boolean, iqn = "iqn") => disk({ type: "iscsi", iqn, readOnly });
const rbd = (readOnly: boolean, rest: { monitors?: string[]; pool?: string; image?: string } = {}) =>
  disk({ type: "rbd", monitors: ["m1", "m2"], pool: "rbd", image: "i", ...rest, readOnly });

describe("VolumeRestrictions", () => {
  const single = claim("single", { accessModes: ["ReadWriteOncePod"] });
  table(volumeRestrictions, [
    { rule: "skips a pod without volumes", expected: "skip" },
    {
      rule: "needs the claim to exist",
      mounts: ["data"],
      expected: 'UaU persistentvolumeclaim "data" not found',
    },
    {
      rule: "lets pods share a ReadWriteOnce claim",
      objects: [claim("data")],
      mounts: ["data"],
      existing: [[mounting("data")]],
      expected: "skip",
    },
    {
      rule: "skips a ReadWriteOncePod claim that no pod uses",
      objects: [single],
      mounts: ["single"],
      expected: "skip",
    },
    {
      rule: "rejects every node, resolvably, while another pod uses its ReadWriteOncePod claim",
      objects: [single],
      mounts: ["single"],
      nodes: [{}, {}],
      existing: [[mounting("single")], []],
      expected: [IN_USE, IN_USE],
    },
    {
      rule: "distinguishes claims with the same name in two namespaces",
      objects: [single],
      mounts: ["single"],
      existing: [[{ ...mounting("single"), namespace: "other" }]],
      expected: "skip",
    },
    {
      rule: "ignores the access modes of an ephemeral volume's claim",
      mounts: [{ name: "tmp", ephemeral: { labels: {}, annotations: {}, spec: single.spec } }],
      expected: "skip",
    },
    {
      rule: "rejects a node where the GCE disk is already mounted",
      mounts: [gce(false)],
      nodes: [{}, {}],
      existing: [[mounting(gce(true))], []],
      expected: [DISK, "ok"],
    },
    {
      rule: "lets a GCE disk be mounted read-only by all",
      mounts: [gce(true)],
      existing: [[mounting(gce(true))]],
      expected: ["ok"],
    },
    {
      rule: "rejects a writable mount of a GCE disk that others mount read-only",
      mounts: [gce(false)],
      existing: [[mounting(gce(true))]],
      expected: [DISK],
    },
    {
      rule: "allows two different GCE disks",
      mounts: [gce(false)],
      existing: [[mounting(gce(false, "other"))]],
      expected: ["ok"],
    },
    {
      rule: "rejects a second mount of an EBS volume",
      mounts: [ebs("v")],
      existing: [[mounting(ebs("v"))]],
      expected: [DISK],
    },
    {
      rule: "allows two different EBS volumes",
      mounts: [ebs("v")],
      existing: [[mounting(ebs("w"))]],
      expected: ["ok"],
    },
    {
      rule: "rejects an iSCSI target that is written to",
      mounts: [iscsi(true)],
      existing: [[mounting(iscsi(false))]],
      expected: [DISK],
    },
    {
      rule: "lets an iSCSI target be read by all",
      mounts: [iscsi(true)],
      existing: [[mounting(iscsi(true))]],
      expected: ["ok"],
    },
    {
      rule: "allows two different iSCSI targets",
      mounts: [iscsi(false)],
      existing: [[mounting(iscsi(false, "b"))]],
      expected: ["ok"],
    },
    {
      rule: "rejects an RBD image with the same pool and name and a shared monitor",
      mounts: [rbd(false)],
      existing: [[mounting(rbd(false, { monitors: ["m2", "m3"] }))]],
      expected: [DISK],
    },
    {
      rule: "allows RBD images with different monitors",
      mounts: [rbd(false)],
      existing: [[mounting(rbd(false, { monitors: ["m3"] }))]],
      expected: ["ok"],
    },
    {
      rule: "allows RBD images in different pools",
      mounts: [rbd(false)],
      existing: [[mounting(rbd(false, { pool: "p" }))]],
      expected: ["ok"],
    },
    {
      rule: "lets an RBD image be read by all",
      mounts: [rbd(true)],
      existing: [[mounting(rbd(true))]],
      expected: ["ok"],
    },
    {
      rule: "distinguishes disks of different types",
      mounts: [gce(false)],
      existing: [[mounting(ebs("pd"), iscsi(false, "pd"), rbd(false, { image: "pd" }))]],
      expected: ["ok"],
    },
  ]);

  it("updates its state as pods are removed and added, so that a claim is free once its user is gone", () => {
    const cluster = new SmallCluster([{ name: "n0", pods: [mounting("single")] }]);
    cluster.cache.setVolumes(tableOf(single));
    const plugin = cluster.plugin(volumeRestrictions);
    const incoming = cluster.pod(mounting("single"));
    const answer = plugin.preFilter?.(cluster.cache, incoming);
    if (answer?.kind !== "state") throw new Error("the claim is in use");
    const [user] = cluster.cache.podsOn(0);
    if (user === undefined) throw new Error("a pod uses the claim");
    plugin.removePod?.(answer.state, cluster.cache, incoming, user, 0);
    expect(verdict(plugin.filter?.(cluster.cache, incoming, 0, answer.state))).toBe("ok");
    plugin.addPod?.(answer.state, cluster.cache, incoming, user, 0);
    expect(verdict(plugin.filter?.(cluster.cache, incoming, 0, answer.state))).toBe(IN_USE);
  });
});

describe("NodeVolumeLimits", () => {
  const TOO_MANY = "U node(s) exceed max volume count";
  const csi = (name: string) => volume(name, { csi: { driver: "csi.example.com", volumeHandle: name } });
  const bound = (name: string) => [claim(name, { volumeName: `pv-${name}` }), csi(`pv-${name}`)];
  const wait = storageClass("wait");
  const ebsDriver = (volumesMax: number) => ({ name: "ebs.csi.aws.com", topologyKeys: [], volumesMax });
  const attachment = (pv: string) => ({
    kind: "VolumeAttachment" as const,
    metadata: meta(`at-${pv}`),
    attacher: "csi.example.com",
    nodeName: "n0",
    persistentVolumeName: pv,
  });
  table(nodeVolumeLimits, [
    { rule: "skips a pod without claims", mounts: [iscsi(false, "v")], expected: "skip" },
    {
      rule: "counts in-tree disks and claims for the CSI driver that they were migrated to",
      objects: [
        { kind: "CSINode", metadata: meta("n0"), drivers: [ebsDriver(2)] },
        { kind: "CSINode", metadata: meta("n1"), drivers: [ebsDriver(3)] },
        storageClass("gp2", { provisioner: "kubernetes.io/aws-ebs" }),
        claim("data", { storageClassName: "gp2" }),
        claim("old", { volumeName: "pv" }),
        volume("pv", { csi: { driver: "ebs.csi.aws.com", volumeHandle: "vol-1" } }),
      ],
      // The claim "old" is bound to vol-1, which the existing pods already mount as an in-tree EBS disk. Only
      // "data" needs a new attachment, which makes three per node.
      mounts: ["data", "old"],
      nodes: [{}, {}],
      existing: [
        [mounting(ebs("aws://a/vol-1"), ebs("vol-2"))],
        [mounting(ebs("aws://a/vol-1"), ebs("vol-2"))],
      ],
      expected: [TOO_MANY, "ok"],
    },
    {
      rule: "accepts a node whose driver has no limit",
      objects: [...bound("a"), csiNode("n0")],
      mounts: ["a"],
      expected: ["ok"],
    },
    {
      rule: "accepts a node without a CSINode",
      objects: bound("a"),
      mounts: ["a"],
      expected: ["ok"],
    },
    {
      rule: "rejects a node whose driver is at its limit",
      objects: [...bound("a"), ...bound("b"), csiNode("n0", 1), csiNode("n1", 2)],
      mounts: ["a"],
      nodes: [{}, {}],
      existing: [[mounting("b")], []],
      expected: [TOO_MANY, "ok"],
    },
    {
      rule: "counts all volumes of the incoming pod",
      objects: [...bound("a"), ...bound("b"), csiNode("n0", 1)],
      mounts: ["a", "b"],
      expected: [TOO_MANY],
    },
    {
      rule: "counts a shared volume once",
      objects: [...bound("a"), csiNode("n0", 1)],
      mounts: ["a"],
      existing: [[mounting("a"), mounting("a")]],
      expected: ["ok"],
    },
    {
      rule: "counts a volume that is attached but unused",
      objects: [...bound("a"), csi("left"), attachment("left"), csiNode("n0", 1)],
      mounts: ["a"],
      expected: [TOO_MANY],
    },
    {
      rule: "counts a volume that is both attached and used once",
      objects: [...bound("a"), ...bound("b"), attachment("pv-b"), csiNode("n0", 2)],
      mounts: ["a"],
      existing: [[mounting("b")]],
      expected: ["ok"],
    },
    {
      rule: "counts an unprovisioned volume for its class's provisioner",
      objects: [claim("a", { storageClassName: "wait" }), wait, ...bound("b"), csiNode("n0", 1)],
      mounts: ["a"],
      existing: [[mounting("b")]],
      expected: [TOO_MANY],
    },
    {
      rule: "does not count volumes of other drivers",
      objects: [...bound("a"), claim("b", { volumeName: "nfs" }), volume("nfs"), csiNode("n0", 1)],
      mounts: ["a"],
      existing: [[mounting("b")]],
      expected: ["ok"],
    },
    {
      rule: "does not count missing claims of running pods",
      objects: [...bound("a"), csiNode("n0", 1)],
      mounts: ["a"],
      existing: [[mounting("gone")]],
      expected: ["ok"],
    },
    {
      rule: "needs the incoming pod's claims",
      objects: [csiNode("n0", 1)],
      mounts: ["gone"],
      expected: ['UaU looking up PVC default/gone: persistentvolumeclaim "gone" not found'],
    },
    {
      rule: "needs an ephemeral volume's claim to be the pod's own",
      objects: [claim("new-tmp"), csiNode("n0", 1)],
      mounts: [{ name: "tmp", ephemeral: { labels: {}, annotations: {}, spec: claim("x").spec } }],
      // Verbatim from kube-scheduler.
      expected: ["UaU PVC default/new-tmp was not created for pod default/new (pod is not owner)"],
    },
  ]);
});

describe("VolumeBinding", () => {
  // Verbatim from kube-scheduler.
  const NODE = "UaU node(s) didn't match PersistentVolume's node affinity";
  const BIND = "UaU node(s) didn't find available persistent volumes to bind";
  const SPACE = "UaU node(s) did not have enough free storage";
  const IMMEDIATE = "UaU pod has unbound immediate PersistentVolumeClaims";
  const AB = [{ [ZONE]: "a" }, { [ZONE]: "b" }];
  const wait = storageClass("wait");
  const local = storageClass("local", { provisioner: "kubernetes.io/no-provisioner" });
  const inA = { nodeAffinity: within(ZONE, "a") };
  const template = { labels: {}, annotations: {}, spec: claim("x").spec };
  const waiting = claim("data", { storageClassName: "wait" });
  const waitingLocal = claim("data", { storageClassName: "local" });
  const storageCapacity = (zone: string, volumeMax: bigint) => ({
    kind: "CSIStorageCapacity" as const,
    metadata: meta(zone),
    storageClassName: "wait",
    nodeTopology: { matchLabels: { [ZONE]: zone }, matchExpressions: [] },
    volumeMax,
  });
  const pv = (name: string, rest: Parameters<typeof volume>[1] = {}) =>
    volume(name, { storageClassName: "local", ...rest });
  table(volumeBinding, [
    { rule: "skips a pod without claims", expected: "skip" },
    {
      rule: "needs the claim to exist",
      mounts: ["data"],
      expected: 'UaU persistentvolumeclaim "data" not found',
    },
    {
      rule: "waits for an ephemeral volume's claim",
      mounts: [{ name: "tmp", ephemeral: template }],
      // Verbatim from kube-scheduler.
      expected: 'UaU waiting for ephemeral volume controller to create the persistentvolumeclaim "new-tmp"',
    },
    {
      rule: "rejects an ephemeral volume whose claim the pod does not own",
      objects: [claim("new-tmp")],
      mounts: [{ name: "tmp", ephemeral: template }],
      expected: "UaU PVC default/new-tmp was not created for pod default/new (pod is not owner)",
    },
    {
      rule: "rejects a claim that lost its volume",
      objects: [claim("data", { volumeName: "gone" }, { phase: "Lost" })],
      mounts: ["data"],
      expected: 'UaU persistentvolumeclaim "data" bound to non-existent persistentvolume "gone"',
    },
    {
      rule: "rejects a claim that is being deleted",
      objects: [
        claim("data", { volumeName: "pv" }, { metadata: { deletionTimestamp: "2025-01-01T00:00:00Z" } }),
      ],
      mounts: ["data"],
      expected: 'UaU persistentvolumeclaim "data" is being deleted',
    },
    {
      rule: "requires Immediate claims to be bound already",
      objects: [
        claim("data", { storageClassName: "now" }),
        storageClass("now", { volumeBindingMode: "Immediate" }),
      ],
      mounts: ["data"],
      expected: IMMEDIATE,
    },
    {
      rule: "treats a claim without a class as Immediate",
      objects: [claim("data")],
      mounts: ["data"],
      expected: IMMEDIATE,
    },
    {
      rule: "treats a claim of an unknown class as Immediate",
      objects: [claim("data", { storageClassName: "gone" })],
      mounts: ["data"],
      expected: IMMEDIATE,
    },
    {
      rule: "treats a claim that names its volume as Immediate until the binding is complete",
      objects: [
        wait,
        claim("data", { storageClassName: "wait", volumeName: "pv" }, { metadata: { annotations: {} } }),
        volume("pv"),
      ],
      mounts: ["data"],
      expected: IMMEDIATE,
    },
    {
      rule: "accepts only nodes that can access the bound volume",
      objects: [claim("data", { volumeName: "pv" }), volume("pv", inA)],
      mounts: ["data"],
      nodes: AB,
      expected: ["ok", NODE],
    },
    {
      rule: "accepts every node for a volume without node affinity",
      objects: [claim("data", { volumeName: "pv" }), volume("pv")],
      mounts: ["data"],
      nodes: AB,
      expected: ["ok", "ok"],
    },
    {
      rule: "rejects all nodes if a bound volume does not exist",
      objects: [claim("data", { volumeName: "pv" })],
      mounts: ["data"],
      // Verbatim from kube-scheduler.
      expected: ["UaU node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)"],
    },
    {
      rule: "provisions for the first consumer anywhere",
      objects: [wait, waiting],
      mounts: ["data"],
      nodes: AB,
      expected: ["ok", "ok"],
    },
    {
      rule: "provisions only where the class allows",
      objects: [storageClass("wait", { allowedTopologies: [[{ key: ZONE, values: ["a"] }]] }), waiting],
      mounts: ["data"],
      nodes: AB,
      expected: ["ok", BIND],
    },
    {
      rule: "requires all labels of one allowed topology",
      objects: [
        storageClass("wait", {
          allowedTopologies: [
            [
              { key: ZONE, values: ["a", "b"] },
              { key: REGION, values: ["r"] },
            ],
            [],
          ],
        }),
        waiting,
      ],
      mounts: ["data"],
      nodes: [{ [ZONE]: "a", [REGION]: "r" }, { [ZONE]: "b" }],
      expected: ["ok", BIND],
    },
    {
      rule: "provisions only for the node that was already selected",
      objects: [
        wait,
        claim("data", { storageClassName: "wait" }, { metadata: { annotations: { [SELECTED_NODE]: "n1" } } }),
      ],
      mounts: ["data"],
      nodes: AB,
      expected: [BIND, "ok"],
    },
    {
      rule: "rejects a node if no volume matches and none can be provisioned",
      objects: [local, waitingLocal],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "binds to an available volume that the node can access",
      objects: [local, waitingLocal, pv("pv", inA)],
      mounts: ["data"],
      nodes: AB,
      expected: ["ok", BIND],
    },
    {
      rule: "does not bind a volume that is too small",
      objects: [local, claim("data", { storageClassName: "local", storage: 2n * GIB }), pv("pv")],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "does not bind a volume of another class",
      objects: [local, waitingLocal, volume("pv")],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "does not bind a volume of another mode",
      objects: [local, waitingLocal, pv("pv", { volumeMode: "Block" })],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "does not bind a volume without all access modes",
      objects: [
        local,
        claim("data", { storageClassName: "local", accessModes: ["ReadWriteOnce", "ReadOnlyMany"] }),
        pv("pv"),
      ],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "does not bind a volume that is released",
      objects: [local, waitingLocal, pv("pv", { phase: "Released" })],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "does not bind a volume that is being deleted",
      objects: [local, waitingLocal, pv("pv", { metadata: { deletionTimestamp: "2025-01-01T00:00:00Z" } })],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "does not bind a volume that is pre-bound to another claim",
      objects: [
        local,
        waitingLocal,
        pv("pv", { claimRef: { namespace: "default", name: "other", uid: "" } }),
      ],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "does not bind a volume that the claim does not select",
      objects: [
        local,
        claim("data", {
          storageClassName: "local",
          selector: { matchLabels: { disk: "fast" }, matchExpressions: [] },
        }),
        pv("pv"),
      ],
      mounts: ["data"],
      expected: [BIND],
    },
    {
      rule: "binds the volume that the claim selects",
      objects: [
        local,
        claim("data", {
          storageClassName: "local",
          selector: { matchLabels: { disk: "fast" }, matchExpressions: [] },
        }),
        pv("pv", { metadata: { labels: { disk: "fast" } } }),
      ],
      mounts: ["data"],
      expected: ["ok"],
    },
    {
      rule: "uses only the pre-bound volume, even if it is not available",
      objects: [
        local,
        waitingLocal,
        pv("free"),
        pv("kept", { claimRef: { namespace: "default", name: "data", uid: "" }, phase: "Pending", ...inA }),
      ],
      mounts: ["data"],
      nodes: AB.toReversed(),
      expected: [BIND, "ok"],
    },
    {
      rule: "gives two claims two volumes",
      objects: [local, waitingLocal, claim("more", { storageClassName: "local" }), pv("pv")],
      mounts: ["data", "more"],
      expected: [BIND],
    },
    {
      rule: "gives the smallest volumes to the smallest claims first",
      objects: [
        local,
        claim("data", { storageClassName: "local", storage: 2n * GIB }),
        claim("more", { storageClassName: "local" }),
        pv("large", { storage: 3n * GIB }),
        pv("small"),
      ],
      mounts: ["data", "more"],
      expected: ["ok"],
    },
    {
      rule: "provisions a volume if none matches",
      objects: [wait, waiting, volume("pv", { storageClassName: "wait", ...inA })],
      mounts: ["data"],
      nodes: AB,
      expected: ["ok", "ok"],
    },
    {
      rule: "provisions only where the driver reports enough capacity",
      objects: [
        wait,
        claim("data", { storageClassName: "wait", storage: 2n * GIB }),
        { kind: "CSIDriver", metadata: meta("csi.example.com"), storageCapacity: true },
        storageCapacity("a", 2n * GIB),
        storageCapacity("b", GIB),
      ],
      mounts: ["data"],
      nodes: [...AB, { [ZONE]: "c" }],
      expected: ["ok", SPACE, SPACE],
    },
    {
      rule: "assumes enough capacity if the driver does not report it",
      objects: [wait, waiting, storageCapacity("a", 0n)],
      mounts: ["data"],
      nodes: AB,
      expected: ["ok", "ok"],
    },
    {
      rule: "names both reasons",
      objects: [local, waitingLocal, claim("old", { volumeName: "pv" }), volume("pv", inA)],
      mounts: ["data", "old"],
      nodes: AB,
      expected: [
        BIND,
        // Verbatim from kube-scheduler.
        "UaU node(s) didn't match PersistentVolume's node affinity, node(s) didn't find available persistent volumes to bind",
      ],
    },
  ]);
});

describe("VolumeZone", () => {
  // Verbatim from kube-scheduler.
  const CONFLICT = "UaU node(s) had no available volume zone";
  const data = claim("data", { volumeName: "pv" });
  const labelled = (labels: Labels) => volume("pv", { metadata: { labels } });
  const cases = (labels: Labels, nodes: readonly Labels[], expected: Case["expected"]) => ({
    objects: [data, labelled(labels)],
    mounts: ["data"],
    nodes,
    expected,
  });
  table(volumeZone, [
    { rule: "skips a pod without claims", expected: "skip" },
    { rule: "skips volumes without zone or region", ...cases({}, [{}], "skip") },
    {
      rule: "keeps a pod in its volume's zone",
      ...cases({ [ZONE]: "a" }, [{ [ZONE]: "a" }, { [ZONE]: "b" }], ["ok", CONFLICT]),
    },
    {
      rule: "keeps a pod in its volume's region",
      ...cases({ [REGION]: "r" }, [{ [REGION]: "r" }, { [ZONE]: "a" }], ["ok", CONFLICT]),
    },
    {
      rule: "reads a label with several zones",
      ...cases({ [ZONE]: "a__b" }, [{ [ZONE]: "b" }, { [ZONE]: "c" }], ["ok", CONFLICT]),
    },
    {
      rule: "ignores a label with an empty zone name",
      ...cases({ [ZONE]: "a__" }, [{ [ZONE]: "c" }], "skip"),
    },
    {
      rule: "accepts a node without zone or region labels for every volume",
      ...cases({ [ZONE]: "a" }, [{}], ["ok"]),
    },
    {
      rule: "matches a volume's beta label with the node's current label",
      ...cases({ [ZONE_BETA]: "a" }, [{ [ZONE]: "a" }, { [ZONE]: "b" }], ["ok", CONFLICT]),
    },
    {
      rule: "does not match a volume's current label with the node's beta label",
      ...cases({ [ZONE]: "a" }, [{ [ZONE_BETA]: "a" }], [CONFLICT]),
    },
    {
      rule: "needs the claim to exist",
      mounts: ["data"],
      expected: 'UaU persistentvolumeclaim "data" not found',
    },
    {
      rule: "needs the volume to exist",
      objects: [data],
      mounts: ["data"],
      expected: 'UaU persistentvolume "pv" not found',
    },
    {
      rule: "needs an unbound claim to have a class",
      objects: [claim("data")],
      mounts: ["data"],
      // Verbatim from kube-scheduler.
      expected: "UaU PersistentVolumeClaim had no pv name and storageClass name",
    },
    {
      rule: "needs an unbound claim's class to exist",
      objects: [claim("data", { storageClassName: "c" })],
      mounts: ["data"],
      expected: 'UaU storageclass.storage.k8s.io "c" not found',
    },
    {
      rule: "needs an immediate claim to be bound",
      objects: [
        claim("data", { storageClassName: "c" }),
        storageClass("c", { volumeBindingMode: "Immediate" }),
      ],
      mounts: ["data"],
      expected: "UaU PersistentVolume had no name",
    },
    {
      rule: "leaves delayed claims to VolumeBinding",
      objects: [claim("data", { storageClassName: "c" }), storageClass("c")],
      mounts: ["data"],
      expected: "skip",
    },
  ]);
});

describe("volume binding before and after scheduling", () => {
  it("lists the volumes of a class for a user's policy, claimed or not, in order of addition", () => {
    const claimRef = { namespace: "default", name: "data", uid: "" };
    const table = tableOf(
      volume("b", { storageClassName: "fast" }),
      volume("c", { storageClassName: "slow" }),
      volume("a", { storageClassName: "fast" }),
      volume("b", { storageClassName: "fast", claimRef }),
    );
    expect(table.volumesOfClass("fast").map(({ object }) => object.metadata.name)).toEqual(["b", "a"]);
  });

  const ZONES = [
    { name: "a1", labels: { [ZONE]: "a", rack: "r1" } },
    { name: "b1", labels: { [ZONE]: "b", rack: "r2" } },
    { name: "b2", labels: { [ZONE]: "b", rack: "r3" } },
  ];

  function scheduler(...objects: VolumeObject[]) {
    const cluster = new SmallCluster(ZONES);
    const volumes = tableOf(...objects);
    cluster.cache.setVolumes(volumes);
    const framework = new SchedulingFramework({ ...defaultProfile(), tieBreak: "name" }, registryWith(), {
      cache: cluster.cache,
      nominator: new Nominator(),
      streams: new RandomStreams("volumes"),
      podDisruptionBudgets: () => [],
    });
    const schedule = (testPod: TestPod): string => {
      const pod = cluster.pod(testPod);
      const decision = framework.schedule(pod);
      if (decision.kind !== "scheduled") return decision.message;
      bindPodVolumes(volumes, pod, cluster.cache, decision.node);
      cluster.cache.addPod(pod, decision.node);
      return cluster.cache.node(decision.node).name;
    };
    return { cluster, volumes, schedule };
  }

  it("provisions in the first consumer's zone, which then restricts all later consumers", () => {
    const { schedule, volumes } = scheduler(
      storageClass("wait"),
      claim("data", { storageClassName: "wait" }),
    );
    expect(schedule({ ...mounting("data"), nodeSelector: { rack: "r2" }, cpu: "50" })).toBe("b1");
    expect(volumes.claim("default", "data")).toMatchObject({
      phase: "Bound",
      spec: { volumeName: "pvc-default-data" },
    });
    expect(volumes.volume("pvc-default-data")?.object.nodeAffinity).toEqual(within(ZONE, "b"));
    expect(schedule(mounting("data"))).toBe("b2");
    // Verbatim from kube-scheduler.
    expect(schedule({ ...mounting("data"), nodeSelector: { [ZONE]: "a" } })).toBe(
      "0/3 nodes are available: 1 node(s) didn't match PersistentVolume's node affinity, 2 node(s) didn't match Pod's node affinity/selector." +
        " no new claims to deallocate, preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.",
    );
  });

  it("restricts a new volume by the topology keys that its driver registered", () => {
    const { schedule, volumes } = scheduler(
      storageClass("wait"),
      csiNode("b1", undefined, ["rack"]),
      claim("data", { storageClassName: "wait" }),
    );
    expect(schedule({ ...mounting("data"), nodeSelector: { rack: "r2" } })).toBe("b1");
    expect(volumes.volume("pvc-default-data")?.object.nodeAffinity).toEqual(within("rack", "r2"));
  });

  it("binds a static volume to the waiting claim, so that the next claim cannot have it", () => {
    const local = storageClass("local", { provisioner: "kubernetes.io/no-provisioner" });
    const { schedule, volumes } = scheduler(
      local,
      volume("disk", { storageClassName: "local", nodeAffinity: within(ZONE, "a") }),
      claim("one", { storageClassName: "local" }),
      claim("two", { storageClassName: "local" }),
    );
    expect(schedule(mounting("one"))).toBe("a1");
    expect(volumes.volume("disk")?.object).toMatchObject({ phase: "Bound", claimRef: { name: "one" } });
    // Verbatim from kube-scheduler.
    expect(schedule(mounting("two"))).toContain("3 node(s) didn't find available persistent volumes to bind");
  });

  it("creates claims named after the pod for StatefulSet pods and ephemeral volumes", () => {
    const { cluster, schedule, volumes } = scheduler(storageClass("wait", { isDefault: true }));
    const template = { labels: {}, annotations: {}, spec: claim("x").spec };
    const testPod: TestPod = {
      name: "db-0",
      volumes: [
        { name: "data", volumeClaimTemplate: template },
        { name: "tmp", ephemeral: template },
      ],
    };
    expect(schedule(testPod)).toContain('persistentvolumeclaim "data-db-0" not found');
    const spec = { ...emptyPodSpec(), volumes: testPod.volumes ?? [] };
    ensureClaims(volumes, { namespace: "default", name: "db-0", uid: "" }, spec);
    bindImmediateClaims(volumes, () => []);
    expect(volumes.claim("default", "data-db-0")?.spec.storageClassName).toBe("wait");
    expect(schedule(testPod)).toBe("a1");
    expect(volumes.claim("default", "db-0-tmp")?.phase).toBe("Bound");
    const before = volumes.version;
    ensureClaims(volumes, { namespace: "default", name: "db-0", uid: "" }, spec);
    expect(volumes.version, "existing claims are not changed").toBe(before);
    expect(cluster.cache.version).toBeGreaterThan(before);
  });

  it("gives a new default class to a Pending claim that names none", () => {
    const volumes = tableOf(
      claim("none", {}, { phase: "Pending" }),
      claim("empty", { storageClassName: "" }, { phase: "Pending" }),
    );
    volumes.set(storageClass("new", { isDefault: true }));
    bindImmediateClaims(volumes, () => []);
    expect(["none", "empty"].map((name) => volumes.claim("default", name)?.spec.storageClassName)).toEqual([
      "new",
      "",
    ]);
  });

  it("binds the claims that need not wait, and leaves a snapshot's claims unchanged", () => {
    const now = storageClass("now", {
      volumeBindingMode: "Immediate",
      allowedTopologies: [[{ key: ZONE, values: ["b", "a"] }]],
    });
    const fresh = (name: string, spec: Parameters<typeof claim>[1] = {}) => {
      const { phase: _, ...rest } = claim(name, spec, { metadata: { annotations: {} } });
      return rest;
    };
    const volumes = tableOf(
      now,
      storageClass("wait"),
      volume("named"),
      volume("small", { storage: 2n * GIB }),
      volume("kept", {
        claimRef: { namespace: "default", name: "pre-bound", uid: "" },
        storageClassName: "wait",
      }),
      fresh("by-name", { volumeName: "named", storageClassName: "" }),
      fresh("by-size", { storageClassName: "" }),
      fresh("pre-bound", { storageClassName: "wait" }),
      fresh("waits", { storageClassName: "wait" }),
      fresh("made", { storageClassName: "now" }),
      claim("old", { storageClassName: "now" }),
    );
    bindImmediateClaims(volumes, () => []);
    const bound = (name: string) => volumes.claim("default", name)?.spec.volumeName;
    expect(bound("by-name")).toBe("named");
    expect(bound("by-size")).toBe("small");
    expect(bound("pre-bound")).toBe("kept");
    expect(bound("waits")).toBeUndefined();
    expect(bound("made")).toBe("pvc-default-made");
    expect(volumes.volume("pvc-default-made")?.object.nodeAffinity).toEqual(within(ZONE, "a"));
    expect(bound("old"), "a snapshot's claim has a phase, so it is not bound again").toBeUndefined();
  });

  it("skips the volume plugins when volumes are not modelled", () => {
    const cluster = new SmallCluster(ZONES);
    for (const factory of [volumeRestrictions, nodeVolumeLimits, volumeBinding, volumeZone]) {
      expect(cluster.plugin(factory).preFilter?.(cluster.cache, cluster.pod(mounting("data")))).toEqual({
        kind: "skip",
      });
    }
  });
});

function emptyPodSpec() {
  return {
    nodeSelector: {},
    tolerations: [],
    containers: [],
    initContainers: [],
    overhead: {},
    preemptionPolicy: "PreemptLowerPriority" as const,
    schedulerName: "default-scheduler",
    schedulingGates: [],
    topologySpreadConstraints: [],
    hostNetwork: false,
    restartPolicy: "Always" as const,
    terminationGracePeriodSeconds: 30,
  };
}
