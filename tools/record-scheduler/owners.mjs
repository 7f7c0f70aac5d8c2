/**
 * Generates pods that belong to Services and controllers, to which the default topology spread constraints
 * apply.
 */
import { APPS, node, placed, pod, spreadConstraints } from "./pods.mjs";

const OWNERS = [
  ["ReplicaSet", "apps/v1"],
  ["StatefulSet", "apps/v1"],
  ["ReplicationController", "v1"],
];

function owner(random, index) {
  const [kind, apiVersion] = random.pick(OWNERS);
  const labels = { app: random.pick(APPS), ...(random.withProbability(0.3) ? { version: "1" } : {}) };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "c", image: "registry.local/small:v1" }] },
  };
  const selector = kind === "ReplicationController" ? labels : { matchLabels: labels };
  const metadata = { name: `o${index}`, namespace: "default" };
  const serviceName = kind === "StatefulSet" ? { serviceName: "s" } : {};
  return { apiVersion, kind, metadata, spec: { replicas: 0, selector, template, ...serviceName } };
}

function service(random, index) {
  const selector = random.withProbability(0.1) ? {} : { app: random.pick(APPS) };
  const metadata = { name: `s${index}`, namespace: random.pick(["default", "default", "blue"]) };
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: { clusterIP: "None", selector, ports: [{ port: 80 }] },
  };
}

export function ownersCase(random) {
  const nodes = random.times(3, 7, (i) => node(random, i, { taints: 0.05 }));
  const owners = random.times(1, 3, (i) => owner(random, i));
  const services = random.times(0, 3, (i) => service(random, i));
  const some = (name) => {
    const plain = pod(random, name, {
      labels: random.withProbability(0.4) ? { version: "1" } : {},
      maxMilliCpu: 800,
    });
    if (random.withProbability(0.1)) plain.spec.topologySpreadConstraints = spreadConstraints(random);
    if (random.withProbability(0.25)) return plain;
    const { apiVersion, kind, metadata, spec } = random.pick(owners);
    const { name: owned } = metadata;
    const uid = "00000000-0000-4000-8000-000000000001";
    const ownerReferences = [{ apiVersion, kind, name: owned, uid, controller: true }];
    const labels = { ...plain.metadata.labels, ...spec.template.metadata.labels };
    return { ...plain, metadata: { ...plain.metadata, labels, ownerReferences } };
  };
  const running = random.times(3, 12, (i) => placed(some(`r${i}`), random.pick(nodes).metadata.name));
  const steps = random.times(6, 10, (i) => ({ pod: some(`p${i}`) }));
  return { objects: [...nodes, ...services, ...owners, ...running], steps };
}
