/** Tests load along calls against queueing theory and against a request-by-request simulation. */
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { app, type Parts, run, totalsOf } from "../requests/runs.ts";
import { type Stage, simulateChain } from "./request-by-request.ts";

const NAMES = ["web", "api", "db"];
/** Without probes, overloaded pods stay in the endpoints. */
const plain = (name: string, replicas = 2): string[] =>
  app(name, { replicas, container: "", resources: 'requests: { cpu: "100m" }' });
const call = (from: string, to: string, more = ""): string =>
  `{ from: deployment/default/${from}, to: default/${to}, ${more} }`;
const cost = (name: string, ms: number, more = ""): string =>
  `{ of: deployment/default/${name}, cpu: 0ms, serviceTime: ${ms}ms, concurrency: 1, ${more} }`;
const metric = ({ metrics }: Replication, name: string): number =>
  metrics.find((one) => one.metric === name && one.of === "service/default/web")?.value ?? Number.NaN;
const clientOf = ({ timeout, retries = 0 }: Stage): string =>
  `retries: ${retries}${timeout === undefined ? "" : `, timeout: ${1000 * timeout}ms`}`;

/** The requests start when all pods are Ready, so that the first pod gets no backlog. */
const users = (rate: number): string =>
  `from: { a: ${rate}/s }, shape: { steps: [{ at: 0s, times: 0 }, { at: 30s, times: 1 }] }`;

function runChain(stages: readonly Stage[], rate: number): Replication {
  const named = stages.map((stage, index) => ({
    ...stage,
    name: NAMES[index] ?? "",
    caller: NAMES[index - 1],
  }));
  const calls = named.flatMap((one) => (one.caller ? call(one.caller, one.name, clientOf(one)) : []));
  const costs = named.map(({ name, serviceTime, queue }) =>
    cost(name, 1000 * serviceTime, queue === undefined ? "" : `queue: ${queue}`),
  );
  return run({
    objects: named.flatMap(({ name, pods }) => plain(name, pods)),
    traffic: `${users(rate)}, ${clientOf(stages[0] as Stage)}`,
    workload: [`calls: [${calls.join(", ")}]`, `load: [${costs.join(", ")}]`],
  });
}

/** Asserts that the value is within this fraction of the expected one. */
function expectNear(value: number, expected: number, fraction: number): void {
  expect(Math.abs(value / expected - 1), `${value} against ${expected}`).toBeLessThan(fraction);
}

describe("a Jackson network", () => {
  // Each pod gets 25 requests/s, so the time in each M/M/1 queue is exponential with rate 1 / serviceTime − 25.
  const stages = [0.02, 0.03, 0.01].map((serviceTime) => ({ pods: 2, serviceTime }));
  const rates = stages.map(({ serviceTime }) => 1 / serviceTime - 25);
  const slowerThan = (seconds: number): number =>
    rates.reduce((total, own) => {
      const others = rates.filter((other) => other !== own);
      return total + others.reduce((term, other) => (term * other) / (other - own), Math.exp(-own * seconds));
    }, 0);

  it("has the sum of its queues' response times, with the hypoexponential tail", () => {
    const result = runChain(stages, 50);
    const mean = rates.reduce((total, rate) => total + 1 / rate, 0);
    expectNear(metric(result, "responseTime"), mean, 0.015);
    expectNear(slowerThan(metric(result, "responseTimeP99")), 0.01, 0.1);
  });

  it.each([0.2, 0.5, 1])("fails the requests whose total time exceeds a timeout of %d s", (timeout) => {
    const result = runChain(stages.with(0, { ...stages[0], timeout } as (typeof stages)[number]), 50);
    expectNear(1 - metric(result, "availability"), slowerThan(timeout), 0.05);
  });

  it("with a cycle visits each queue 1 / (1 − fraction) times", () => {
    const result = run({
      objects: [...plain("web"), ...plain("api")],
      traffic: users(30),
      workload: [
        `calls: [${call("web", "api")}, ${call("api", "web", "fraction: 40%")}]`,
        `load: [${cost("web", 20)}, ${cost("api", 30)}]`,
      ],
    });
    // Each pod gets 30 / 0.6 / 2 = 25 requests/s.
    expectNear(metric(result, "responseTime"), (1 / (50 - 25) + 1 / (100 / 3 - 25)) / 0.6, 0.015);
  });
});

