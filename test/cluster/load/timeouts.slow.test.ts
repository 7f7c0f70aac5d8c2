/** Tests that links, lost packets, unreachable pods and retries all count against what a client waits. */
import { describe, expect, it, vi } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { CallRoutes } from "../../../src/cluster/load/call-routes.ts";
import { exponential, fixed, probabilityAbove, sum } from "../../../src/cluster/network/rules/durations.ts";
import { failureProbability } from "../../../src/cluster/network/rules/outcome.ts";
import { exchange } from "../../../src/cluster/network/rules/transport.ts";
import { app, type Parts, run, totalsOf } from "../requests/runs.ts";

const SPREAD = (name: string): string =>
  `topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: ${name} } } }]`;
const spread = (name: string, replicas = 3): string[] =>
  app(name, { replicas, pod: SPREAD(name), resources: 'requests: { cpu: "100m" }' });
/** One pod of `web` and of `api` in each of three centres, whose users send 90 requests a second together. */
const inZones = (client: string, parts: Parts): Replication =>
  run({
    objects: [...spread("web"), ...spread("api")],
    nodes: [1, 1, 1],
    traffic: `from: { s: 90/s }, ${client}`,
    ...parts,
  });
const failed = (result: Replication): number => totalsOf(result).failed;
const calls = (more: string): string[] => [
  `calls: [{ from: deployment/default/web, to: default/api, ${more} }]`,
];

describe("durations", () => {
  it("add up to an Erlang distribution", () => {
    const two = sum(exponential(1e5), exponential(1e5));
    for (const t of [1, 3, 10])
      expect(probabilityAbove(two, t * 1e5) / (Math.exp(-t) * (1 + t))).toBeCloseTo(1, 1);
  });

  it("follow TCP's retransmission timers", () => {
    const [lossy, sound] = [0.3, 0].map((loss) => ({ delays: fixed(500), loss }));
    if (lossy === undefined || sound === undefined) throw new Error("two directions");
    // Data is sent again after 0.2, 0.6 and 1.4 s, and a SYN after 1 s.
    expect(failureProbability(exchange("keepAlive", lossy, sound), 1e6)).toBeCloseTo(0.3 * 0.3 * 0.3, 9);
    expect(failureProbability(exchange("newConnection", lossy, sound), 1e6)).toBeCloseTo(1 - 0.7 * 0.973, 9);
    expect(failureProbability(exchange("datagram", lossy, lossy), 1e6)).toBeCloseTo(0.51, 9);
  });
});

describe("a slow network", () => {
  // The links of centre c take 100 ms each way for 100 s, so a request on a new connection takes 400 ms.
  const links = "scope: { all: [{ between: [a, c] }, { between: [b, c] }] }";
  const slow = `failures: [{ kind: slow, ${links}, latency: 100, at: 2m, for: 100s }]`;

  it("fails the requests that cross it, if they cannot wait", () => {
    expect(failed(inZones("timeout: 200ms", { spec: [slow] }))).toBeCloseTo((9000 * 4) / 9, -2);
    expect(failed(inZones("timeout: 3s", { spec: [slow] }))).toBe(0);
  });

  it("fails requests whose hops are too slow only together", () => {
    // The user's request and the call both cross a slow link in 6 of 27 cases.
    const spec = [slow.replace("100,", "1000,")];
    const result = inZones("timeout: 6s", { spec, workload: calls("") });
    expect(failed(result) / 9000).toBeCloseTo(6 / 27, 1);
    expect(new Set(result.causes?.map(({ kind }) => kind))).toEqual(new Set(["slowNetwork"]));
  });

  it("in a whole zone fails requests until an operator shifts the traffic", () => {
    const grey = "failures: [{ kind: slow, scope: { zone: c }, loss: 100%, at: 2m }]";
    const shift = "actors: [{ name: oncall, at: 150s, do: [{ shiftTrafficFrom: c }] }]";
    for (const client of ["timeout: 1s", ""]) {
      const result = inZones(client, { spec: [grey, shift] });
      expect(failed(result) / (30 * 90)).toBeCloseTo(5 / 9, 1);
    }
    const { failures } = inZones("", { spec: [grey.replace("100%", "10%"), shift] });
    expect(failures.flatMap(({ capacity }) => capacity?.lostPods || [])).toEqual([]);
    const back = shift.replace("}] }]", "}, { wait: 3m }, { restoreTrafficTo: c }] }]");
    // By then the zone's pods have left the endpoints, so only its own users fail.
    expect(failed(inZones("", { spec: [grey, back] })) / (30 * 90)).toBeCloseTo(5 / 9 + 1 / 3, 6);
  });
});

