/**
 * Tests the conditions in a run's results. A condition is a row that reports a problem, such as a blocked
 * drain, with its period and cause. Each test provokes a known problem in a small scenario.
 */
import { describe, expect, it } from "vitest";
import type { ConditionRow } from "../../../src/base/metrics/conditions.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";

interface Parts {
  readonly centres?: string;
  readonly controlPlane?: string;
  readonly pod?: string;
  /** Further fields of the container. */
  readonly container?: string;
  readonly replicas?: number;
  readonly more?: string;
  /** Further objects, as YAML list items. */
  readonly objects?: readonly string[];
  readonly warmUp?: string;
  /** Requests per second. */
  readonly rate?: number;
  readonly seed?: string;
}

const NODES = 'allocatable: { cpu: "4", memory: 8Gi }';

function conditions({
  centres = `{ name: a, nodePools: [{ name: w, count: 5, ${NODES} }] }`,
  controlPlane = "",
  pod = "",
  container = "",
  replicas = 5,
  more = "",
  objects = [],
  warmUp = "1m",
  rate = 10,
  seed = "conditions",
}: Parts): readonly ConditionRow[] {
  const { model, policies } = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: conditions }
spec:
  seed: "${seed}"
  warmUp: ${warmUp}
  horizon: 15m
  topology: { sites: [{ name: m, centres: [${centres}] }] }
