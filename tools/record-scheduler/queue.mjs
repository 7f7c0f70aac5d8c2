/** Generates unschedulable pods followed by cluster events, to record which events requeue which pods. */
import { APPS, affinity, node, placed, pod, spreadConstraints, withResources } from "./pods.mjs";
import { volumeCase } from "./volumes.mjs";

/** A pod that is likely to be unschedulable for one or more reasons. */
function waiting(random, name) {
  const constraints = [
    { affinity: affinity(random) },
    { topologySpreadConstraints: spreadConstraints(random) },
    { nodeSelector: { disk: random.pick(["ssd", "nvme"]) } },
    { tolerations: [{ key: "dedicated", operator: "Exists" }] },
    {},
  ];
  const spec = Object.assign({}, ...random.some(constraints, 0.4));
  const labels = random.withProbability(0.3) ? { version: "1" } : {};
  const namespace = random.pick(["default", "default", "blue"]);
  return withResources(random, pod(random, name, { namespace, labels, spec, maxMilliCpu: 8000 }));
}

/** A small pod that is constrained by pod affinity, anti-affinity or topology spread. */
function constrainedPod(random, name) {
  const ofZone = "topology.kubernetes.io/zone";
  const term = () => ({
    topologyKey: random.pick([ofZone, "kubernetes.io/hostname", "disk"]),
    labelSelector: { matchLabels: { app: random.pick(APPS) } },
  });
  const required = () => ({ requiredDuringSchedulingIgnoredDuringExecution: random.times(1, 2, term) });
  const spread = () => ({
    ...term(),
    maxSkew: 1,
    whenUnsatisfiable: "DoNotSchedule",
    minDomains: random.between(1, 5),
  });
  const spec = random.pick([
    { affinity: { podAffinity: required() } },
    { affinity: { podAntiAffinity: required() } },
    { affinity: { podAffinity: required(), podAntiAffinity: required() } },
    { topologySpreadConstraints: [spread()] },
    { topologySpreadConstraints: [spread()], affinity: { podAntiAffinity: required() } },
  ]);
  return pod(random, name, {
    namespace: random.pick(["default", "default", "blue"]),
    spec,
    maxMilliCpu: 200,
  });
}

const TAINTS = [
  [],
  [{ key: "dedicated", value: "gpu", effect: "NoSchedule" }],
  [{ key: "new", effect: "NoExecute" }],
];

/** A random update of a node, made with a single API write. */
function nodeChange(random, { metadata: { name }, status }) {
  const ref = { kind: "Node", metadata: { name } };
  const main = [
    { metadata: { labels: { disk: random.pick(["ssd", "hdd", "nvme", null]) } } },
    { metadata: { labels: { "topology.kubernetes.io/zone": random.pick(["za", "zb", null]) } } },
    { metadata: { labels: { rank: String(random.between(1, 9)) } } },
    { metadata: { annotations: { note: String(random.between(1, 9)) } } },
    { spec: { taints: random.pick(TAINTS) } },
    { spec: { unschedulable: random.withProbability(0.5) } },
    { metadata: { labels: { disk: "ssd" } }, spec: { taints: random.pick(TAINTS) } },
  ];
  if (random.withProbability(0.7)) return { patch: ref, body: random.pick(main) };
  const { allocatable } = status;
  const resource = random.pick(["cpu", "memory", "pods", "example.com/gpu"]);
  const amount = {
    cpu: `${random.between(1, 9)}`,
    memory: `${random.between(1, 12)}Gi`,
    pods: random.pick(["2", "9"]),
  };
  const changed = { ...allocatable, [resource]: amount[resource] ?? String(random.between(0, 3)) };
  return { patch: ref, body: { status: { allocatable: changed, capacity: changed } }, subresource: "status" };
}

export function queueCase(random) {
  const isConstrained = random.withProbability(0.5);
  const nodes = random.times(2, 3, (i) => node(random, i, { taints: isConstrained ? 0 : 0.3 }));
  const some = (name) => {
    const spec = { terminationGracePeriodSeconds: 600 };
    const plain = pod(random, name, { namespace: random.pick(["default", "blue"]), spec, maxMilliCpu: 1500 });
    return placed(
      random.withProbability(0.5) ? withResources(random, plain) : plain,
      random.pick(nodes).metadata.name,
    );
  };
  const running = random.times(3, 8, (i) => some(`r${i}`));
  const pods = random.times(4, 7, (i) => {
    return { pod: (isConstrained ? constrainedPod : waiting)(random, `p${i}`), keepPending: true };
  });
  const events = random.times(6, 10, (i) => {
    const kind = random.between(1, 10);
    if (kind <= 2) return { event: { create: node(random, 10 + i, { taints: 0.3 }) } };
    if (kind === 3)
      return { event: { remove: random.pick(running), gracefully: random.withProbability(0.4) } };
    if (kind === 4) return { event: { create: some(`s${i}`) } };
    if (kind === 5 && nodes.length > 2) return { event: { remove: random.pick(nodes) } };
    return { event: nodeChange(random, random.pick(nodes)) };
  });
  return { objects: [...nodes, ...running], steps: [...pods, ...events] };
}

/**
 * Generates pods with volumes followed by node and pod events, to record which events requeue the pods that
 * are unschedulable.
 */
export function volumeQueueCase(random) {
  const { objects, steps } = volumeCase(random);
  const nodes = objects.filter(({ kind }) => kind === "Node");
  const pods = steps.map(({ pod }) => pod).concat(objects.filter(({ kind }) => kind === "Pod"));
  const events = random.times(6, 10, (i) => {
    const kind = random.between(1, 8);
    if (kind <= 2) return { event: { create: node(random, 10 + i) } };
    if (kind <= 5) return { event: { remove: random.pick(pods) } };
    return { event: nodeChange(random, random.pick(nodes)) };
  });
  return { objects, steps: [...steps.map(({ pod }) => ({ pod, keepPending: true })), ...events] };
}
