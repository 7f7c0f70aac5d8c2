/**
 * Three published failovers. Their accounts do not give all timers, so the tests use shorter ones, and check the order of
 * events and the outcome.
 */
import { describe, expect, it } from "vitest";
import { workloadOf } from "../../small-scenario.ts";
import { GLOBAL, LINK_CUT, OBJECTS, outcomeOf, PATRONI, step, storeOf } from "./data-support.ts";
import { MAIN, STANDBY, serviceOf, WEB } from "./support.ts";

const SERVICE = "service/default/web";

// Source: "October 21 post-incident analysis", GitHub's blog, 30 October 2018.
describe("GitHub, 21 October 2018", () => {
  const incident = {
    across: { lag: "1s", promoteAfter: "30s" },
    // The store was MySQL, which cannot rewind.
    data: { size: "60MB", rewind: false },
    network: GLOBAL,
    metrics: { latency: true },
    workload: { traffic: [{ service: "web", from: { a: "10/s" } }] },
    failures: [{ ...LINK_CUT, for: "43s" }],
  };

  it("turns a partition of 43 s into a lasting promotion, with stranded writes and a remote primary", () => {
    const { periods, metric, failing } = outcomeOf(incident);
    expect(periods("twoWriters")).toEqual([[210, 223]]);
    // Every write of the partition is missing from the new primary, and so is its lag.
    expect(metric("writesLost")).toBeCloseTo(100 * (43 + 1));
    expect(failing().at(-1)?.[2]).toBe(223);
    const before = outcomeOf({ ...incident, failures: [], horizon: "3m" }).metric("latencyP50", SERVICE);
    // Each call now needs two round trips of 20 ms: one to connect, and one for the request.
    expect(metric("latencyP50", SERVICE) - before).toBeCloseTo(0.04, 2);
  });

  it("allows no failback before the former primary is rebuilt", () => {
    const back = step("switchover", "main");
    const { ends, metric } = outcomeOf({
      ...incident,
      runbooks: { "5m": [back], "8m": [step("rebuildReplica", "main"), back] },
    });
    expect(ends).toEqual(["replicaBehind", 540, 546]);
    expect(metric("writesLost")).toBeCloseTo(100 * (43 + 1));
  });
});

// Source: "Post mortem on the Cloudflare Control Plane and Analytics Outage", Cloudflare's blog, 4 November 2023.
describe("Cloudflare, 2 November 2023", () => {
  it("keeps a replicated service down through a dependency that only the lost centre has", () => {
    const EVENTS = "statefulset/default/events";
    const ANALYTICS = "deployment/default/analytics";
    const replicated = [...OBJECTS, workloadOf("analytics", 2), serviceOf("analytics")];
    const { failing, metric } = outcomeOf({
      horizon: "15m",
      clusters: [MAIN, { ...STANDBY, workload: { objects: replicated } }],
      applications: { rules: [PATRONI, { of: EVENTS, serves: "majority" }] },
      network: { ...GLOBAL, globalServices: ["db", "events"], entryFailover: "30s" },
      workload: {
        objects: [...replicated, storeOf("events", 3), serviceOf("events")],
        traffic: ["web", "analytics"].map((service) => ({ service, from: { a: "10/s" } })),
        calls: [
          { from: WEB, to: "db" },
          { from: ANALYTICS, to: "db" },
          { from: ANALYTICS, to: "events" },
        ],
      },
      failures: [{ name: "centre-lost", kind: "power", scope: { centre: "a" }, at: "3m", for: "7m" }],
      runbooks: { "6m": [step("fence", "main"), step("promoteReplica", "dr")] },
    });
    expect(
      failing()
        .map(([cause]) => cause)
        .slice(0, 3),
    ).toEqual(["entryFailover", "notPromoted", "manualFailover"]);
    expect(failing()[2]?.[2]).toBeLessThanOrEqual(366);
    const back = Math.max(...failing("analytics").map(([, , until]) => Number(until ?? Infinity)));
    expect([back > 600, back < 900]).toEqual([true, true]);
    expect(metric("availability", SERVICE)).toBeGreaterThan(
      metric("availability", "service/default/analytics"),
    );
  });
});

// Source: wikitech.wikimedia.org/wiki/Switch_Datacenter.
describe("a switchover at Wikimedia", () => {
  it("moves the traffic first, keeps reads working, pauses writes, and loses nothing", () => {
    const { failing, metric, ends, periods } = outcomeOf({
      network: GLOBAL,
      workload: { traffic: ["web", "reads"].map((service) => ({ service, from: { a: "10/s" } })) },
      runbooks: { "2m": [{ shiftTrafficFrom: "main" }], "6m": [step("switchover", "dr")] },
    });
    // The standby fetches its lag of 5 s, and its promotion takes another 5 s.
    expect([ends.at(-1), periods("twoWriters")]).toEqual([370, []]);
    expect(failing()).toEqual([
      ["manualFailover", 360, 370],
      ["staleEndpoints", 370, 371],
    ]);
    expect(failing("reads")).toEqual([]);
    expect([metric("rpo"), metric("writesStopped")]).toEqual([0, 10]);
  });
});