describe("an overloaded chain agrees with a request-by-request simulation", () => {
  const web = { pods: 2, serviceTime: 0.005, timeout: 2 };
  const api = { pods: 2, serviceTime: 0.005 };
  const db = { pods: 2, serviceTime: 0.04 };

  it.each<[string, Stage[]]>([
    ["when the last queue is full", [web, api, { ...db, queue: 10 }]],
    ["when both callers retry", [web, { ...api, retries: 1 }, { ...db, queue: 10, retries: 2 }]],
    ["when the middle queue is full", [web, { ...api, serviceTime: 0.03, queue: 20 }, { ...db, pods: 4 }]],
    [
      "when the wait in a full queue exceeds the call's timeout",
      [web, api, { ...db, queue: 60, timeout: 1 }],
    ],
    ["when an unbounded queue grows", [web, api, { ...db, retries: 1, timeout: 0.5 }]],
  ])("%s", (_, stages) => {
    const expected = simulateChain(stages, 100, 120).successRate;
    expect(Math.abs(metric(runChain(stages, 100), "availability") - expected)).toBeLessThan(0.02);
  });

  it("in its response time", () => {
    const stages = [web, api, { ...db, queue: 20 }];
    const expected = simulateChain(stages, 100, 240).meanResponseTime;
    expectNear(metric(runChain(stages, 100), "responseTime"), expected, 0.1);
  });
});

describe("the load of calls", () => {
  const failedFraction = (parts: Parts): number => {
    const { failed, sent } = totalsOf(run(parts));
    return failed / sent;
  };
  const objects = [...plain("web"), ...plain("api"), ...plain("dns")];

  it("reaches CoreDNS for the calls that look up a name, unless nodes cache the answers", () => {
    const withDns = (settings: string): number =>
      failedFraction({
        objects,
        spec: [`network: { dns: { service: default/dns, ${settings} } }`],
        workload: [`calls: [${call("web", "api")}]`, `load: [${cost("dns", 100, "queue: 5")}]`],
      });
    // CoreDNS answers 20 queries a second.
    expect(withDns("")).toBeCloseTo(30 / 50, 2);
    // Each pod is an M/M/1/6 queue that gets 1.5 times its capacity.
    expect(withDns("lookups: 60%")).toBeCloseTo((0.6 * 0.5 * 1.5 ** 6) / (1.5 ** 7 - 1), 3);
    expect(withDns("nodeLocal: true")).toBe(0);
  });

  it("fails users without a timeout too, if the callee's queue never drains", () => {
    const workload = [`calls: [${call("web", "api")}]`, `load: [${cost("api", 200)}]`];
    expect(failedFraction({ objects, workload })).toBeGreaterThan(0.8);
  });

  it("begins to fail those users at the same time, however long the run is", () => {
    const workload = [`calls: [${call("web", "api")}]`, `load: [${cost("api", 55)}]`];
    const [short, long] = ["6m", "12m"].map(
      (horizon) => run({ objects, workload, horizon, traffic: users(50) }).outages?.[0]?.fromUs,
    );
    expect(short).toBeGreaterThan(60_000_000);
    expect(long).toBe(short);
  });

  it("does not fail those users if the callee is slow without a backlog", () => {
    const load = "load: [{ of: deployment/default/api, cpu: 0ms, serviceTime: 70s, concurrency: 5000 }]";
    expect(failedFraction({ objects, workload: [`calls: [${call("web", "api")}]`, load] })).toBeLessThan(
      1e-3,
    );
  });

  it("limits a caller that blocks to concurrency / response time", () => {
    const workload = (blocking: boolean): string[] => [
      `calls: [${call("web", "api", `blocking: ${blocking}`)}]`,
      "load: [{ of: deployment/default/web, cpu: 1ms, concurrency: 5, queue: 10 }, { of: deployment/default/api, cpu: 0ms, serviceTime: 499ms }]",
    ];
    expect(failedFraction({ objects, workload: workload(true) })).toBeCloseTo(1 - 20 / 50, 2);
    expect(failedFraction({ objects, workload: workload(false) })).toBe(0);
  });

  it("makes the callee's HorizontalPodAutoscaler scale it", () => {
    const metrics =
      "[{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 60 } } }]";
    const autoscaler = `{ apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: { name: api }, spec: { scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: api }, maxReplicas: 20, metrics: ${metrics} } }`;
    const { pods } = run({
      objects: [...objects, autoscaler],
      workload: [`calls: [${call("web", "api")}]`, "load: [{ of: deployment/default/api, cpu: 7ms }]"],
    });
    // 350 millicores need 6 pods at 60 millicores each.
    const running = pods.filter(({ workload, endedUs }) => workload.endsWith("/api") && endedUs === null);
    expect(running).toHaveLength(6);
  });
});
