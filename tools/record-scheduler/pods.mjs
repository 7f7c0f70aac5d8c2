/**
 * Generates random nodes and pods. Small numbers and few distinct names make the scheduling rules interact
 * often.
 */

export const ZONES = ["za", "zb", "zc"];
export const NAMESPACES = [
  { name: "default", labels: {} },
  { name: "blue", labels: { team: "blue", stage: "test" } },
  { name: "red", labels: { team: "red" } },
];
export const APPS = ["web", "db", "job"];
const IMAGES = ["registry.local/small:v1", "registry.local/large:v1", "registry.local/huge:v2"];
const TAINTS = [
  { key: "dedicated", value: "gpu", effect: "NoSchedule" },
  { key: "spot", value: "", effect: "PreferNoSchedule" },
  { key: "drain", value: "now", effect: "NoExecute" },
];

/** Generates a random node. `taints` is the probability with which it gets each taint in `TAINTS`. */
export function node(random, index, { zones = true, taints = 0.1 } = {}) {
  const name = `n${index + 1}`;
  const labels = { "kubernetes.io/hostname": name };
  if (zones && random.withProbability(0.9)) labels["topology.kubernetes.io/zone"] = random.pick(ZONES);
  if (random.withProbability(0.5)) labels.disk = random.pick(["ssd", "hdd"]);
  if (random.withProbability(0.3)) labels.rank = String(random.between(1, 9));
  const capacity = {
    cpu: String(random.between(1, 6)),
    memory: `${random.between(2, 12)}Gi`,
    pods: String(random.pick([3, 5, 110])),
    "ephemeral-storage": "20Gi",
    ...(random.withProbability(0.3) ? { "example.com/gpu": String(random.between(1, 4)) } : {}),
  };
  const images = IMAGES.filter(() => random.withProbability(0.4)).map((image, i) => ({
    names: [image],
    sizeBytes: [40, 400, 2000][i] * 1024 * 1024,
  }));
  const chosen = TAINTS.filter(() => random.withProbability(taints));
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels },
    spec: { taints: chosen, ...(random.withProbability(0.05) ? { unschedulable: true } : {}) },
    status: { capacity, allocatable: capacity, images },
  };
}

/** A pod with resource requests and no constraints. Callers add the other fields. */
export function pod(
  random,
  name,
  { namespace = "default", labels = {}, spec = {}, maxMilliCpu = 2000 } = {},
) {
  const cpu = random.withProbability(0.9) ? { cpu: `${random.between(1, maxMilliCpu / 100) * 100}m` } : {};
  const memory = random.withProbability(0.8) ? { memory: `${random.between(1, 24) * 128}Mi` } : {};
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels: { app: random.pick(APPS), ...labels } },
    spec: {
      terminationGracePeriodSeconds: 0,
      containers: [{ name: "c", image: random.pick(IMAGES), resources: { requests: { ...cpu, ...memory } } }],
      ...spec,
    },
  };
}

/**
 * Takes a bound pod and returns it unchanged or, at random, as completed, terminating or resized in place.
 */
export function anyPhase(random, placed) {
  const { spec, status } = placed;
  if (random.withProbability(0.1))
    return { ...placed, status: { phase: random.pick(["Succeeded", "Failed"]) } };
  if (random.withProbability(0.1))
    return { ...placed, spec: { ...spec, terminationGracePeriodSeconds: 600 }, isTerminating: true };
  if (!random.withProbability(0.15)) return placed;
  const resources = { requests: { cpu: `${random.between(1, 30) * 100}m`, memory: "300Mi" } };
  const [{ name, image }] = spec.containers;
  const running = { running: { startedAt: status.startTime } };
  const container = { name, image, imageID: image, ready: true, restartCount: 0, state: running, resources };
  if (random.withProbability(0.5)) container.allocatedResources = { cpu: `${random.between(1, 40) * 100}m` };
  const conditions = random.withProbability(0.3)
    ? [{ type: "PodResizePending", status: "True", reason: random.pick(["Infeasible", "Deferred"]) }]
    : [];
  return { ...placed, status: { ...status, containerStatuses: [container], conditions } };
}

/** Returns a copy of the pod that is running on the node. */
export function placed(pod, nodeName, startedSecond = 0) {
  const startTime = new Date(Date.UTC(2026, 0, 1) + startedSecond * 1000).toISOString().replace(".000", "");
  return { ...pod, spec: { ...pod.spec, nodeName }, status: { phase: "Running", startTime } };
}

export function tolerations(random) {
  const all = [
    { key: "dedicated", operator: "Equal", value: "gpu", effect: "NoSchedule" },
    { key: "drain", operator: "Exists" },
    { key: "spot", operator: "Exists", effect: "PreferNoSchedule" },
    { operator: "Exists" },
  ];
  return random.some(all, 0.25);
}

function labelSelector(random) {
  if (random.withProbability(0.1)) return {};
  if (random.withProbability(0.6)) return { matchLabels: { app: random.pick(APPS) } };
  const values = random.some(APPS);
  const operator = random.pick(["In", "NotIn"]);
  if (values.length === 0) return { matchExpressions: [{ key: "app", operator: "Exists" }] };
  return { matchExpressions: [{ key: "app", operator, values }] };
}

const TOPOLOGIES = ["topology.kubernetes.io/zone", "kubernetes.io/hostname", "disk"];

