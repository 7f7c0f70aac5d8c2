/**
 * Generates small random clusters with isolation rules, for differential tests of the code that detects rule
 * violations. The seed alone determines the cluster.
 */
import { RandomStreams } from "../../../src/engine/random.ts";

const CENTRES = ["alpha", "beta", "gamma"];

export interface RandomOptions {
  /** If true, the control plane has no delays and there are no failures. */
  readonly ideal: boolean;
}

/** Returns the scenario and the manifests that it reads as `objects.yaml`. */
export function randomIsolation(seed: number, { ideal }: RandomOptions): readonly [string, string] {
  const stream = new RandomStreams("isolation").stream(String(seed));
  const below = (count: number) => stream.below(count);
  const pick = <T>(values: readonly T[]): T => values[below(values.length)] as T;
  const nodes = 2 + below(3);
  const racks = 1 + below(2);
  const web = 2 + below(5);
  const rules = [
    pick([
      `{ name: spread, of: deployment/shop/web, over: ${pick(["site", "centre", "rack", "node"])}, skew: ${1 + below(2)} }`,
      `{ name: left, of: deployment/shop/*, over: centre, survivors: ${pick(["1/3", "40%", "1"])} }`,
      `{ name: left, of: deployment/shop/web, over: node, survivors: 1 }`,
    ]),
    [
      `{ name: apart, of: deployment/shop/cart, apart: ${pick(["centre", "rack"])} }`,
      `{ name: data, of: statefulset/shop/db, only: { centre: ${pick(["beta", "gamma"])} } }`,
      `{ name: own, of: statefulset/shop/db, exclusive: { node: [${CENTRES.map((name) => `${name}-web-0`).join(", ")}] } }`,
    ][Math.floor(seed / 2) % 3],
    [
      `{ name: tenants, of: namespace/red, apartFrom: namespace/blue, in: ${pick(["node", "rack"])} }`,
      "{ name: kernels, of: namespace/red, apartFrom: namespace/blue, in: runtime }",
      "{ name: share, of: namespace/blue, atMost: { cpu: 2%, pods: 3 } }",
    ][Math.floor(seed / 2) % 3],
    [
      "{ name: writer, of: deployment/shop/ledger, writers: 1 }",
      "{ name: quality, of: deployment/shop/ledger, compute: guaranteed }",
      "{ name: sandbox, of: deployment/shop/ledger, runtimeClass: kata }",
    ][Math.floor(seed / 2) % 3],
    `{ name: soft, of: deployment/shop/web, over: node, level: preferred${pick(["", ", weight: 20"])} }`,
  ];
  const failures = Array.from({ length: ideal ? 0 : 3 }, () => {
    const centre = pick(CENTRES);
    const scope = pick([`node: ${centre}-web-${below(nodes)}`, `rack: ${centre}-r1`, `centre: ${centre}`]);
    const at = 60 + below(120);
    return `    - { kind: ${pick(["power", "power", "isolate", "drain"])}, scope: { ${scope} }, at: ${at}s, for: ${30 + below(120)}s }`;
  });
  const pools = (names: readonly string[]): string =>
    names
      .map(
        (name) =>
          `          - { name: ${name}, racks: ${racks}, nodePools: [{ name: web, count: ${nodes}, allocatable: { cpu: "4", memory: 8Gi } }] }`,
      )
      .join("\n");
  const scenario = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: isolation-${seed} }
spec:
  seed: "isolation-${seed}"
  replications: 1
  warmUp: 0s
  horizon: 6m
  topology:
    sites:
      - name: metro
        centres:
${pools(["alpha", "beta"])}
      - name: away
        centres:
${pools(["gamma"])}
  controlPlane: ${ideal ? "{ mode: ideal }" : "{ controllerManager: { nodeMonitorGracePeriod: 20s } }"}
  workload:
    manifests: [objects.yaml]
    rollouts:
      - { at: ${60 + below(60)}s, deployment: shop/web, change: ${pick(["template", `{ replicas: ${1 + below(6)} }`])} }
  isolation:
${rules.map((rule) => `    - ${rule}`).join("\n")}
  failures:${failures.length === 0 ? " []" : `\n${failures.join("\n")}`}
`;
  const workload = (kind: string, namespace: string, name: string, replicas: number, spec = ""): string => `
apiVersion: apps/v1
kind: ${kind}
metadata: { name: ${name}, namespace: ${namespace} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      tolerations:
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
${spec}
      containers: [{ name: main, image: main, resources: { requests: { cpu: ${100 + 100 * below(6)}m, memory: 128Mi } } }]
`;
  const taints = pick(["Honor", "Ignore"]);
  const whenUnsatisfiable = pick(["ScheduleAnyway", "DoNotSchedule"]);
  const own = `      topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ${whenUnsatisfiable}, nodeTaintsPolicy: ${taints}, labelSelector: { matchLabels: { app: cart } } }]`;
  return [
    scenario,
    [
      workload("Deployment", "shop", "web", web),
      workload("Deployment", "shop", "cart", 3, own),
      workload("StatefulSet", "shop", "db", 2),
      workload("Deployment", "red", "api", 3 + below(3)),
      workload("Deployment", "blue", "api", 3 + below(3)),
      workload(
        "Deployment",
        "shop",
        "ledger",
        2,
        "      volumes: [{ name: books, persistentVolumeClaim: { claimName: books } }]",
      ),
      SHARED,
    ].join("---"),
  ];
}

const SHARED = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: books, namespace: shop }
spec: { accessModes: [ReadWriteMany], storageClassName: files, resources: { requests: { storage: 1Gi } } }
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: files }
provisioner: nfs.csi.k8s.io
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: { name: kata }
handler: kata
overhead: { podFixed: { cpu: 100m } }
`;
