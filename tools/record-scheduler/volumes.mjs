/** Generates random claims, volumes and storage classes, and pods that use them. */
import { node, placed, pod, ZONES } from "./pods.mjs";

const ZONE = "topology.kubernetes.io/zone";
const DRIVER = "csi.example.com";
/** A driver that publishes CSIStorageCapacity objects. */
const LVM = "lvm.example.com";
const SIZES = ["1Gi", "2Gi", "5Gi"];

const CLASSES = [
  { name: "wait", provisioner: DRIVER, volumeBindingMode: "WaitForFirstConsumer" },
  { name: "local", provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" },
  { name: "now", provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "Immediate" },
  {
    name: "zonal",
    provisioner: DRIVER,
    volumeBindingMode: "WaitForFirstConsumer",
    allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE, values: ["za", "zb"] }] }],
  },
  {
    name: "picky",
    provisioner: DRIVER,
    volumeBindingMode: "WaitForFirstConsumer",
    allowedTopologies: [
      {
        matchLabelExpressions: [
          { key: ZONE, values: ["za"] },
          { key: "disk", values: ["ssd"] },
        ],
      },
      { matchLabelExpressions: [{ key: ZONE, values: ["zc"] }] },
    ],
  },
  { name: "lvm", provisioner: LVM, volumeBindingMode: "WaitForFirstConsumer" },
];

function storageClass({ name, ...rest }) {
  return { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name }, ...rest };
}

function within(key, values) {
  const matchExpressions = [{ key, operator: "In", values }];
  return { required: { nodeSelectorTerms: [{ matchExpressions }] } };
}

function volume(random, name, nodes) {
  const zone = random.pick(ZONES);
  const place = random.pick([
    {},
    { nodeAffinity: within(ZONE, [zone]) },
    { nodeAffinity: within("kubernetes.io/hostname", [random.pick(nodes).metadata.name]) },
  ]);
  const labels = random.withProbability(0.25) ? { [ZONE]: random.pick([zone, `${zone}__zb`]) } : {};
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name, labels: { ...labels, ...(random.withProbability(0.3) ? { tier: "gold" } : {}) } },
    spec: {
      capacity: { storage: random.pick(SIZES) },
      accessModes: random.pick([["ReadWriteOnce"], ["ReadWriteOnce", "ReadWriteMany"], ["ReadWriteOncePod"]]),
      storageClassName: random.pick(["local", "local", "local", "now", "wait", ""]),
      persistentVolumeReclaimPolicy: "Retain",
      csi: { driver: DRIVER, volumeHandle: name },
      ...place,
    },
  };
}

function claimSpec(random) {
  return {
    accessModes: [random.pick(["ReadWriteOnce", "ReadWriteOnce", "ReadWriteMany", "ReadWriteOncePod"])],
    resources: { requests: { storage: random.pick(SIZES) } },
    storageClassName: random.withProbability(0.04)
      ? "missing"
      : random.pick([...CLASSES.map(({ name }) => name), "wait", "wait", "local", "local", "local"]),
    ...(random.withProbability(0.1) ? { selector: { matchLabels: { tier: "gold" } } } : {}),
  };
}

function claim(random, name) {
  const metadata = { name, namespace: "default" };
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: claimSpec(random) };
}

function csiNode({ metadata: { name } }, count) {
  const drivers = [
    {
      name: DRIVER,
      nodeID: name,
      topologyKeys: [ZONE],
      ...(count === undefined ? {} : { allocatable: { count } }),
    },
  ];
  return { apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: { name }, spec: { drivers } };
}

function storageCapacity(random, name, nodes) {
  const place = random.pick([
    { [ZONE]: random.pick(ZONES) },
    { "kubernetes.io/hostname": random.pick(nodes).metadata.name },
  ]);
  return {
    apiVersion: "storage.k8s.io/v1",
    kind: "CSIStorageCapacity",
    metadata: { name, namespace: "default" },
    storageClassName: random.pick(["lvm", "lvm", "lvm", "wait"]),
    ...(random.withProbability(0.9)
      ? { nodeTopology: random.withProbability(0.1) ? {} : { matchLabels: place } }
      : {}),
    ...(random.withProbability(0.9) ? { capacity: random.pick(["0", "1500Mi", "10Gi"]) } : {}),
    ...(random.withProbability(0.3) ? { maximumVolumeSize: random.pick(["1Gi", "4Gi"]) } : {}),
  };
}

function disk(random) {
  const readOnly = random.withProbability(0.4);
  return random.pick([
    { gcePersistentDisk: { pdName: random.pick(["d1", "d2"]), readOnly } },
    { awsElasticBlockStore: { volumeID: random.pick(["vol-1", "vol-2"]), readOnly } },
    {
      iscsi: {
        targetPortal: "10.0.0.9",
        iqn: random.pick(["iqn.2001-04.x:1", "iqn.2001-04.x:2"]),
        lun: 0,
        readOnly,
      },
    },
    {
      rbd: {
        monitors: random.some(["m1", "m2", "m3"]).concat("m4"),
        image: random.pick(["i1", "i2"]),
        readOnly,
      },
    },
  ]);
}

function podVolume(random, name, claims) {
  if (random.withProbability(0.1)) return { name, ...disk(random) };
  if (random.withProbability(0.15))
    return { name, ephemeral: { volumeClaimTemplate: { spec: claimSpec(random) } } };
  const claimName = random.withProbability(0.03) ? "nowhere" : random.pick(claims).metadata.name;
  return { name, persistentVolumeClaim: { claimName } };
}

