/** Small scenarios that between them need edits of manifests, node pools, stores and the network. */
export type Files = Readonly<Record<string, string>>;

function pools(count: number): string {
  return `nodePools: [{ name: w, count: ${count}, allocatable: { cpu: "2", memory: 8Gi } }]`;
}

function scenario(name: string, horizon: string, spec: string): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ${name} }
spec:
  replications: 1
  warmUp: 40s
  horizon: ${horizon}${spec}`;
}

function web(replicas: number, podFields = "", cpu = "100m"): string {
  return `apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:${podFields}
      containers: [{ name: web, image: web, resources: { requests: { cpu: ${cpu} } } }]
`;
}

const THREE_CENTRES = `
  topology:
    sites:
      - name: metro
        centres:
          - { name: a, ${pools(1)} }
          - { name: b, ${pools(1)} }
          - { name: c, ${pools(1)} }`;

const DATABASE = `
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          replicas: REPLICAS
          serviceName: db
          podManagementPolicy: Parallel
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { containers: [{ name: db, image: IMAGE }] }
      - { apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: SELECTOR, ports: [{ port: 5432 }] } }`;

function database(replicas: number, image: string, selector: string): string {
  return DATABASE.replace("REPLICAS", String(replicas)).replace("IMAGE", image).replace("SELECTOR", selector);
}

/** The only replica is pinned to its zone, and the provider runs the control plane. */
const PINNED: Files = {
  "web.yaml": web(1, "\n      nodeSelector: { topology.kubernetes.io/zone: a }"),
  "scenario.yaml": scenario(
    "pinned",
    "8m",
    `${THREE_CENTRES}
  controlPlane: { managed: true }
  workload:
    manifests: [web.yaml]
    traffic: [{ service: web, from: { b: 10/s } }]
  failures: [{ name: node-lost, kind: power, scope: { nodeOf: deployment/default/web }, at: 1m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 70s }]
`,
  ),
};

/** Both nodes are full, and the file says "zones". */
const FULL: Files = {
  "web.yaml": web(1, "", "1500m"),
  "other.yaml": web(1, "", "1500m").replaceAll("web", "other"),
  "scenario.yaml": scenario(
    "full",
    "8m",
    `
  topology: { regions: [{ name: r, zones: [{ name: a, ${pools(2)} }] }] }
  controlPlane: { managed: true }
  workload:
    manifests: [web.yaml, other.yaml]
    traffic: [{ service: web, from: { a: 10/s } }]
  failures: [{ name: node-lost, kind: power, scope: { nodeOf: deployment/default/web }, at: 1m }]
`,
  ),
};

/** A database that is only detected, and has one standby. */
const STANDBY: Files = {
  "scenario.yaml": scenario(
    "standby",
    "3m",
    `${THREE_CENTRES}
  controlPlane: { managed: true }
  workload:
    traffic: [{ service: db, from: { c: 10/s } }]${database(2, "spilo", "{ app: db, spilo-role: master }")}
  applications: { detect: true }
  failures:
    - { name: first-lost, kind: power, scope: { nodeOf: pod/default/db-0 }, at: 1m, separateRuns: true }
    - { name: second-lost, kind: power, scope: { nodeOf: pod/default/db-1 }, at: 1m, separateRuns: true }
`,
  ),
};

/** Users come through a DNS name, and a store that they do not need has an asynchronous copy. */
const DNS: Files = {
  "web.yaml": web(3),
  "scenario.yaml": scenario(
    "dns",
    "4m",
    `${THREE_CENTRES}
  controlPlane: { managed: true }
  network:
    entryPoints: [{ name: www, kind: dns, ttl: 90s }]
  workload:
    manifests: [web.yaml]
    traffic: [{ service: web, from: { a: 10/s } }]${database(1, "archive", "{ app: db }")}
  data: [{ of: statefulset/default/db, writes: 5/s, copies: { from: a, to: b, mode: async, lag: 3s } }]
  failures: [{ name: a-lost, kind: power, scope: { centre: a }, at: 1m }]
`,
  ),
};

/** Kubernetes does not notice a link between two centres that both still reach the control plane. */
const LINK: Files = {
  "web.yaml": web(3),
  "scenario.yaml": scenario(
    "link",
    "3m",
    `${THREE_CENTRES}
  controlPlane: { managed: true }
  workload:
    manifests: [web.yaml]
    traffic: [{ service: web, from: { b: 10/s } }]
  failures: [{ name: link-down, kind: linkDown, scope: { between: [b, c] }, at: 1m, timeToFailure: 1y, timeToRepair: 1h }]
`,
  ),
};

const PARTITIONS: Files = {
  "web.yaml": web(3),
  "api.yaml": web(1, "\n      nodeSelector: { topology.kubernetes.io/zone: a }").replaceAll("web", "api"),
  "scenario.yaml": scenario(
    "partitions",
    "4m",
    `${THREE_CENTRES}
  controlPlane: { managed: true }
  workload:
    manifests: [web.yaml, api.yaml]
    traffic: [{ service: web, from: { b: 10/s } }]
    calls: [{ from: deployment/default/web, to: api }]
  failures:
    - { name: link-down, kind: linkDown, scope: { between: [a, b] }, at: 1m, separateRuns: true }
    - { name: isolated, kind: isolate, scope: { centre: b }, at: 1m, separateRuns: true }
`,
  ).replace("replications: 1", "replications: 2"),
};

export const SCENARIOS = { LINK, PARTITIONS, PINNED, FULL, STANDBY, DNS };
