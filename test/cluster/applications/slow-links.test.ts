/** Tests what slow and lossy links do to the roles, the commits and the lag of a store. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { DB, runUnpaired, service, workload } from "./harness.ts";

const OBJECTS = [workload("db", ["a", "b", "c"]), service("db", { app: "db" })];
const links = (...pairs: string[]) => ({ all: pairs.map((pair) => ({ between: pair.split("-") })) });
const AT_A = links("a-b", "a-c");
const AT_B = links("a-b", "b-c");
const slow = (scope: object, more: object) => ({ kind: "slow", scope, at: "130s", for: "100s", ...more });
const LOSS_OF_A = { kind: "power", scope: { centre: "a" }, at: "220s" };
const nodePools = [{ name: "w", count: 2, allocatable: { cpu: "8", memory: "32Gi" } }];
const centres = [...["a", "b", "c"].map((name) => ({ name, nodePools })), { name: "control" }];
/** A `latency` factor of 1000 makes a delay of one second. b is a little nearer than c. */
const topology = {
  sites: [{ name: "site", centres }],
  links: Object.entries({ b: "1ms", c: "1.001ms", control: "1ms" }).map(([to, oneWay]) => ({
    between: ["a", to],
    oneWay,
  })),
};

function under(rule: object, failures: object[], spec: object = {}) {
  const applications = { rules: [{ of: DB, primaryIn: ["a"], ...rule }] };
  const data = [{ of: DB, writes: "1/s" }];
  const outcome = runUnpaired(OBJECTS, { horizon: "270s", topology, applications, data, failures, ...spec });
  const promotions = outcome.primaries.filter(({ detail }) => detail !== "none");
  return {
    ...outcome,
    promotedSeconds: promotions.map(({ atUs }) => atUs / SECOND - 130),
    stopped: () => outcome.metric("writesStopped").value,
    rpo: () => outcome.metric("rpo").value,
  };
}

describe("A leader on slow links", () => {
  const timers = { detection: "10s", promotion: "1s" };
  const raft = { serves: "majority", ...timers };

  it("keeps its role below the detection time, and under mild loss", () => {
    for (const fault of [{ latency: 4000 }, { loss: "5%" }]) {
      const { promotedSeconds, stopped } = under(raft, [slow(AT_A, fault)]);
      expect([promotedSeconds, stopped()]).toEqual([[], 0]);
    }
  });

  it.each(["majority", "primary"])("is replaced once, after one detection time, with %s", (serves) => {
    expect(under({ serves, ...timers }, [slow(AT_A, { latency: 6000 })]).promotedSeconds).toEqual([11]);
    expect(under({ serves, ...timers }, [slow(AT_A, { loss: "99%" })]).promotedSeconds).toEqual([
      expect.closeTo(13, -1),
    ]);
  });

  it("is not replaced by an operator or a lock while it reaches the API", () => {
    for (const election of ["operator", "lease"])
      expect(under({ serves: "primary", election }, [slow(AT_A, { loss: "99%" })]).promotedSeconds).toEqual(
        [],
      );
    const managed = { controlPlane: { managed: true } };
    expect(under({ profile: "patroni" }, [slow(AT_A, { loss: "99%" })], managed).promotedSeconds).toEqual([]);
  });

  it("loses Patroni's lock if the renewals time out", () => {
    const { promotedSeconds } = under({ profile: "patroni" }, [slow(links("a-control"), { latency: 3000 })]);
    expect(promotedSeconds).toHaveLength(1);
  });
});

