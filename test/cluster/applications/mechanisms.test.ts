/** Tests the failovers that the built-in profiles derive from an application's own settings. */
import { describe, expect, it } from "vitest";
import { compiledOf } from "../scenarios.ts";
import { DB, run, scenarioText, service, workload } from "./harness.ts";

const ZONES = ["a", "b", "c"];

function database(image: string, args: readonly string[], replicas = 3) {
  const set = workload("db", ZONES, { container: { image, args } });
  // Without the anti-affinity, several pods fit into a zone.
  const spec = replicas > 3 ? { ...set.spec.template.spec, affinity: {} } : set.spec.template.spec;
  const template = { ...set.spec.template, spec };
  return [{ ...set, spec: { ...set.spec, replicas, template } }, service("db", { app: "db" })];
}

function failing(objects: object[], kind: string, scope: object, rule: object = { primaryIn: ["a"] }) {
  return run(objects, {
    horizon: "6m",
    applications: { detect: true, rules: [{ of: DB, ...rule }] },
    data: [{ of: DB, writes: "30/s" }],
    failures: [{ name: "event", kind, scope, at: "3m", for: "3m" }],
  });
}

const stoppedSeconds = (...input: Parameters<typeof failing>) =>
  failing(...input).metric("writesStopped").value;
const containers = (...ordinals: number[]) => ({
  all: ordinals.map((ordinal) => ({ containersOf: `pod/default/db-${ordinal}` })),
});

describe("An application whose writes wait for every member", () => {
  const galera = database("mariadb:11", [
    "gcomm://db",
    "evs.suspect_timeout=PT72.5S;evs.inactive_timeout=PT2M",
  ]);
  const search = database("opensearch:3", ["follower_check:\n interval: 2s\n timeout: 4s"]);

  it("pauses for the configured timeout when a follower is lost, but not when it leaves", () => {
    const lost = failing(galera, "power", { centre: "b" });
    expect(lost.metric("writesStopped").value).toBeGreaterThan(73);
    expect(lost.metric("writesStopped").value).toBeLessThan(74.5);
    expect(lost.causes).toEqual(["noPrimary/memberLost"]);
    expect(stoppedSeconds(galera, "drain", { centre: "b" })).toBe(0);
  });

  it("needs an election and then a removal when Elasticsearch loses its master", () => {
    // Three checks of 4 s, or of 10 s for the master, whose successor then publishes for 30 s.
    expect(stoppedSeconds(search, "power", { centre: "b" })).toBeCloseTo(17.5, -0.5);
    expect(stoppedSeconds(search, "power", { centre: "a" })).toBeCloseTo(63, -0.5);
    expect(stoppedSeconds(search, "crash", containers(0))).toBeLessThan(1.1);
  });
});

describe("Redis Cluster", () => {
  const cluster = (replicas: number, ...args: string[]) =>
    database("redis:7", ["--cluster-enabled yes --cluster-node-timeout 4000", ...args], replicas);

  it("fails the requests to one shard until its replica is promoted", () => {
    const { metric, outageSeconds } = failing(cluster(6), "crash", containers(0), {});
    const stopped = metric("writesStopped").value;
    expect(stopped).toBeGreaterThan(4.5);
    expect(stopped).toBeLessThan(7);
    expect(outageSeconds()).toBeGreaterThan(stopped / 3);
    expect(outageSeconds()).toBeLessThan(stopped / 3 + 1);
  });

  it.each([
    ["two masters", [0, 1], "noQuorum/tooFewMasters"],
    ["a master and its replica", [0, 4], "noPrimary/shardLost"],
  ])("stops with four of six pods after the loss of %s", (_, ordinals, cause) => {
    const { causes, outageSeconds } = failing(cluster(6), "crash", containers(...ordinals), {});
    expect(causes).toContain(cause);
    expect(outageSeconds()).toBeGreaterThan(170);
  });

  it("keeps the other shards without full coverage", () => {
    const objects = cluster(3, "--cluster-require-full-coverage no");
    expect(failing(objects, "crash", containers(0), {}).outageSeconds()).toBeCloseTo(60, -1);
  });

  it("counts its pods if a rule gives it a quorum", () => {
    const applications = { detect: true, rules: [{ of: DB, quorum: 4 }] };
    const [model] = compiledOf(scenarioText(cluster(6), { applications })).model.applications ?? [];
    expect([model?.quorum, model?.shards]).toEqual([4, undefined]);
  });
});

describe("A primary", () => {
  it("loses what Patroni accepts until it steps down, and leaves a gap that the phase does not change", () => {
    const patroni = database("patroni:4", ["ttl: 60 loop_wait: 20 retry_timeout: 15"]);
    const { metric } = failing(patroni, "isolate", { centre: "a" });
    expect(metric("rpo").value).toBeGreaterThan(22.5);
    expect(metric("rpo").value).toBeLessThan(44.5);
    // The replicas notice the expiry after 61.5 s, which is 19 s after the latest demotion.
    expect(metric("writesStopped").value).toBeGreaterThan(20);
    expect(metric("writesStopped").value).toBeLessThan(24);
  });

  it("waits for Patroni's synchronous standby if it goes silent, but not for another replica", () => {
    const patroni = (mode: string, replicas = 3) =>
      database("patroni:4", [`ttl: 40 synchronous_mode: ${mode}`], replicas);
    expect(stoppedSeconds(patroni("true"), "power", { centre: "b" })).toBe(40);
    expect(stoppedSeconds(patroni("true"), "power", { centre: "c" })).toBe(0);
    expect(stoppedSeconds(patroni("quorum"), "power", { centre: "b" })).toBe(0);
  });

  it("does not wait for Patroni's only synchronous standby if it is drained", () => {
    const container = { image: "patroni:4", args: ["synchronous_mode: true"] };
    const objects = [workload("db", ["a", "b"], { container }), service("db", { app: "db" })];
    expect(stoppedSeconds(objects, "drain", { centre: "b" })).toBe(0);
    expect(stoppedSeconds(objects, "power", { centre: "b" })).toBe(30);
  });

  it("of MongoDB waits for a heartbeat to a silent member, and its clients wait longer", () => {
    const mongo = database("mongo:8", ["--replSet rs0 electionTimeoutMillis: 2000"]);
    const { metric, outageSeconds } = failing(mongo, "power", { centre: "a" });
    expect(metric("writesStopped").value).toBeGreaterThan(10);
    expect(outageSeconds()).toBeGreaterThan(metric("writesStopped").value + 0.9);
    expect(
      stoppedSeconds(mongo, "drain", { centre: "a" }, { primaryIn: ["a"], handover: false }),
    ).toBeLessThan(3.5);
  });
});
