/** Tests that the load model treats each kind of client, probe and limit as the real path does. */
import { describe, expect, it } from "vitest";
import { type App, app, type Parts, run, totalsOf } from "../requests/runs.ts";

const failed = (parts: Parts): number => totalsOf(run({ horizon: "4m", ...parts })).failed;
const inZone = (zone: string): string => `nodeSelector: { topology.kubernetes.io/zone: ${zone} }`;
const cost = (fields: string): string[] => [`load: [{ of: deployment/default/web, ${fields} }]`];

describe("a retry", () => {
  it("starts from the centre of the attempt that failed", () => {
    const lost = failed({
      objects: app("web", { pod: inZone("a") }),
      nodes: [1, 1, 1],
      traffic: "from: { s: 90/s }, retries: 3",
      spec: ["network: { entryFailover: 60s }", "failures: [{ kind: power, scope: { centre: b }, at: 2m }]"],
    });
    // The users of b are cut off for 60 s. Their retries save only the requests of the last 3 s.
    expect(lost / 30).toBeCloseTo(57, -0.5);
  });

  it("crosses the same slow link as the attempt that timed out", () => {
    const lost = failed({
      objects: app("web", { pod: inZone("a") }),
      nodes: [1, 1],
      traffic: "from: { s: 60/s }, timeout: 200ms, retries: 2",
      spec: ["failures: [{ kind: slow, scope: { between: [a, b] }, latency: 1000, at: 2m, for: 60s }]"],
    });
    expect(lost / 30).toBeCloseTo(58, -0.5);
  });
});

describe("clients in the cluster", () => {
  it("are not subject to externalTrafficPolicy under load", () => {
    const service = "type: LoadBalancer, externalTrafficPolicy: Local";
    const traffic = "from: { a: 50/s }, inCluster: true, timeout: 1s";
    expect(failed({ objects: app("web", { pod: inZone("b"), service }), nodes: [1, 1], traffic })).toBe(0);
  });

  it.each(["", "timeout: 1s"])("reach the server that an ExternalName Service names (%s)", (client) => {
    const db =
      "{ apiVersion: v1, kind: Service, metadata: { name: db }, spec: { type: ExternalName, externalName: db.test } }";
    const workload = [`calls: [{ from: deployment/default/web, to: default/db, ${client} }]`];
    expect(failed({ objects: [...app("web"), db], workload })).toBe(0);
  });
});

describe("a pod without a queue", () => {
  it.each([
    [80, 0.1217],
    [100, 0.2146],
    [200, 0.538],
  ])("refuses as many of %d requests a second as the Erlang B table says", (rate, refused) => {
    const lost = failed({
      objects: app("web", { replicas: 1, container: "" }),
      traffic: `from: { a: ${rate}/s }`,
      workload: cost("cpu: 1ms, serviceTime: 100ms, concurrency: 10, queue: 0"),
    });
    expect(lost / (rate * 180)).toBeCloseTo(refused, 3);
  });
});

describe("an overloaded pod", () => {
  const restarts = (probe: string): number | undefined =>
    run({
      objects: app("web", { replicas: 1, container: `livenessProbe: { ${probe} }` }),
      workload: cost("cpu: 40ms"),
      horizon: "3m",
    }).metrics.find(({ metric }) => metric === "restartsByOverload")?.value;

  it("is not probed before initialDelaySeconds", () => {
    expect(restarts("httpGet: { port: 80 }")).toBeGreaterThan(1);
    expect(restarts("httpGet: { port: 80 }, initialDelaySeconds: 120")).toBe(1);
  });

  it("passes a TCP probe", () => {
    expect(restarts("tcpSocket: { port: 80 }")).toBe(0);
  });
});

describe("a limit of 0", () => {
  it("is no limit", () => {
    const web: App = { resources: 'limits: { cpu: "0", memory: "0" }' };
    expect(failed({ objects: app("web", web), workload: cost("cpu: 1ms, memory: 10Mi") })).toBe(0);
  });
});