describe("an unreachable pod", () => {
  // Only the pod of `api` fails with its node, because `web` has its single pod elsewhere.
  const web = app("web", { replicas: 1, pod: "nodeSelector: { topology.kubernetes.io/zone: a }" });
  const lose = (client: string, call: string): number =>
    failed(
      run({
        objects: [...web, ...spread("api")],
        nodes: [1, 1, 1],
        traffic: `from: { a: 90/s }, ${client}`,
        workload: calls(call),
        spec: ["failures: [{ kind: power, scope: { node: c-w-0 }, at: 2m }]"],
      }),
    );

  it("is bridged by a retry only if the call's timeout leaves time for it", () => {
    const unretried = lose("timeout: 2s", "");
    expect(lose("timeout: 2s", "retries: 1") / unretried).toBeCloseTo(1, 1);
    expect(lose("timeout: 2s", "retries: 1, timeout: 500ms") / unretried).toBeCloseTo(1 / 3, 1);
  });

  it.each(["", "timeout: 2s"])("holds keep-alive connections until they are given up (%s)", (client) => {
    expect(lose(client, "keepAliveFraction: 100%") / 30).toBeCloseTo(240, 0);
    expect(lose(client, "keepAliveFraction: 100%, deadConnectionTimeout: 20s") / 30).toBeCloseTo(20, 0);
  });

  it("behind an ingress costs its connectTimeout, which patient users survive", () => {
    const edge = app("edge", { replicas: 1, pod: "nodeSelector: { topology.kubernetes.io/zone: a }" });
    const behindIngress = (timeout: string): number =>
      failed(
        run({
          objects: [...edge, ...spread("web")],
          nodes: [1, 1, 1],
          traffic: `from: { a: 90/s }, timeout: ${timeout}`,
          spec: [
            "network: { entryPoints: [{ name: in, kind: ingress, workload: deployment/default/edge }] }",
            "failures: [{ kind: power, scope: { node: c-w-0 }, at: 2m }]",
          ],
        }),
      );
    expect(behindIngress("6s")).toBe(0);
    expect(behindIngress("4s")).toBeGreaterThan(30 * 40);
  });
});

describe("a cycle of calls under load", () => {
  it("is solved in a few rounds, although its smallest probabilities never settle", () => {
    const solve = vi.spyOn(CallRoutes.prototype, "callerOf");
    inZones("", {
      horizon: "70s",
      workload: [
        "calls: [{ from: deployment/default/web, to: default/api, timeout: 2s }, { from: deployment/default/api, to: default/web, fraction: 20% }]",
        "load: [{ of: deployment/default/web, cpu: 10ms }, { of: deployment/default/api, cpu: 40ms }]",
      ],
    });
    // Each round looks up the callers once more, and a solution that uses all its rounds adds thousands of lookups.
    expect(solve.mock.calls.length).toBeLessThan(14_000);
    solve.mockRestore();
  });
});

describe("a cycle of calls without a load model", () => {
  it("fails a request if any of its visits fails", () => {
    const { series } = inZones("", {
      workload: [
        "calls: [{ from: deployment/default/web, to: default/api }, { from: deployment/default/api, to: default/web, fraction: 50% }]",
      ],
      spec: ["failures: [{ kind: power, scope: { node: c-w-0 }, at: 2m }]"],
    });
    // A pod is reached with probability p = 2/3, so s = p × p × (1 + s) / 2.
    const column = series.columns.indexOf("availability/default/web");
    expect(Math.min(...series.rows.slice(7).map((row) => row[column] ?? 1))).toBeCloseTo(2 / 7, 6);
  });
});