describe("A member on lossy links", () => {
  it("loses a leaderless quorum until the repair", () => {
    const { causes, outageSeconds } = under(
      { serves: "quorum", primaryIn: undefined },
      [slow(links("a-b", "a-c", "b-c"), { loss: "99%" })],
      { data: [] },
    );
    expect(causes).toEqual(["noQuorum/membersCutOff"]);
    expect(outageSeconds()).toBeCloseTo(100, -1);
  });

  it("loses the others in its own centre", () => {
    const names = ["db", "peer"];
    const rules = [{ of: names.map((name) => `statefulset/default/${name}`), serves: "quorum" }];
    const set = workload("db", ["a"]);
    const failures = [slow({ centre: "a" }, { loss: "99%" })];
    const { causes } = runUnpaired(
      [set, workload("peer", ["a"])],
      { horizon: "160s", topology, applications: { rules }, failures },
      [],
    );
    expect(causes).toEqual(["noQuorum/membersCutOff"]);
  });

  it("stops Galera but not a majority, and is removed if nothing gets through", () => {
    expect(under({ profile: "galera" }, [slow(AT_B, { loss: "40%" })]).stopped()).toBeGreaterThan(70);
    expect(under({ profile: "zookeeper" }, [slow(AT_B, { loss: "40%" })]).stopped()).toBe(0);
    expect(under({ profile: "galera" }, [slow(AT_B, { loss: "99%" })]).stopped()).toBeLessThan(10);
  });

  it.each(["patroni", "postgresql-replication"])("stays the synchronous standby of %s", (profile) => {
    const rule = { profile, replication: { mode: "sync" } };
    expect(under(rule, [slow(AT_B, { loss: "40%" })]).stopped()).toBeGreaterThan(70);
  });

  it("does not get that role back from the replica that has replaced it", () => {
    const cut = (at: string) => ({ name: `cut-${at}`, kind: "linkDown", scope: AT_B, at, for: "35s" });
    const rule = { profile: "patroni", replication: { mode: "sync" } };
    expect(under(rule, [cut("130s"), cut("220s")]).stopped()).toBe(30);
  });
});

describe("A write to a member beside its client", () => {
  it("waits for a distant member with MinIO, and for the shards that it leads with CockroachDB", () => {
    const local = service("db", { app: "db" });
    const objects = [OBJECTS[0], { ...local, spec: { ...local.spec, trafficDistribution: "PreferClose" } }];
    const traffic = [{ service: "db", from: { c: "10/s" }, inCluster: true, timeout: "500ms" }];
    const outageSeconds = (profile: string) =>
      under({ profile, primaryIn: undefined }, [slow(AT_A, { latency: 400 })], {
        data: [],
        workload: { objects, traffic },
      }).outageSeconds();
    expect(["cassandra", "cockroachdb", "minio"].map(outageSeconds)).toEqual(
      [0, 33, 100].map((seconds) => expect.closeTo(seconds, -1)),
    );
  });
});

describe("The data of a primary on slow links", () => {
  const primary = (replication: object) => ({ serves: "primary", election: "none", replication });

  it("is at risk once a semi-synchronous wait has timed out", () => {
    const rule = primary({ mode: "semiSync", timeout: "10s", lag: "1s" });
    expect(under(rule, [slow(AT_A, { latency: 4000 }), LOSS_OF_A]).rpo()).toBe(0);
    expect(under(rule, [slow(AT_A, { latency: 6000 }), LOSS_OF_A]).rpo()).toBeCloseTo(7, 1);
    expect(under(rule, [slow(AT_A, { loss: "90%" }), LOSS_OF_A]).rpo()).toBeGreaterThan(70);
  });

  it("lags by the delay and the stalls of its stream, as pods and as copies", () => {
    const data = [{ of: DB, writes: "1/s", copies: [{ from: "a", to: "b", mode: "async", lag: "1s" }] }];
    for (const spec of [{}, { data, applications: {} }]) {
      const rpo = (fault: object) =>
        under(primary({ mode: "async", lag: "1s" }), [slow(AT_A, fault), LOSS_OF_A], spec).rpo();
      expect(rpo({ latency: 3000 })).toBeCloseTo(4, 1);
      expect(rpo({ loss: "50%" })).toBeCloseTo(91, 0);
    }
  });

  it("outruns a connection that congestion control has slowed down", () => {
    const data = [{ of: DB, writes: "1000/s", writeSize: "10KB", size: "1GB" }];
    const { rpo } = under(primary({ mode: "async" }), [slow(AT_A, { loss: "5%" }), LOSS_OF_A], { data });
    expect(rpo()).toBeGreaterThan(80);
  });
});
