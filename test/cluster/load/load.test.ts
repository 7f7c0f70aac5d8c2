/**
 * Tests the load model in a complete cluster: agreement with queueing theory, conservation of requests, and
 * overload.
 */
import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/cluster/simulate.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const WEB = (replicas: number, more = "") => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: web, image: web, resources: { requests: { cpu: "1" }, limits: { cpu: "1" } } }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
${more}`;

const scenario = (traffic: string, cost: string, more = "") => `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: load }
spec:
  seed: test
  warmUp: 1m
  horizon: 10m
  topology:
    sites: [{ name: metro, centres: [{ name: one, nodePools: [{ name: web, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }] }]
  workload:
    manifests: [web.yaml]
    traffic: [{ service: web, from: { one: ${traffic} } }]
    load: [{ of: deployment/default/web, ${cost} }]
${more}`;

function run(text: string, manifests: string) {
  const { model, policies } = compiledOf(text, { "web.yaml": manifests });
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const replication = simulate(model, policy, 0);
  const metric = (name: string) =>
    replication.metrics.find((one) => one.metric === name && one.of !== "cluster")?.value ?? Number.NaN;
  const last = (column: string) =>
    replication.series.rows.at(-2)?.[replication.series.columns.indexOf(column)] ?? Number.NaN;
  return { metric, last };
}

describe("response times in a cluster", () => {
  it("match M/M/1 if a pod processes one request at a time", () => {
    // Each of the two pods gets 50 requests/s that take 10 ms each, so its utilisation is 0.5. In an M/M/1
    // queue, the mean response time is then 10 ms / (1 − 0.5) = 20 ms, and the 99th percentile is ln(100) ×
    // 20 ms = 92 ms.
    const { metric } = run(scenario("100/s", "cpu: 10ms, concurrency: 1"), WEB(2));
    expect(metric("responseTime")).toBeCloseTo(0.02, 3);
    expect(metric("responseTimeP99")).toBeCloseTo(0.0921, 2);
    expect(metric("availability")).toBeCloseTo(1, 6);
  });

  it("equal the service time if there is ample spare concurrency", () => {
    const { metric } = run(scenario("100/s", "cpu: 1ms, serviceTime: 40ms"), WEB(2));
    expect(metric("responseTime")).toBeCloseTo(0.04, 4);
  });

  it("are 0 once a Service gets no requests, although its pods serve another one", () => {
    const other = `---
apiVersion: v1
kind: Service
metadata: { name: other }
spec: { selector: { app: web }, ports: [{ port: 80 }] }`;
    const traffic =
      "10/s }, shape: { steps: [{ at: 9m, times: 0 }] } }, { service: other, from: { one: 100/s";
    const { last } = run(scenario(traffic, "cpu: 10ms, concurrency: 1"), WEB(2, other));
    expect(last("responseTime/default/other")).toBeCloseTo(0.02, 3);
    expect(last("responseTime/default/web")).toBe(0);
  });
});

describe("requests under overload", () => {
  it("succeed up to the pods' capacity, and the full queue refuses the rest", () => {
    const { metric, last } = run(scenario("300/s", "cpu: 10ms, queue: 50"), WEB(2));
    expect(last("capacity/default/web")).toBeCloseTo(200, 3);
    expect(last("answered/default/web")).toBeCloseTo(200, 0);
    expect(metric("availability")).toBeCloseTo(2 / 3, 2);
  });

  it("are all accounted for as successful, failed or in progress, with retries and timeouts", () => {
    const text = scenario(
      "300/s, }, timeout: 2s, retries: 2, shape: { steps: [{ at: 5m, times: 0.3 }]",
      "cpu: 10ms",
    );
    const { cluster } = clusterOf(compiledOf(text, { "web.yaml": WEB(2) }), 0, false);
    for (const seconds of [70, 200, 301, 420]) {
      cluster.sim.run(seconds * 1e6);
      const { sent, answered, failed, waiting } = cluster.traffic.requests.countsOf(0).totals;
      expect(sent).toBeGreaterThan(0);
      expect(answered + failed + waiting).toBeCloseTo(sent, 3);
    }
  });
});

describe("a HorizontalPodAutoscaler", () => {
  const HPA = `---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: web }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  minReplicas: 2
  maxReplicas: 12
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } } }]
`;
  const growing = scenario("100/s }, shape: { steps: [{ at: 2m, times: 4 }]", "cpu: 10ms");

  it("brings CPU utilisation to its target when the load grows", () => {
    // 400 requests/s at 10 ms of CPU each use 4 cores. Each pod requests 1 core and the target utilisation is
    // 50 %, so 8 pods are needed.
    const { metric, last } = run(growing, WEB(2, HPA));
    expect(last("replicas/deployment/default/web")).toBe(8);
    expect(metric("replicasMax")).toBeLessThanOrEqual(12);
    expect(metric("replicasMin")).toBe(2);
    expect(last("answered/default/web")).toBeCloseTo(400, 0);
    expect(metric("scalings")).toBeGreaterThanOrEqual(2);
  });

  it("does not scale under a policy that disables it", () => {
    const { last } = run(`${growing}  policies: [{ name: fixed, without: [horizontal] }]\n`, WEB(2, HPA));
    expect(last("answered/default/web")).toBeCloseTo(200, 0);
  });

  it("with HPAScaleToZero scales to zero without traffic, and back up when requests wait", () => {
    const queue =
      "{ type: Object, object: { metric: { name: waiting }, describedObject: { kind: Service, name: web }";
    const manifests = WEB(2, HPA)
      .replace("minReplicas: 2", "minReplicas: 0")
      .replace(/metrics: .*/, `metrics: [${queue}, target: { type: AverageValue, averageValue: "50" } } }]`)
      .replaceAll(/metadata: \{ name: web \}/g, "metadata: { name: web, namespace: shop }");
    const text = (gate: boolean) =>
      scenario(
        "100/s }, retries: 3, shape: { steps: [{ at: 2m, times: 0 }, { at: 6m, times: 1 }]",
        "cpu: 10ms",
        `  autoscaling: { horizontal: { downscaleStabilization: 30s }, metrics: [{ name: waiting, type: waiting }] }
  controlPlane: { featureGates: { HPAScaleToZero: ${gate} } }