${controlPlane}
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              topologySpreadConstraints:
                - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: web } } }
              ${pod}
              containers: [{ name: c, image: c, resources: { requests: { cpu: 500m } }${container} }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
${objects.map((object) => `      - ${object}`).join("\n")}
    traffic: [{ service: default/web, from: { m: ${rate}/s } }]
${more}`);
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  return simulate(model, policy, 0).conditions ?? [];
}

describe("conditions", () => {
  it("are empty in a healthy run", () => {
    expect(conditions({})).toEqual([]);
  });

  it("report the duration of a drain, or the budget that blocks it", () => {
    const drain = "  failures: [{ kind: drain, scope: { node: a-w-0 }, at: 5m }]";
    expect(conditions({ more: drain })).toEqual([
      expect.objectContaining({ of: "node/a-w-0", condition: "drain", cause: null, fromUs: 300 * SECOND }),
    ]);
    const objects = [
      "{ apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: web }, spec: { maxUnavailable: 0, selector: { matchLabels: { app: web } } } }",
    ];
    expect(conditions({ more: drain, objects })).toMatchObject([
      { of: "node/a-w-0", condition: "drain", cause: "budget", amount: 1, untilUs: null },
    ]);
  });

  it("report only the blocked drain, and no loss, when the drain targets the node of a workload", () => {
    const more = "  failures: [{ kind: drain, scope: { nodeOf: deployment/web }, at: 5m }]";
    const objects = [
      "{ apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: web }, spec: { minAvailable: 1, selector: { matchLabels: { app: web } } } }",
    ];
    const rows = conditions({ replicas: 1, more, objects });
    expect(rows).toMatchObject([{ condition: "drain", cause: "budget", amount: 1, untilUs: null }]);
  });

  it("name the pod on another node whose budget would block a drain, if the drained node is empty", () => {
    const objects = [
      "{ apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: web }, spec: { minAvailable: 1, selector: { matchLabels: { app: web } } } }",
    ];
    const drained = (more: string) =>
      conditions({ replicas: 1, more: `  failures: [${more}]`, objects }).filter(
        ({ condition }) => condition === "drain",
      );
    const rows = [0, 1].flatMap((node) => drained(`{ kind: drain, scope: { node: a-w-${node} }, at: 5m }`));
    const [empty] = rows.filter(({ untilUs }) => untilUs !== null);
    expect(empty).toMatchObject({
      cause: "budget",
      amount: 1,
      detail: expect.stringMatching(/^default\/web-/),
    });
  });

  it("report all nodes as NotReady, and no lost pods, if all kubelets lose the API", () => {
    const rows = conditions({
      more: "  failures: [{ name: balancer, kind: apiUnreachable, scope: { centre: a }, at: 3m, for: 10m }]",
    });
    expect(rows).toMatchObject([
      { of: "nodes", condition: "notReady", cause: "allUnheard", amount: 5, detail: "balancer" },
    ]);
  });

  it("count the requests sent to pods that exited before the proxies synced, and none with a preStop sleep", () => {
    const rollout = "    rollouts: [{ at: 3m, deployment: default/web, change: template }]";
    const early = (container: string) =>
      conditions({ more: rollout, container, rate: 100, seed: "c2" }).filter(
        ({ condition }) => condition === "stoppedEarly",
      );
    const [row] = early("");
    expect(row).toMatchObject({ of: "deployment/default/web", unit: "requests" });
    expect(row?.amount).toBeLessThan(5 * 2 * 100);
    expect(early(", lifecycle: { preStop: { sleep: { seconds: 8 } } }")).toEqual([]);
  });

  it("do not blame terminating pods for requests that a network partition loses", () => {
    const rows = conditions({
      centres: `{ name: a, nodePools: [{ name: w, count: 3, ${NODES} }] }, { name: b, nodePools: [{ name: w, count: 2, ${NODES} }] }`,
      rate: 100,
      more: `    rollouts: [{ at: 4m, deployment: default/web, change: { replicas: 1 } }]
  failures: [{ kind: linkDown, scope: { between: [a, b] }, at: 3m, for: 5m }]`,
    });
    const lost = rows.filter(({ condition }) => condition === "stoppedEarly").map(({ amount }) => amount);
    expect(Math.max(0, ...lost)).toBeLessThan(5 * 2 * 100);
  });

  it("report how long a StatefulSet waited for its node to return", () => {
    const statefulSet =
      "{ apiVersion: apps/v1, kind: StatefulSet, metadata: { name: db }, spec: { replicas: 1, serviceName: db, selector: { matchLabels: { app: db } }, template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: c, image: c }] } } } }";
    const rows = conditions({
      objects: [statefulSet],
      more: "  failures: [{ kind: power, scope: { nodeOf: statefulset/db }, at: 2m, for: 9m }]",
    });
    const [wait] = rows.filter(({ condition }) => condition === "notReplaced");
    expect(wait).toMatchObject({ of: "statefulset/default/db", cause: "waitsForNode", amount: 1 });
    expect(wait?.untilUs).toBeGreaterThan(11 * 60 * SECOND);
  });

  it("name the volume that a pod waits for while it is attached to a failed node", () => {
    const preference =
      "{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [a-w-0] }] }";
    const affinity = `{ nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: ${preference} }] } }`;
    const rows = conditions({
      replicas: 1,
      pod: `volumes: [{ name: d, persistentVolumeClaim: { claimName: data } }]\n              affinity: ${affinity}`,
      objects: [
        "{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: block }, provisioner: ebs.csi.aws.com, volumeBindingMode: WaitForFirstConsumer }",
        "{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], storageClassName: block, resources: { requests: { storage: 1Gi } } } }",
      ],
      more: "  failures: [{ kind: power, scope: { node: a-w-0 }, at: 90s }]",
    });
    const [held] = rows.filter(({ condition }) => condition === "volume");
    expect(held).toMatchObject({
      of: "deployment/default/web",
      cause: "silentNode",
      amount: 1,
      detail: "default/data on a-w-0",
    });
    // The old pod stays Terminating on the silent node, so its volume is never detached.
    expect(held?.untilUs).toBeNull();
  });

  it("report the loss of etcd's quorum from the fault until the end of the run", () => {
    const rows = conditions({
      centres: `{ name: a, nodePools: [{ name: w, count: 2, ${NODES} }] }, { name: b, nodePools: [{ name: w, count: 2, ${NODES} }] }`,
      controlPlane: "  controlPlane: { etcd: { members: { a: 2, b: 1 } } }",
      more: "  failures: [{ kind: power, scope: { centre: a }, at: 3m }]",
    });
    expect(rows[0]).toMatchObject({
      of: "etcd",
      condition: "noLeader",
      cause: "quorumLost",
      fromUs: 180 * SECOND,
      untilUs: null,
      detail: "2 of 3 members are down (a)",
    });
    expect(rows.find(({ condition }) => condition === "notReplaced")?.cause).toBe("noControllers");
    expect(rows.find(({ condition }) => condition === "unanswered")?.amount).toBeGreaterThan(0.2);
  });

  it("do not take an election at the end of the run for a lost quorum", () => {
    const centres = ["a", "b", "c"];
    // One of these centres has the leader.
    const rows = centres.flatMap((centre) =>
      conditions({
        centres: centres
          .map((name) => `{ name: ${name}, nodePools: [{ name: w, count: 1, ${NODES} }] }`)
          .join(),
        controlPlane: "  controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } } }",
        more: `  failures: [{ kind: power, scope: { centre: ${centre} }, at: 899500ms }]`,
      }),
    );
    expect(rows.filter(({ condition }) => condition === "noLeader")).toEqual([]);
  });

  it("report that evictions are stopped if most nodes of a small zone are lost", () => {
    const failures = [0, 1, 2, 3].map((node) => `{ kind: power, scope: { node: a-w-${node} }, at: 3m }`);
    const rows = conditions({
      centres: `{ name: a, nodePools: [{ name: w, count: 5, ${NODES} }] }, { name: b, nodePools: [{ name: w, count: 5, ${NODES} }] }`,
      controlPlane: "  controlPlane: { etcd: { members: { b: 3 } } }",
      replicas: 10,
      more: `  failures: [${failures.join(", ")}]`,
    });
    expect(rows).toMatchObject([
      { condition: "notReplaced", cause: "evictionsHeldBack", detail: "4 of 5 nodes of a are not Ready" },
    ]);
    // Of the four failed nodes, at most one is tainted before the controller finds the zone unhealthy and
    // stops evictions. The pods of the other three are not replaced.
    expect(rows[0]?.amount).toBeGreaterThanOrEqual(3);
  });

  it("count healthy nodes that were marked NotReady, but not the nodes that failed", () => {
    const rows = conditions({
      centres: `{ name: a, nodePools: [{ name: w, count: 2, ${NODES} }] }, { name: b, nodePools: [{ name: w, count: 3, ${NODES} }] }`,
      controlPlane: "  controlPlane: { etcd: { members: { a: 3 } }, apiServers: { a: 1 } }",
      more: "  failures: [{ name: wire, kind: linkDown, scope: { between: [a, b] }, at: 3m, for: 3m }, { kind: power, scope: { node: a-w-1 }, at: 8m, for: 2m }]",
    });
    expect(rows.filter(({ condition }) => condition === "notReady")).toMatchObject([
      { of: "nodes", cause: "unheard", amount: 3, unit: "nodes", detail: "wire" },
    ]);
  });

  it("report kubelets that hang on a dead API server because failover is slow", () => {
    const rows = conditions({
      centres: `{ name: a, nodePools: [{ name: w, count: 2, ${NODES} }] }, { name: b, nodePools: [{ name: w, count: 3, ${NODES} }] }`,
      controlPlane:
        "  controlPlane: { etcd: { members: { a: 3 } }, apiServers: { a: 1, b: 1 }, apiServer: { failover: 5m } }",
      more: "  failures: [{ name: host, kind: crash, scope: { apiServer: kube-apiserver-b-0 }, at: 3m }]",
    });
    const [notReady] = rows.filter(({ condition }) => condition === "notReady");
    expect(notReady).toMatchObject({ cause: "unheard", amount: 3, detail: "host" });
    expect(((notReady?.untilUs ?? 0) - (notReady?.fromUs ?? 0)) / SECOND).toBeGreaterThan(200);
  });

  it("keep the scheduler's message for pods that were never scheduled", () => {
    const rows = conditions({ pod: 'nodeSelector: { disk: "none" }' });
    expect(rows).toMatchObject([
      { of: "deployment/default/web", condition: "unscheduled", cause: "message", amount: 5 },
      { of: "service/default/web", condition: "unanswered", amount: 1, fromUs: 0 },
    ]);
    expect(rows[0]?.detail).toContain("0/5 nodes are available");
  });

  it("distinguish a cold start from an outage", () => {
    const [row] = conditions({ warmUp: "0s" });
    expect(row).toMatchObject({ of: "service/default/web", condition: "notStarted", fromUs: 0 });
    expect(row?.untilUs).toBeGreaterThan(SECOND);
  });

  /** Returns a Deployment and its Service. */
  const app = (name: string, namespace = "default", pod = "") => [
    `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name}, namespace: ${namespace} }, spec: { replicas: 1, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { ${pod} containers: [{ name: c, image: c }] } } } }`,
    `{ apiVersion: v1, kind: Service, metadata: { name: ${name}, namespace: ${namespace} }, spec: { selector: { app: ${name} }, ports: [{ port: 80 }] } }`,
  ];

  it("name a required Service that was created after its callers, but not an unrelated one", () => {
    const calls = (by: string) =>
      conditions({
        objects: [...app("back"), ...app("other")],
        more: `    calls: [{ from: deployment/default/web, to: back, by: ${by} }]
    rollouts: [{ at: 3m, service: back, change: create }, { at: 4m, service: other, change: create }, { at: 6m, deployment: web, change: template }]`,
      }).filter(({ condition }) => condition === "notStarted");
    const [byName] = calls("address");
    expect(byName).toMatchObject({ of: "service/default/web", untilUs: 180 * SECOND });
    expect(byName?.detail).toBe("default/back at 3m");
    // Callers that find the Service through environment variables get its address only when the rollout at
    // minute 6 replaces their pods.
    const [byVariable] = calls("environment");
    expect(byVariable?.detail).toBe("default/back at 3m by environment");
    expect(byVariable?.untilUs).toBeGreaterThan(360 * SECOND);
  });

  it("count the nodes that got no pod CIDR because the range is exhausted", () => {
    const more = "  network: { addresses: { pods: 10.244.0.0/23 } }";
    expect(conditions({ more }).filter(({ condition }) => condition === "noRange")).toMatchObject([
      { of: "nodes", amount: 3, unit: "nodes", untilUs: null, detail: "2" },
    ]);
  });

  it("report how long the cluster DNS had no working pod", () => {
    const rows = conditions({
      objects: [...app("kube-dns", "kube-system", "nodeName: a-w-1,"), ...app("back")],
      more: `    calls: [{ from: deployment/default/web, to: back }]
  failures: [{ kind: power, scope: { node: a-w-1 }, at: 3m, for: 5m }]`,
    }).filter(({ condition }) => condition === "noNames");
    expect(rows).toMatchObject([{ of: "service/kube-system/kube-dns", fromUs: 180 * SECOND, amount: 1 }]);
    expect(rows[0]?.untilUs).toBeGreaterThan(300 * SECOND);
  });

  it("report a rollout whose pods get requests early because they have no readiness probe", () => {
    const rollout = "    rollouts: [{ at: 3m, deployment: default/web, change: template }]";
    const unprobed = (rows: readonly ConditionRow[]) =>
      rows.filter(({ condition }) => condition === "unprobed");
    expect(unprobed(conditions({ more: rollout }))).toMatchObject([
      { of: "deployment/default/web", amount: 5, unit: "pods", fromUs: 180 * SECOND },
    ]);
    expect(unprobed(conditions({}))).toEqual([]);
  });

  it("report pods that are not replaced because they tolerate their failed node", () => {
    const rows = conditions({
      more: "  failures: [{ kind: power, scope: { node: a-w-1 }, at: 3m }]",
      pod: "tolerations: [{ operator: Exists }]",
      warmUp: "1m",
    });
    expect(rows.filter(({ condition }) => condition === "notReplaced")).toMatchObject([
      { cause: "tolerated" },
    ]);
  });
});