function podWithVolumes(random, name, claims) {
  const volumes = random.times(1, 2, (i) => podVolume(random, `v${i}`, claims));
  return pod(random, name, { spec: { volumes }, maxMilliCpu: 1000 });
}

export function volumeCase(random) {
  const nodes = random.times(2, 5, (i) => node(random, i, { taints: 0.03 }));
  const csiNodes = nodes.flatMap((each) =>
    random.withProbability(0.9)
      ? [csiNode(each, random.withProbability(0.6) ? random.between(1, 4) : undefined)]
      : [],
  );
  const classes = CLASSES.map(storageClass);
  const driver = {
    apiVersion: "storage.k8s.io/v1",
    kind: "CSIDriver",
    metadata: { name: LVM },
    spec: { storageCapacity: random.withProbability(0.9), attachRequired: false },
  };
  const capacities = random.times(0, 4, (i) => storageCapacity(random, `s${i}`, nodes));
  const volumes = random.times(3, 9, (i) => volume(random, `v${i}`, nodes));
  const claims = random.times(3, 8, (i) => claim(random, `c${i}`));
  const running = random.times(0, 2, (i) => {
    const spec = { volumes: [{ name: "v", ...disk(random) }], terminationGracePeriodSeconds: 600 };
    return placed(pod(random, `r${i}`, { spec, maxMilliCpu: 500 }), random.pick(nodes).metadata.name);
  });
  const attachments = random.times(0, 3, (i) => ({
    apiVersion: "storage.k8s.io/v1",
    kind: "VolumeAttachment",
    metadata: { name: `a${i}` },
    spec: {
      attacher: DRIVER,
      nodeName: random.pick(nodes).metadata.name,
      source: { persistentVolumeName: random.pick(volumes).metadata.name },
    },
  }));
  // In half of the cases pods have priorities and a long grace period, so that preemption occurs.
  const hasPriorities = random.withProbability(0.5);
  const steps = random.times(6, 10, (i) => {
    const plain = podWithVolumes(random, `p${i}`, claims);
    const rank = { priority: random.pick([0, 0, 10, 1000]), terminationGracePeriodSeconds: 600 };
    return { pod: hasPriorities ? { ...plain, spec: { ...plain.spec, ...rank } } : plain };
  });
  return {
    objects: [
      ...nodes,
      ...csiNodes,
      ...classes,
      driver,
      ...capacities,
      ...volumes,
      ...attachments,
      ...claims,
      ...running,
    ],
    steps,
  };
}

const EBS = "ebs.csi.aws.com";
const GCE = "pd.csi.storage.gke.io";
const GCE_ZONE = "topology.gke.io/zone";

/**
 * Generates a case with in-tree volumes and an in-tree storage class that are migrated to CSI drivers. The
 * drivers have low attach limits.
 */
export function migratedCase(random) {
  const nodes = random.times(2, 4, (i) => {
    const made = node(random, i, { taints: 0 });
    const { labels } = made.metadata;
    // Add the zone labels that the CSI drivers would set.
    const own =
      labels[ZONE] === undefined ? {} : { [`topology.${EBS}/zone`]: labels[ZONE], [GCE_ZONE]: labels[ZONE] };
    return { ...made, metadata: { ...made.metadata, labels: { ...labels, ...own } } };
  });
  const csiNodes = nodes.map((each) => {
    const { metadata } = csiNode(each);
    const plugins = random.some(["kubernetes.io/aws-ebs", "kubernetes.io/gce-pd"], 0.8).join(",");
    const annotations = { "storage.alpha.kubernetes.io/migrated-plugins": plugins };
    const drivers = [EBS, GCE].map((name) => {
      return {
        name,
        nodeID: metadata.name,
        topologyKeys: [ZONE],
        allocatable: { count: random.between(1, 3) },
      };
    });
    const withPlugins = random.withProbability(0.8) ? { ...metadata, annotations } : metadata;
    return { apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: withPlugins, spec: { drivers } };
  });
  const gp2 = storageClass({
    name: "gp2",
    provisioner: "kubernetes.io/aws-ebs",
    volumeBindingMode: "WaitForFirstConsumer",
  });
  const volumes = random.times(2, 6, (i) => {
    const made = volume(random, `v${i}`, nodes);
    const { csi: _, ...spec } = made.spec;
    const source = random.pick([
      { awsElasticBlockStore: { volumeID: `vol-${i}` } },
      { awsElasticBlockStore: { volumeID: `aws://za/vol-${i}` } },
      { gcePersistentDisk: { pdName: `disk-${i}` } },
      { csi: { driver: EBS, volumeHandle: `vol-${i}` } },
    ]);
    return { ...made, spec: { ...spec, ...source, storageClassName: "local" } };
  });
  const claims = random.times(4, 8, (i) => {
    const made = claim(random, `c${i}`);
    return { ...made, spec: { ...made.spec, storageClassName: random.pick(["local", "local", "gp2"]) } };
  });
  const steps = random.times(6, 10, (i) => ({ pod: podWithVolumes(random, `p${i}`, claims) }));
  return { objects: [...nodes, ...csiNodes, storageClass(CLASSES[1]), gp2, ...volumes, ...claims], steps };
}
