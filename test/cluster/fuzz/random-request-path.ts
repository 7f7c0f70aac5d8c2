/**
 * Generates the components that user requests pass through (entry points such as load balancers, the cluster
 * DNS, and calls between Services), and failures of those components. About half of the fuzz runs get them.
 * They use their own random stream, so that they do not change the rest of a seed's scenario.
 */

import { CONTAINER_NETWORKS } from "../../../src/cluster/container-network/rules/cni/registry.ts";
import { RandomStreams } from "../../../src/engine/random.ts";

/** The networks that have routes of their own between nodes. Other tests cover the subnets of the Amazon VPC CNI. */
export const ROUTED_NETWORKS = CONTAINER_NETWORKS.filter(({ name }) => name !== "aws-vpc-cni");

/**
 * The failures that this file generates, named as by `kindOf` in random-scenario.ts. Only the crash of
 * an entry point needs a repair time, because the kubelet restarts containers and sandboxes.
 */
export const REQUEST_PATH_FAILURES = [
  "crash/entryPoint",
  "crash/containers",
  "crash/sandboxes",
  "crash/dns",
] as const;

export interface RandomRequestPath {
  /** This and the next two fields hold YAML lines for the scenario file, already indented. */
  readonly network: string;
  readonly calls: string;
  readonly failures: readonly string[];
  readonly objects: string;
}

const NOTHING: RandomRequestPath = { network: "", calls: "", failures: [], objects: "" };

export function randomRequestPath(seed: number): RandomRequestPath {
  const random = new RandomStreams("swarm-way").stream(String(seed));
  if (random.below(2) === 0) return NOTHING;
  const pick = <T>(values: readonly T[]): T => values[random.below(values.length)] as T;
  const [name, hasHost] = pick(ENTRY_POINTS);
  const inner = pick(["", "    - { name: inner, kind: ingress, workload: deployment/shop/proxy }\n"]);
  const failures = [pick(REQUEST_PATH_FAILURES), pick(REQUEST_PATH_FAILURES)].flatMap((kind): string[] => {
    const at = 60 + random.below(240);
    const host = name.includes("kind: dns") ? "way" : `way-${pick(["alpha", "beta"])}-0`;
    const scope = {
      "crash/entryPoint": `entryPoint: ${host}`,
      "crash/containers": "containersOf: deployment/shop/web",
      "crash/sandboxes": "sandboxesOf: deployment/shop/web",
      "crash/dns": "containersOf: deployment/kube-system/coredns",
    }[kind];
    if (kind === "crash/entryPoint" && !hasHost) return [];
    const repair = kind === "crash/entryPoint" ? `, for: ${5 + random.below(150)}s` : "";
    return [`    - { kind: crash, scope: { ${scope} }, at: ${at}s${repair} }`];
  });
  return {
    network: `  network:
    addresses: { pods: 10.244.0.0/16 }
    container: { plugin: ${pick(ROUTED_NETWORKS).name} }
    proxy: { mode: ${pick(["iptables", "ipvs", "nftables"])} }
    dns: { nodeLocal: ${pick(["true", "false"])} }
    entryPoints:
    - { name: way, ${name} }
${inner}`,
    calls: `    calls: [{ from: deployment/shop/web, to: shop/db, fraction: 50%, by: ${pick(["dns", "environment"])}, retries: ${random.below(3)} }]\n`,
    failures,
    objects: OBJECTS,
  };
}

/**
 * Each entry has the YAML settings of an entry point (such as a virtual IP or a load balancer), and whether
 * it runs on hosts that a failure can crash.
 */
const ENTRY_POINTS = [
  ["kind: dns, ttl: 20s", true],
  ["kind: vrrp, in: [alpha, beta]", true],
  ["kind: vrrp, in: [alpha, beta], preempt: false, check: {}", true],
  ["kind: bgp, in: [alpha, beta], hold: 30s", true],
  ["kind: bgp, in: [alpha, beta], bfd: {}, paths: nearest", true],
  ["kind: loadBalancer, in: [alpha, beta], to: [alpha, beta, gamma]", true],
  ["kind: nginx, in: [alpha, beta], connectTimeout: 1s", true],
  ["kind: nodePort", false],
] as const;

const TEMPLATE = (app: string): string => `
  replicas: 2
  selector: { matchLabels: { app: ${app} } }
  template:
    metadata: { labels: { app: ${app} } }
    spec:
      containers: [{ name: ${app}, image: ${app}, resources: { requests: { cpu: 20m, memory: 16Mi } } }]
`;

const OBJECTS = `---
apiVersion: v1
kind: Service
metadata: { name: db, namespace: shop }
spec: { selector: { app: db }, ports: [{ port: 5432 }] }
---
apiVersion: v1
kind: Service
metadata: { name: kube-dns, namespace: kube-system }
spec: { selector: { app: coredns }, ports: [{ port: 53, protocol: UDP }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: coredns, namespace: kube-system }
spec:${TEMPLATE("coredns")}---
apiVersion: v1
kind: Service
metadata: { name: proxy, namespace: shop }
spec: { selector: { app: proxy }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: proxy, namespace: shop }
spec:${TEMPLATE("proxy")}`;
