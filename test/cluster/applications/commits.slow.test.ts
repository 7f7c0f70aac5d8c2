/** The expected times are sums of round trips: 2 ms to zone b and 20 ms to zone c. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { blend, expectedUs, fixed, untilEnded } from "../../../src/cluster/network/rules/durations.ts";
import { compile } from "../../../src/scenario/compile/compile.ts";
import { parseScenario } from "../../../src/scenario/scenario.ts";
import { type Callers, callers, WEB } from "./callers.ts";
import { TOPOLOGY } from "./disasters.ts";
import { DB, run, scenarioText, service, workload } from "./harness.ts";

const MONGODB = { rule: { profile: "mongodb" } };
const PATRONI = { rule: { profile: "patroni", replication: { mode: "sync" } } };
const mirror = (to: string, mode = "sync") => ({ copies: { from: "a", to, mode } });
const fail = (kind: string, scope: object, more = {}) => ({ failures: [{ kind, scope, at: "2m", ...more }] });
const slow = (to: string, more: object) => fail("slow", { between: ["a", to] }, more);
const lose = (centre: string, more = {}) => fail("power", { centre }, { at: "3m", ...more });
const TIMED = { users: { timeout: "1s" } };
const DIRECT = { users: { service: "db", timeout: "1s" } };

describe("the time of a commit", () => {
  it("is an order statistic of the replicas' times", () => {
    const coin = blend([
      [0.5, fixed(10_000)],
      [0.5, fixed(90_000)],
    ]);
    const means = [1, 2, 3].map((count) => expectedUs(untilEnded(count, [coin, coin, coin])));
    expect(means).toEqual([20_000, 50_000, 80_000]);
  });

  it.each<[string, Callers, number]>([
    ["the fastest replica of a majority", MONGODB, 2],
    ["the other one if that becomes slow", { ...MONGODB, ...slow("b", { latency: 100 }) }, 20],
    ["Patroni's standby even if that becomes slow", { ...PATRONI, ...slow("b", { latency: 100 }) }, 200],
    ["Galera's farthest member", { rule: { profile: "galera" } }, 20],
    ["ZooKeeper's leader, and the way there", { rule: { profile: "zookeeper" } }, 2 + (0 + 2 + 20) / 3],
    ["every synchronous copy", { copies: ["b", "c"].map((to) => mirror(to).copies) }, 20],
    ["the primary of copies, from a pod elsewhere", { ...mirror("b"), zones: ["c"] }, 22],
    ["both a rule and copies", { ...MONGODB, ...mirror("c") }, 20],
  ])("is that of %s", (_, input, ms) => {
    expect(callers({ ...DIRECT, ...input }).responseMs("db")).toBeCloseTo(ms, 1);
  });

  it("is paid for each write of a call, and not for its reads", () => {
    const call = { times: 5, reads: "60%" };
    const [sync = 0, async = 0] = ["sync", "async"].map((mode) =>
      callers({ ...TIMED, ...mirror("c", mode), call }).responseMs(),
    );
    expect(sync - async).toBeCloseTo(5 * 0.4 * 20, 3);
  });

  it.each<[string, Callers]>([
    ["the users' timeout", TIMED],
    ["the timeout of a call", { call: { timeout: "1s", retries: 2 } }],
    [
      "the concurrency of a blocking caller",
      { call: { blocking: true }, load: [{ of: WEB, cpu: "1ms", concurrency: 1, queue: 1 }] },
    ],
    ["the store's own concurrency", { load: [{ of: DB, cpu: "1ms", concurrency: 1, queue: 1 }] }],
  ])("counts against %s, and is named with its link", (_, input) => {
    const { outageSeconds, cause } = callers({ ...mirror("c"), ...slow("c", { latency: 100 }), ...input });
    expect(outageSeconds("web")).toBeGreaterThan(110);
    expect(cause).toMatchObject({ kind: "slowCommit", object: DB, detail: "the link from a to c" });
  });

  it("fails users without a timeout only if packets are lost", () => {
    expect(callers({ ...mirror("c"), ...slow("c", { latency: 400 }) }).outageSeconds("web")).toBe(0);
    expect(callers({ ...mirror("c"), ...slow("c", { loss: "80%" }) }).outageSeconds("web")).toBeGreaterThan(
      60,
    );
  });

  it("is the reason for a missed objective", () => {
    const objectives = [{ metric: "responseTime", of: "service/default/web", atMost: "10ms" }];
    const { conditions } = callers({ ...mirror("c"), load: [{ of: WEB, cpu: "1ms" }], objectives }).result;
    const row = conditions?.find(({ condition }) => condition === "slowResponses");
    expect(row?.facts?.latency?.slowness).toMatchObject({
      by: "commit",
      delayedBy: "distance",
      of: DB,
      from: "a",
      to: "c",
    });
  });
});

describe.each([
  ["without", {}],
  ["with", TIMED],
])("a store that confirms nothing, %s a timeout", (_, users) => {
  it.each([
    [{}, 60],
    [{ reads: "100%" }, 0],
    [{ reads: "75%", retries: 3 }, 15],
    [{ reads: "50%", times: 2 }, 45],
  ])("fails the writes of the call %j", (call, seconds) => {
    for (const store of [mirror("b"), { ...PATRONI, zones: ["a", "b"] }])
      expect(callers({ ...store, ...lose("b"), ...users, call }).outageSeconds("web")).toBeCloseTo(
        seconds,
        1,
      );
  });
});

it("fails the backlog of a member that has lost its quorum", () => {
  const failures = ["b", "c"].flatMap((centre) => lose(centre).failures);
  const load = [{ of: DB, cpu: "1ms", serviceTime: "1s", concurrency: 1 }];
  const { result } = callers({ ...MONGODB, users: { service: "db" }, load, failures });
  // The pod serves one request a second, and has a quorum for 60 of the 120 s.
  expect(result.requests?.[0]?.answered).toBeLessThan(75);
});

describe("a store with copies", () => {
  const FROM_B = { copies: { from: "b", to: "a", mode: "async", lag: "3s" } };

  it("holds the threads of a blocking caller, and with them the requests that only read", () => {
    const call = { reads: "80%", blocking: true };
    const load = [{ of: WEB, cpu: "1ms", concurrency: 2 }];
    const { outageSeconds, cause } = callers({ ...mirror("b"), ...lose("b"), ...TIMED, call, load });
    expect([outageSeconds("web") > 50, cause?.facts?.outage]).toEqual([true, "noSyncReplica"]);
  });

  it("resumes its requests when a semi-synchronous wait ends", () => {
    const copies = { from: "a", to: "b", mode: "semiSync", timeout: "17s" };
    expect(callers({ copies, ...lose("b") }).outageSeconds("web")).toBeCloseTo(17);
  });

  it("serves nothing from a pod that has lost its primary, unless it is a cache", () => {
    const { outageSeconds, causes } = callers({ ...FROM_B, ...lose("b"), call: { reads: 1 } });
    expect([outageSeconds("web"), causes]).toEqual([60, ["noPrimary/noFailover"]]);
    const data = [{ of: DB, writes: "10/s", cache: true, ...FROM_B }];
    expect(callers({ data, ...lose("b") }).outageSeconds("web")).toBe(0);
    expect(callers({ ...FROM_B, ...fail("linkDown", { between: ["a", "b"] }) }).outageSeconds("web")).toBe(
      120,
    );
  });

  it("goes on from a copy for a pod that starts after the loss, until the primary is back", () => {
    const actors = [{ name: "restart", at: "4m", do: [{ deletePods: { of: DB, force: true } }] }];
    const { outageSeconds, metric, result } = callers({
      ...FROM_B,
      ...lose("b", { for: "3m" }),
      actors,
      horizon: "7m",
    });
    expect(outageSeconds("web")).toBeCloseTo(65, -1);
    expect(metric("writesStopped").value).toBeCloseTo(65, -1);
    const losses = result.conditions?.filter(({ condition }) => condition === "dataLost");
    expect(losses).toMatchObject([{ amount: 30, untilUs: 360e6 }]);
  });
});

describe("a degraded link", () => {
  const sized = (more: object) => ({ data: [{ of: DB, writes: "100/s", size: "1Gi", ...more }] });

  it.each([PATRONI, { rule: { profile: "galera" } }])(
    "holds back the writes that it cannot carry for %j",
    (store) => {
      const { outageSeconds, metric } = callers({
        ...store,
        ...sized({ writeSize: "1Mi" }),
        ...slow("b", { loss: "5%" }),
      });
      expect(outageSeconds("web")).toBeGreaterThan(110);
      expect(metric("writesStopped").value).toBeCloseTo(outageSeconds("web"), 0);
    },
  );

  it("delays a switchover until the successor has the writes", () => {
    const failures = [slow("b", { latency: 12_000 }), lose("a", { at: "186s" })].flatMap(
      (one) => one.failures,
    );
    const actors = [{ name: "move", at: "3m", do: [{ switchover: { of: DB, to: "b" } }] }];
    const { metric } = callers({ rule: { profile: "cloudnativepg" }, zones: ["a", "b"], failures, actors });
    expect(metric("rpo").value).toBeGreaterThan(5);
  });

  it("holds back no writes that another replica can confirm, or that stop waiting", () => {
    const congested = { ...sized({ writeSize: "1Mi" }), ...slow("b", { loss: "2%" }) };
    expect(callers({ ...MONGODB, ...congested }).outageSeconds("web")).toBeLessThan(1);
    const rule = { serves: "primary", election: "none", replication: { mode: "semiSync", timeout: "1s" } };
    const failures = [...congested.failures, ...lose("a").failures];
    expect(callers({ rule, zones: ["a", "b"], ...congested, failures }).metric("rpo").value).toBeGreaterThan(
      50,
    );
  });

  it("is not congested by the loss that it always has", () => {
    const topology = { ...TOPOLOGY, links: [{ between: ["a", "b"], oneWay: "1ms", loss: "0.1%" }] };
    const input = { ...PATRONI, topology, ...sized({ writeSize: "1Mi" }), ...slow("b", { latency: 2 }) };
    expect(callers(input).outageSeconds("web")).toBeLessThan(1);
  });

  it("delays the reads of a quorum, and those to a primary whose commits are blocked", () => {
    const reading = { call: { reads: 1 }, ...TIMED, ...slow("b", { latency: 1000 }) };
    expect(
      callers({
        ...reading,
        data: undefined,
        rule: { serves: "quorum", primaryIn: undefined },
        zones: ["a", "b"],
      }).outageSeconds("web"),
    ).toBeCloseTo(120);
    const failures = [...reading.failures, ...lose("c").failures];
    expect(
      callers({ ...reading, copies: { from: "b", to: "c", mode: "sync" }, failures }).outageSeconds("web"),
    ).toBeCloseTo(120);
  });

  it("delays the reads that a member passes to the leader of a shard", () => {
    const input = { call: { reads: 1 }, ...TIMED, ...fail("slow", { between: ["b", "c"] }, { latency: 60 }) };
    // Of the nine pairs of a member and a leader, two are on that link.
    expect(callers({ ...input, rule: { profile: "cockroachdb" } }).outageSeconds("web")).toBeCloseTo(
      (120 * 2) / 9,
    );
    expect(callers({ ...input, rule: { profile: "elasticsearch" } }).outageSeconds("web")).toBe(0);
  });

  it("delays the reads through a proxy while commits are blocked", () => {
    const objects = ["web", "pool"].flatMap((app) => [
      workload(app, ["c"], { kind: "Deployment" }),
      service(app, { app }),
    ]);
    const { outageSeconds } = run([], {
      horizon: "4m",
      applications: {
        rules: [{ of: DB, ...PATRONI.rule, primaryIn: ["a"], roles: { "deployment/default/pool": "proxy" } }],
      },
      workload: {
        objects: [...objects, workload("db", ["a", "b"])],
        traffic: [{ service: "web", from: { c: "10/s" }, timeout: "1s" }],
        calls: [{ from: WEB, to: "default/pool", reads: 1 }],
      },
      failures: [slow("c", { latency: 60 }), lose("b")].flatMap((one) => one.failures),
    });
    expect(outageSeconds("web")).toBeCloseTo(120);
  });

  it("stops the backups", () => {
    const failures = [slow("c", { loss: "99%" }), lose("a")].flatMap((one) => one.failures);
    const data = sized({ backup: { every: "10s", in: "c", restore: "1m" } });
    expect(
      callers({ rule: { serves: "primary" }, zones: ["a"], failures, ...data }).metric("rpo").value,
    ).toBeGreaterThan(60);
  });

  it("fails the reads that must cross it to the primary of copies", () => {
    const input = { copies: { from: "b", to: "c", mode: "async" }, call: { reads: 1 }, ...TIMED };
    const { outageSeconds, cause } = callers({ ...input, ...slow("b", { latency: 1000 }) });
    expect([outageSeconds("web"), cause?.kind, cause?.facts?.commit?.setting]).toEqual([
      120,
      "slowCommit",
      undefined,
    ]);
  });

  it("is named for the backlog of a blocking caller without a timeout", () => {
    const load = [{ of: WEB, cpu: "1ms", concurrency: 1 }];
    const { cause } = callers({
      ...mirror("c"),
      ...slow("c", { latency: 100 }),
      call: { blocking: true },
      load,
    });
    expect(cause?.kind).toBe("slowCommit");
  });
});

it("leaves the requests that fail out of the response time", () => {
  const [healthy = 0, blocked] = [{}, lose("c")].map((more) =>
    callers({ ...mirror("c"), ...TIMED, ...more }).responseMs(),
  );
  expect(blocked).toBeCloseTo(healthy);
});

it("counts the outages of an application in the figures of its copies", () => {
  const { metric, cause } = callers({ ...PATRONI, zones: ["a", "b"], ...mirror("c", "async"), ...lose("b") });
  expect([metric("writesStopped").value, cause?.facts?.hasCopies]).toEqual([60, undefined]);
});

it("counts only the lost shards as stopped while the others serve", () => {
  const [sharded = 0, whole = 0] = [true, false].map(
    (sharded) =>
      callers({
        rule: { serves: "majority", sharded, detection: "8s", promotion: "1s" },
        ...lose("a"),
      }).metric("writesStopped").value,
  );
  expect([sharded, whole]).toEqual([3, 9]);
});

it("refuses an objective on the normal latency under a failure", () => {
  const objectives = [{ metric: "normalLatency", of: "*", atMost: "20ms", under: "centre" }];
  expect(() => callers({ ...mirror("b"), ...lose("b"), objectives })).toThrow(
    "expected latencyP50 or latencyP99 with under",
  );
});

it("warns of reads for a callee that is no store", () => {
  const warningsWith = (applications: object) => {
    const objects = [
      workload("db", ["a"]),
      workload("web", ["a"], { kind: "Deployment" }),
      service("db", { app: "db" }),
    ];
    const text = scenarioText([], {
      applications,
      workload: { objects, calls: [{ from: WEB, to: "default/db", reads: 0.5 }] },
    });
    const files = { readFile: () => text, list: () => undefined };
    const { problems } = compile(
      present(parseScenario("scenario.yaml", files).scenario, "the scenario is valid"),
      files,
    );
    return problems.list().filter(({ path }) => path.endsWith("reads")).length;
  };
  expect([{}, { rules: [{ of: DB, serves: "primary" }] }].map(warningsWith)).toEqual([1, 0]);
});