`,
      )
        .replace("service: web", "service: shop/web")
        .replace("deployment/default", "deployment/shop");
    const sizes = (gate: boolean): number[] => {
      const { cluster } = clusterOf(compiledOf(text(gate), { "web.yaml": manifests }));
      return [5, 7].map((minute) => {
        cluster.sim.run(minute * 60e6);
        return [...cluster.store.livePods].filter((pod) => pod.ready).length;
      });
    };
    const [idle, busy] = sizes(true);
    expect(idle).toBe(0);
    expect(busy).toBeGreaterThan(0);
    expect(sizes(false)[0]).toBe(1);
  });
});

describe("probes of an overloaded pod", () => {
  const probed = (probe: string) =>
    WEB(2).replace(
      "resources:",
      `${probe}: { httpGet: { path: /, port: 80 }, periodSeconds: 5, timeoutSeconds: 1, failureThreshold: 3 }, resources:`,
    );

  it("mark it unready while its queue is long, and ready again once the queue has drained", () => {
    const text = scenario(
      "100/s }, shape: { steps: [{ at: 3m, times: 3 }, { at: 5m, times: 0.5 }]",
      "cpu: 10ms",
    );
    const { cluster } = clusterOf(compiledOf(text, { "web.yaml": probed("readinessProbe") }), 0, false);
    const ready = () => [...cluster.store.livePods].filter((pod) => pod.ready).length;
    cluster.sim.run(180e6);
    expect(ready()).toBe(2);
    const seen = new Set<number>();
    for (let second = 181; second < 300; second++) {
      cluster.sim.run(second * 1e6);
      seen.add(ready());
    }
    expect(seen.has(0)).toBe(true);
    cluster.sim.run(590e6);
    expect(ready()).toBe(2);
  });

  it("restart it, which fails its requests in flight and lowers availability", () => {
    const { metric } = run(scenario("300/s", "cpu: 10ms"), probed("livenessProbe"));
    const calm = run(scenario("100/s", "cpu: 10ms"), probed("livenessProbe"));
    expect(metric("availability")).toBeLessThan(0.6);
    expect(calm.metric("availability")).toBeGreaterThan(0.999);
  });
});
