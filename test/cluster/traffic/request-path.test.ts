/** Success rates, causes, latencies and load all follow the same walk of the request path. */
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { app, type Parts, run, totalsOf } from "../requests/runs.ts";

const LOAD = "load: [{ of: deployment/default/web, cpu: 1ms }]";
const CALICO = "container: { plugin: calico }";
const SMALL = { resources: "requests: { cpu: 100m }" };

function ingress(settings = ""): string {
  return `entryPoints: [{ name: in, kind: ingress, workload: deployment/default/edge, ${settings} }]`;
}

function metricOf({ metrics }: Replication, name: string): number | null | undefined {
  return metrics.find(({ metric, of }) => metric === name && of === "service/default/web")?.value;
}

/** The Service `web` has one open pod, and `blocked` pods that a NetworkPolicy closes to all clients. */
function partlyBlocked(blocked: number): string[] {
  const [open = "", closed = ""] = [
    app("web", { ...SMALL, replicas: 1 }),
    app("closed", { ...SMALL, replicas: blocked }),
  ].map(([deployment = ""]) => deployment.replace("{ labels: {", "{ labels: { tier: front,"));
  return [
    open,
    closed,
    ...app("edge", SMALL),
    "{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { tier: front }, ports: [{ port: 80 }] } }",
    "{ apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: { name: deny }, spec: { podSelector: { matchLabels: { app: closed } }, policyTypes: [Ingress] } }",
  ];
}

describe.each([
  ["without", []],
  ["with", [LOAD]],
])("a pod behind a NetworkPolicy, %s a load model,", (_, workload) => {
  const parts: Parts = { objects: partlyBlocked(1), workload, horizon: "2m" };

  it("does not respond, so users give up before an ingress controller tries another pod", () => {
    const result = run({ ...parts, spec: [`network: { ${CALICO}, ${ingress()} }`] });
    expect(totalsOf(result).failed).toBeCloseTo(3000 / 2, 6);
  });

  it("is retried by an ingress controller with a short connect timeout", () => {
    const result = run({ ...parts, spec: [`network: { ${CALICO}, ${ingress("connectTimeout: 1s")} }`] });
    expect(totalsOf(result).failed).toBe(0);
  });

  it("holds no keep-alive connections", () => {
    const traffic = "from: { a: 50/s }, keepAliveFraction: 1";
    expect(totalsOf(run({ ...parts, traffic, spec: [`network: { ${CALICO} }`] })).failed).toBe(0);
  });
});

describe("the causes of failed requests", () => {
  it("include the pods at which a proxy runs out of tries", () => {
    const { causes = [] } = run({
      objects: [...partlyBlocked(3), ...app("db", { replicas: 0 })],
      workload: ["calls: [{ from: deployment/default/web, to: default/db, fraction: 0.5 }]"],
      spec: [`network: { ${CALICO}, ${ingress("connectTimeout: 1s")} }`],
      horizon: "2m",
    });
    // Three tries miss the open pod of four in a quarter of the 3,000 requests.
    expect(causes.find(({ kind }) => kind === "networkPolicy")?.failedRequests).toBeCloseTo(750, 3);
  });

  it("leave out the calls of pods that a proxy has ejected", () => {
    const { causes = [] } = run({
      objects: [...app("web"), ...app("db", { replicas: 0 })],
      workload: ["calls: [{ from: deployment/default/web, to: default/db, fraction: 0.01 }]"],
      spec: [
        "network: { entryPoints: [{ name: lb, kind: nginx, ejection: { for: 2m } }] }",
        "failures: [{ kind: crash, scope: { containersOf: deployment/default/web }, at: 2m }]",
      ],
    });
    const inCalls = causes.filter(({ via }) => via === "service/default/db");
    // The call fails at most 1 % of the 15,000 requests.
    expect(inCalls.reduce((sum, row) => sum + row.failedRequests, 0)).toBeLessThan(150);
    expect(causes.map(({ kind }) => kind)).toContain("ejected");
  });
});

describe("a call", () => {
  it("keeps waiting in a hung connection after the callee has lost its last endpoint", () => {
    const result = run({
      nodes: [1, 1],
      objects: [
        ...app("web", { replicas: 1, pod: "nodeSelector: { topology.kubernetes.io/zone: a }" }),
        ...app("db", { replicas: 1, pod: "nodeSelector: { topology.kubernetes.io/zone: b }" }),
      ],
      workload: [
        "load: [{ of: deployment/default/web, cpu: 1ms, concurrency: 1, queue: 20 }]",
        "calls: [{ from: deployment/default/web, to: default/db, timeout: 2s, keepAliveFraction: 1, fraction: 0.5, blocking: true }]",
      ],
      spec: [
        "controlPlane: { managed: true }",
        "failures: [{ kind: power, scope: { nodeOf: deployment/default/db }, at: 2m }]",
      ],
    });
    // For four of the five minutes, the calls hold the only thread. If they were refused, the other half would succeed.
    expect(metricOf(result, "availability")).toBeCloseTo(0.2, 1);
  });

  it("takes as long whatever the externalTrafficPolicy of its callee is", () => {
    const [plain, local] = ["Cluster", "Local"].map((policy) =>
      run({
        nodes: [1, 1],
        objects: [
          ...app("web", { replicas: 1, pod: "nodeSelector: { topology.kubernetes.io/zone: a }" }),
          ...app("db", {
            replicas: 1,
            pod: "nodeSelector: { topology.kubernetes.io/zone: b }",
            service: `type: NodePort, externalTrafficPolicy: ${policy}`,
          }),
        ],
        traffic: "from: { a: 50/s }",
        workload: ["calls: [{ from: deployment/default/web, to: default/db }]"],
        spec: ["metrics: { latency: true }", "network: { container: { plugin: flannel } }"],
        horizon: "2m",
      }),
    );
    expect(plain && metricOf(plain, "latencyP50")).toBeGreaterThan(0);
    expect(local && metricOf(local, "latencyP50")).toBe(plain && metricOf(plain, "latencyP50"));
  });
});