export function spreadConstraints(random) {
  const keys = random.some(TOPOLOGIES, 0.5);
  return keys.map((topologyKey) => {
    const hard = random.withProbability(0.5);
    return {
      maxSkew: random.between(1, 2),
      topologyKey,
      whenUnsatisfiable: hard ? "DoNotSchedule" : "ScheduleAnyway",
      labelSelector: labelSelector(random),
      ...(hard && random.withProbability(0.3) ? { minDomains: random.between(1, 4) } : {}),
      ...(random.withProbability(0.3) ? { nodeTaintsPolicy: random.pick(["Honor", "Ignore"]) } : {}),
      ...(random.withProbability(0.3) ? { nodeAffinityPolicy: random.pick(["Honor", "Ignore"]) } : {}),
      ...(random.withProbability(0.3) ? { matchLabelKeys: ["version"] } : {}),
    };
  });
}

function affinityTerm(random) {
  const where = random.pick([
    {},
    {},
    { namespaces: random.some(["default", "blue", "red"]) },
    { namespaceSelector: {} },
    { namespaceSelector: { matchLabels: { team: "blue" } } },
    { namespaces: ["red"], namespaceSelector: { matchExpressions: [{ key: "stage", operator: "Exists" }] } },
  ]);
  return {
    labelSelector: labelSelector(random),
    topologyKey: random.pick(TOPOLOGIES),
    ...where,
    ...(random.withProbability(0.2) ? { matchLabelKeys: ["version"] } : {}),
    ...(random.withProbability(0.1) ? { mismatchLabelKeys: ["tenant"] } : {}),
  };
}

function preferredTerms(random) {
  return random.times(1, 2, () => ({
    weight: random.between(1, 100),
    podAffinityTerm: affinityTerm(random),
  }));
}

function nodeSelectorTerm(random) {
  const expressions = [
    { key: "disk", operator: random.pick(["In", "NotIn"]), values: [random.pick(["ssd", "hdd"])] },
    { key: "rank", operator: random.pick(["Gt", "Lt"]), values: [String(random.between(2, 8))] },
    { key: "topology.kubernetes.io/zone", operator: "In", values: random.some(ZONES, 0.6).concat("zx") },
    { key: "disk", operator: random.pick(["Exists", "DoesNotExist"]) },
  ];
  const matchExpressions = random.some(expressions, 0.3);
  const field = {
    key: "metadata.name",
    operator: random.pick(["In", "NotIn"]),
    values: [`n${random.between(1, 5)}`],
  };
  if (matchExpressions.length === 0 || random.withProbability(0.15)) {
    const other = { ...field, values: [`n${random.between(1, 5)}`] };
    return { matchExpressions, matchFields: random.withProbability(0.2) ? [field, other] : [field] };
  }
  return { matchExpressions };
}

export function affinity(random) {
  const parts = {};
  if (random.withProbability(0.35)) {
    const some = {};
    if (random.withProbability(0.6)) {
      some.requiredDuringSchedulingIgnoredDuringExecution = {
        nodeSelectorTerms: random.times(1, 2, () => nodeSelectorTerm(random)),
      };
    }
    if (random.withProbability(0.6)) {
      some.preferredDuringSchedulingIgnoredDuringExecution = random.times(1, 2, () => ({
        weight: random.between(1, 100),
        preference: nodeSelectorTerm(random),
      }));
    }
    parts.nodeAffinity = some;
  }
  for (const kind of ["podAffinity", "podAntiAffinity"]) {
    if (!random.withProbability(0.3)) continue;
    parts[kind] = {
      ...(random.withProbability(0.5)
        ? { requiredDuringSchedulingIgnoredDuringExecution: random.times(1, 2, () => affinityTerm(random)) }
        : {}),
      ...(random.withProbability(0.6)
        ? { preferredDuringSchedulingIgnoredDuringExecution: preferredTerms(random) }
        : {}),
    };
  }
  return parts;
}

/**
 * Randomly adds host ports, extended resources, init containers, sidecars, overhead and pod-level resources.
 */
export function withResources(random, given) {
  const { spec } = given;
  const [container] = spec.containers;
  const changed = structuredClone(container);
  const whole = {};
  if (random.withProbability(0.3)) {
    changed.ports = random.times(1, 2, (i) => {
      const port = 8080 + i + random.between(0, 1) * 2;
      return {
        containerPort: port,
        hostPort: port,
        protocol: random.pick(["TCP", "TCP", "UDP"]),
        ...(random.withProbability(0.5) ? { hostIP: random.pick(["127.0.0.1", "10.0.0.1", "0.0.0.0"]) } : {}),
      };
    });
  }
  if (random.withProbability(0.2)) {
    const count = String(random.between(1, 3));
    changed.resources.requests["example.com/gpu"] = count;
    changed.resources.limits = { "example.com/gpu": count };
  }
  if (random.withProbability(0.1))
    changed.resources.requests["ephemeral-storage"] = `${random.between(1, 15)}Gi`;
  if (random.withProbability(0.2)) {
    const requests = { cpu: `${random.between(1, 30) * 100}m`, memory: "256Mi" };
    whole.initContainers = random.times(1, 2, (i) => ({
      name: `i${i}`,
      image: "registry.local/small:v1",
      resources: { requests },
      ...(random.withProbability(0.5) ? { restartPolicy: "Always" } : {}),
      ...(random.withProbability(0.3)
        ? { ports: [{ containerPort: 8080, hostPort: random.between(8080, 8082) }] }
        : {}),
    }));
  }
  if (random.withProbability(0.05)) {
    whole.hostNetwork = true;
    changed.ports = [{ containerPort: random.between(8080, 8082) }];
  }
  if (random.withProbability(0.1)) whole.overhead = { cpu: "250m", memory: "120Mi" };
  if (random.withProbability(0.15)) {
    whole.resources = { requests: { cpu: `${random.between(20, 60) * 100}m`, memory: "4Gi" } };
  }
  return { ...given, spec: { ...spec, ...whole, containers: [changed] } };
}
